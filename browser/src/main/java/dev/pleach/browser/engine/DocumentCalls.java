package dev.pleach.browser.engine;

import dev.pleach.dag.Value;
import dev.pleach.docdb.BulkWriteOptions;
import dev.pleach.docdb.BulkWriteResult;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.DeleteResult;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.FilterLike;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.IndexStatus;
import dev.pleach.docdb.Returned;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.docdb.UpdateResult;
import dev.pleach.docdb.WriteModel;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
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
        Map.entry("update", this::update),
        Map.entry("replace", this::replace),
        Map.entry("delete", this::delete),
        Map.entry("findOneAndUpdate", this::findOneAndUpdate),
        Map.entry("findOneAndReplace", this::findOneAndReplace),
        Map.entry("findOneAndDelete", this::findOneAndDelete),
        Map.entry("bulkWrite", this::bulkWrite),
        Map.entry("dropIndex", in -> Value.of(collection(in).dropIndex(index(in)))),
        Map.entry("indexes", this::indexes),
        Map.entry("nextId", in -> Value.of(collection(in).nextId())),
        Map.entry("schema", in -> collection(in).schema().toValue()),
        Map.entry("setSchema", this::setSchema),
        Map.entry("misfits", this::schemaViolations));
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

  private Value update(Arguments in) {
    Document filter = in.document("filter");
    Update update = in.update();
    Collection collection = collection(in);
    return toResult(
        in.isSet("many")
            ? collection.updateMany(filter, update, options(in))
            : collection.updateOne(filter, update, options(in)));
  }

  private Value replace(Arguments in) {
    return toResult(
        collection(in).replaceOne(in.document("filter"), in.document("replacement"), options(in)));
  }

  private static UpdateOptions options(Arguments in) {
    UpdateOptions options = new UpdateOptions(in.isSet("upsert"));
    return in.has("arrayFilters")
        ? options.withArrayFilters(in.documents("arrayFilters").toArray(FilterLike[]::new))
        : options;
  }

  private static Value toResult(UpdateResult result) {
    return Document.of(
            "matchedCount", result.matchedCount(),
            "modifiedCount", result.modifiedCount(),
            "upsertedCount", result.upsertedId().isPresent() ? 1 : 0,
            "upsertedId", result.upsertedId().orElse(Value.NULL))
        .toValue();
  }

  private Value delete(Arguments in) {
    Document filter = in.document("filter");
    DeleteResult result =
        in.isSet("many") ? collection(in).deleteMany(filter) : collection(in).deleteOne(filter);
    return Document.of("deletedCount", result.deletedCount()).toValue();
  }

  private static Returned returned(Arguments in) {
    return in.isSet("before") ? Returned.BEFORE : Returned.AFTER;
  }

  private Value findOneAndUpdate(Arguments in) {
    Update update = in.update();
    return CallResults.orNull(
        collection(in)
            .findOneAndUpdate(
                in.document("filter"), QueryCalls.sort(in), update, options(in), returned(in)));
  }

  private Value findOneAndReplace(Arguments in) {
    Document replacement = in.document("replacement");
    return CallResults.orNull(
        collection(in)
            .findOneAndReplace(
                in.document("filter"),
                QueryCalls.sort(in),
                replacement,
                options(in),
                returned(in)));
  }

  private Value findOneAndDelete(Arguments in) {
    return CallResults.orNull(
        collection(in).findOneAndDelete(in.document("filter"), QueryCalls.sort(in)));
  }

  private Value bulkWrite(Arguments in) {
    List<WriteModel> writes =
        in.documents("operations").stream().map(DocumentCalls::operation).toList();
    BulkWriteResult result =
        collection(in).bulkWrite(writes, new BulkWriteOptions(!in.isSet("unordered")));
    return Document.of(
            "insertedCount", result.insertedCount(),
            "matchedCount", result.matchedCount(),
            "modifiedCount", result.modifiedCount(),
            "deletedCount", result.deletedCount(),
            "upsertedCount", result.upsertedIds().size(),
            "insertedIds", byPosition(result.insertedIds()),
            "upsertedIds", byPosition(result.upsertedIds()))
        .toValue();
  }

  private static Document byPosition(SortedMap<Integer, Value> ids) {
    Map<String, Value> named = new TreeMap<>();
    ids.forEach((position, id) -> named.put(String.valueOf(position), id));
    return Document.of(named);
  }

  private static WriteModel operation(Document operation) {
    if (operation.fields().size() != 1) {
      throw new IllegalArgumentException(
          "an operation must have exactly one name, such as insertOne; got "
              + operation.fields().keySet());
    }
    String name = operation.fields().firstKey();
    Arguments in = new Arguments(new Arguments(operation).document(name));
    return switch (name) {
      case "insertOne" -> WriteModel.insertOne(in.document("document"));
      case "updateOne" -> WriteModel.updateOne(in.document("filter"), in.update(), options(in));
      case "updateMany" -> WriteModel.updateMany(in.document("filter"), in.update(), options(in));
      case "replaceOne" ->
          WriteModel.replaceOne(in.document("filter"), in.document("replacement"), options(in));
      case "deleteOne" -> WriteModel.deleteOne(in.document("filter"));
      case "deleteMany" -> WriteModel.deleteMany(in.document("filter"));
      default ->
          throw new IllegalArgumentException(
              "there is no operation '"
                  + name
                  + "': use insertOne, updateOne, updateMany, replaceOne, deleteOne or deleteMany");
    };
  }

  private static Index index(Arguments in) {
    List<String> paths = in.strings("paths");
    return in.isSet("isText") ? Index.text(paths.toArray(new String[0])) : Index.of(paths);
  }

  /**
   * Creates an index. This reads all documents, so it runs asynchronously and lets other calls run
   * in between.
   */
  private CompletionStage<Value> createIndex(Arguments in) {
    return collection(in).createIndexAsync(index(in)).thenApply(done -> CallHandler.noResult());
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
