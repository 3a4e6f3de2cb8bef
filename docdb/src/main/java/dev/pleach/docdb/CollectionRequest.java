package dev.pleach.docdb;

import dev.pleach.dag.InternalApi;
import dev.pleach.dag.Value;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Parses and runs a query or a write for the HTTP API and for web pages, so that both accept the
 * same options. docs/reference/http-api.md describes the fields.
 *
 * @hidden
 */
@InternalApi
public final class CollectionRequest {
  private final Collection collection;
  private final RequestFields in;

  /** Creates a request to a collection. */
  public CollectionRequest(Collection collection, RequestFields in) {
    this.collection = collection;
    this.in = in;
  }

  /** Returns the query. The sort order is JSON text, because the sequence of its paths matters. */
  public Find find() {
    Find find = in.has("sort") ? matches().sort(sort()) : matches();
    find = in.optionalLong("skip").map(find::skip).orElse(find);
    find = in.optionalLong("limit").map(find::limit).orElse(find);
    return in.has("projection") ? find.projection(in.document("projection")) : find;
  }

  /** Counts the matching documents. */
  public long count() {
    return matches().count();
  }

  /** Returns the distinct values at {@code path}. */
  public List<Value> distinct() {
    rejectCollation(in);
    return collection.distinct(in.string("path"), in.filter(), maxTime());
  }

  /** Returns the aggregation with the pipeline {@code stages}. */
  public Aggregation aggregate() {
    return collection.aggregate(in.documents("stages")).collation(collation()).maxTime(maxTime());
  }

  /** Returns the index that the request describes. */
  public Index index() {
    List<String> paths = in.strings("paths");
    Index index = in.isSet("text") ? Index.text(paths.toArray(new String[0])) : Index.of(paths);
    return index.withCollation(collation());
  }

  /** Updates one document, or all matching documents with {@code many}. */
  public UpdateResult update() {
    return in.isSet("many")
        ? collection.updateMany(filter(in), in.update(), options(in))
        : collection.updateOne(filter(in), in.update(), options(in));
  }

  /** Replaces one document. */
  public UpdateResult replace() {
    return collection.replaceOne(filter(in), replacement(in), upsertOption(in));
  }

  /** Deletes one document, or all matching documents with {@code many}. */
  public DeleteResult delete() {
    return in.isSet("many") ? collection.deleteMany(filter(in)) : collection.deleteOne(filter(in));
  }

  /** Updates and returns one document. */
  public Optional<Document> findOneAndUpdate() {
    return collection.findOneAndUpdate(filter(in), sort(), in.update(), options(in), returned());
  }

  /** Replaces and returns one document. */
  public Optional<Document> findOneAndReplace() {
    return collection.findOneAndReplace(
        filter(in), sort(), replacement(in), options(in), returned());
  }

  /** Deletes and returns one document. */
  public Optional<Document> findOneAndDelete() {
    return collection.findOneAndDelete(filter(in), sort());
  }

  /** Runs {@code operations}. */
  public BulkWriteResult bulkWrite() {
    List<WriteModel> writes = new ArrayList<>();
    for (Document operation : in.documents("operations")) {
      try {
        writes.add(operation(operation));
      } catch (InvalidQueryException e) {
        throw new InvalidQueryException(
            "write "
                + writes.size()
                + ", counted from 0, is invalid, so nothing was written: "
                + e.getMessage());
      }
    }
    boolean isOrdered = !in.has("ordered") || in.isSet("ordered");
    BulkWriteOptions order = isOrdered ? BulkWriteOptions.defaults() : BulkWriteOptions.unordered();
    return collection.bulkWrite(writes, in.isSet("atomic") ? BulkWriteOptions.atomic() : order);
  }

  /** Returns the counts and ids of a bulk write in the form of MongoDB's drivers. */
  public static Document toDocument(BulkWriteResult result) {
    return Document.of(
        "insertedCount", result.insertedCount(),
        "matchedCount", result.matchedCount(),
        "modifiedCount", result.modifiedCount(),
        "deletedCount", result.deletedCount(),
        "upsertedCount", result.upsertedIds().size(),
        "insertedIds", byPosition(result.insertedIds()),
        "upsertedIds", byPosition(result.upsertedIds()));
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
    RequestFields in = RequestFields.of(RequestFields.of(operation).document(name));
    return switch (name) {
      case "insertOne" -> WriteModel.insertOne(in.document("document"));
      case "updateOne" -> WriteModel.updateOne(filter(in), in.update(), options(in));
      case "updateMany" -> WriteModel.updateMany(filter(in), in.update(), options(in));
      case "replaceOne" -> WriteModel.replaceOne(filter(in), replacement(in), options(in));
      case "deleteOne" -> WriteModel.deleteOne(filter(in));
      case "deleteMany" -> WriteModel.deleteMany(filter(in));
      default ->
          throw new IllegalArgumentException(
              "there is no operation '"
                  + name
                  + "': use insertOne, updateOne, updateMany, replaceOne, deleteOne or deleteMany");
    };
  }

  private Find matches() {
    return collection.find(in.filter()).collation(collation()).maxTime(maxTime());
  }

  private Sort sort() {
    return in.has("sort") ? Sort.parse(in.string("sort")) : Sort.BY_ID;
  }

  private Collation collation() {
    return in.has("collation") ? Collation.parse(in.document("collation")) : Collation.SIMPLE;
  }

  private Duration maxTime() {
    return Duration.ofMillis(in.optionalLong("maxTimeMS").orElse(0L));
  }

  private Returned returned() {
    return switch (in.has("returnDocument") ? in.string("returnDocument") : "before") {
      case "before" -> Returned.BEFORE;
      case "after" -> Returned.AFTER;
      default ->
          throw RequestFields.invalidField(
              "returnDocument", "'before' or 'after'", in.get("returnDocument"));
    };
  }

  /** Returns the filter of a write, which has no default. */
  private static Document filter(RequestFields in) {
    in.reject("multi", "use 'many'");
    rejectCollation(in);
    return in.document("filter");
  }

  private static void rejectCollation(RequestFields in) {
    in.reject("collation", "use find with the collation, and then filter by _id");
  }

  private static Document replacement(RequestFields in) {
    return in.document(in.has("document") ? "document" : "replacement");
  }

  private static UpdateOptions upsertOption(RequestFields in) {
    return in.isSet("upsert") ? UpdateOptions.upsert() : UpdateOptions.defaults();
  }

  private static UpdateOptions options(RequestFields in) {
    UpdateOptions options = upsertOption(in);
    return in.has("arrayFilters")
        ? options.withArrayFilters(in.documents("arrayFilters").toArray(new FilterLike[0]))
        : options;
  }
}
