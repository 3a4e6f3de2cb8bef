package dev.pleach.docdb.mongodb;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.docdb.Accumulator;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.Stage;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import java.util.List;
import java.util.regex.Pattern;
import org.bson.BsonDocument;

/** Applies builder calls to an in-memory Pleach database, as {@link MongoBuilderRunner} does. */
final class PleachBuilderRunner implements AutoCloseable {
  /** Matches Pleach's JSON form of bytes, which the driver does not know. */
  private static final Pattern BYTES = Pattern.compile("\"\\$bytes\":(\"[^\"]*\")");

  private final Pleach pleach =
      Pleach.open(PleachOptions.builder(InMemStore.create(), InMemKeyStore.create()).build());
  private final Collection queried = pleach.publicDatabase("builders").createCollection("queried");
  private final Collection updated = pleach.publicDatabase("builders").createCollection("updated");

  PleachBuilderRunner() {
    queried.insertMany(BuilderData.queried().stream().map(Document::parse).toList());
  }

  /**
   * Returns the effect of a call. Every exception is a refusal, because the call fails visibly.
   *
   * @param id a positive number that no earlier call has used
   */
  Answer run(BuilderCall call, long id) {
    List<Document> rows;
    try {
      rows = execute(call.kind(), call.pleach().get(), id);
    } catch (RuntimeException e) {
      return Answer.refused(e);
    }
    return Answer.of(rows.stream().map(PleachBuilderRunner::toBson).toList());
  }

  private static BsonDocument toBson(Document row) {
    return BsonDocument.parse(
        BYTES.matcher(row.toJson()).replaceAll("\"\\$binary\":{\"base64\":$1,\"subType\":\"00\"}"));
  }

  private List<Document> execute(BuilderKind kind, Object built, long id) {
    return switch (kind) {
      case FILTER -> queried.find((Filter) built).sort(Sort.BY_ID).only("_id").toList();
      case UPDATE -> updateAndUpsert((Update) built, id);
      case SORT ->
          queried
              .find(Filter.lt("_id", BuilderData.SORTED_IDS_END))
              .sort((Sort) built)
              .only("_id")
              .toList();
      case ACCUMULATOR ->
          aggregate(BuilderData.ACCUMULATED_IDS, Stage.groupAll((Accumulator) built));
      case STAGE -> aggregate(BuilderData.STAGED_IDS, (Stage) built);
    };
  }

  private List<Document> updateAndUpsert(Update update, long id) {
    updated.insertOne(Document.parse(BuilderData.updated(id)));
    updated.updateOne(Filter.eq("_id", id), update);
    updated.updateOne(Filter.eq("_id", -id), update, UpdateOptions.upsert());
    return updated.find(Filter.in("_id", id, -id)).sort(Sort.BY_ID).toList();
  }

  private List<Document> aggregate(List<Integer> ids, Stage stage) {
    return queried
        .aggregate(Stage.match(Filter.in("_id", ids.toArray())), Stage.sort(Sort.BY_ID), stage)
        .toList();
  }

  @Override
  public void close() {
    pleach.close();
  }
}
