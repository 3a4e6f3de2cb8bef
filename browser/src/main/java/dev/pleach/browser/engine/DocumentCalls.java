package dev.pleach.browser.engine;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.CollectionRequest;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.IndexStatus;
import dev.pleach.docdb.UpdateResult;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Handles the calls that write documents, and that manage the indexes and the schema of a
 * collection.
 */
final class DocumentCalls {
  private final Function<Arguments, Collection> collections;

  DocumentCalls(Function<Arguments, Collection> collections) {
    this.collections = collections;
  }

  Map<String, CallHandler> handlers() {
    return Map.ofEntries(
        Map.entry("insert", this::insert),
        Map.entry("update", in -> toResult(request(in).update())),
        Map.entry("replace", in -> toResult(request(in).replace())),
        Map.entry(
            "delete",
            in -> Document.of("deletedCount", request(in).delete().deletedCount()).toValue()),
        Map.entry("findOneAndUpdate", in -> CallResults.orNull(request(in).findOneAndUpdate())),
        Map.entry("findOneAndReplace", in -> CallResults.orNull(request(in).findOneAndReplace())),
        Map.entry("findOneAndDelete", in -> CallResults.orNull(request(in).findOneAndDelete())),
        Map.entry(
            "bulkWrite", in -> CollectionRequest.toDocument(request(in).bulkWrite()).toValue()),
        Map.entry("dropIndex", in -> Value.of(collection(in).dropIndex(request(in).index()))),
        Map.entry("indexes", this::indexes),
        Map.entry("nextId", in -> Value.of(collection(in).nextId())),
        Map.entry("schema", in -> collection(in).schema().toValue()),
        Map.entry("setSchema", this::setSchema),
        Map.entry("schemaViolations", this::schemaViolations));
  }

  Map<String, CallHandler.Async> asyncHandlers() {
    return Map.of("createIndex", this::createIndex);
  }

  private Collection collection(Arguments in) {
    return collections.apply(in);
  }

  private Value insert(Arguments in) {
    List<Document> documents = in.documents("documents");
    return Document.of("insertedIds", collection(in).insertMany(documents).insertedIds()).toValue();
  }

  private CollectionRequest request(Arguments in) {
    return new CollectionRequest(collection(in), in);
  }

  private static Value toResult(UpdateResult result) {
    return Document.of(
            "matchedCount", result.matchedCount(),
            "modifiedCount", result.modifiedCount(),
            "upsertedCount", result.upsertedId().isPresent() ? 1 : 0,
            "upsertedId", result.upsertedId().orElse(Value.NULL))
        .toValue();
  }

  /**
   * Creates an index. This reads all documents, so it runs asynchronously and lets other calls run
   * in between.
   */
  private CompletionStage<Value> createIndex(Arguments in) {
    return collection(in)
        .createIndexAsync(request(in).index())
        .thenApply(_ -> CallHandler.noResult());
  }

  private Value indexes(Arguments in) {
    return CallResults.ofDocuments(collection(in).indexes().stream().map(DocumentCalls::toResult));
  }

  private static Document toResult(IndexStatus status) {
    return Document.of(
        "paths",
        status.index().paths(),
        "isReady",
        status.isReady(),
        "isText",
        status.index().isText());
  }

  private Value setSchema(Arguments in) {
    collection(in).setSchema(in.document("schema"));
    return CallHandler.noResult();
  }

  private Value schemaViolations(Arguments in) {
    try (var found = collection(in).schemaViolations()) {
      return CallResults.ofDocuments(
          found.map(
              violation -> Document.of(Document.ID, violation.id(), "reason", violation.reason())));
    }
  }
}
