package dev.pleach.docdb.mongodb;

import com.mongodb.MongoServerException;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.UpdateOptions;
import com.mongodb.client.result.UpdateResult;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.BsonValue;

/** Runs test cases on a MongoDB database. */
final class MongoRunner {
  private final MongoDatabase database;
  private final JsonFields data;

  MongoRunner(MongoDatabase database, JsonFields data) {
    this.database = database;
    this.data = data;
    data.fields().keySet().forEach(name -> replaceDocuments(name, data.elements(name)));
    if (data.has("posts")) {
      database
          .getCollection("posts")
          .createIndex(BsonDocument.parse("{title: 'text', body: 'text'}"));
    }
  }

  /** Runs a test case. A connection failure is thrown, and does not count as a refusal. */
  Answer run(JsonFields query) {
    try {
      return Answer.of(execute(query));
    } catch (MongoServerException e) {
      return Answer.refused(e);
    }
  }

  private List<BsonValue> execute(JsonFields query) {
    var name = new BsonString(query.string("collection"));
    var batchSize = new BsonInt32(Integer.MAX_VALUE);
    if (query.has("aggregate")) {
      return readCursor(
          query,
          new BsonDocument("aggregate", name)
              .append("pipeline", parseField(query, "aggregate"))
              .append("cursor", new BsonDocument("batchSize", batchSize)));
    }
    if (query.has("find")) {
      return readCursor(
          query,
          new BsonDocument("find", name)
              .append("filter", parseField(query, "find"))
              .append("batchSize", batchSize));
    }
    if (query.has("distinct")) {
      BsonDocument command =
          new BsonDocument("distinct", name)
              .append("key", parseField(query, "distinct"))
              .append("query", parseField(query, "filter"));
      return database.runCommand(command, BsonDocument.class).getArray("values");
    }
    return updateCopy(query);
  }

  private List<BsonValue> readCursor(JsonFields query, BsonDocument command) {
    Stream.of("sort", "limit", "projection", "collation")
        .filter(query::has)
        .forEach(option -> command.append(option, parseField(query, option)));
    BsonDocument cursor = database.runCommand(command, BsonDocument.class).getDocument("cursor");
    if (cursor.getNumber("id").longValue() != 0) {
      throw new IllegalStateException("The answer exceeds one batch. Use less data for " + command);
    }
    return cursor.getArray("firstBatch");
  }

  private List<BsonValue> updateCopy(JsonFields query) {
    var copy = replaceDocuments("copy", data.elements(query.string("collection")));
    var options = new UpdateOptions().upsert(query.isTrue("upsert"));
    if (query.has("arrayFilters")) {
      options.arrayFilters(parseAll(query.elements("arrayFilters")));
    }
    BsonDocument filter = BsonDocument.parse(query.json("filter"));
    boolean many = query.isTrue("many");
    UpdateResult result;
    if (parseField(query, "update") instanceof BsonDocument update) {
      result =
          many ? copy.updateMany(filter, update, options) : copy.updateOne(filter, update, options);
    } else {
      List<BsonDocument> stages = parseAll(query.elements("update"));
      result =
          many ? copy.updateMany(filter, stages, options) : copy.updateOne(filter, stages, options);
    }
    List<BsonValue> rows = new ArrayList<>();
    rows.add(
        BsonDocument.parse(
            Answer.formatCounts(result.getMatchedCount(), result.getModifiedCount())));
    return copy.find().into(rows);
  }

  private MongoCollection<BsonDocument> replaceDocuments(String name, List<String> documents) {
    var collection = database.getCollection(name, BsonDocument.class);
    collection.deleteMany(new BsonDocument());
    collection.insertMany(parseAll(documents));
    return collection;
  }

  private static List<BsonDocument> parseAll(List<String> documents) {
    return documents.stream().map(BsonDocument::parse).toList();
  }

  private static BsonValue parseField(JsonFields query, String name) {
    return BsonArray.parse("[" + query.json(name) + "]").get(0);
  }
}
