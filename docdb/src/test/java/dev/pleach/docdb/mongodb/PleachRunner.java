package dev.pleach.docdb.mongodb;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.docdb.Aggregation;
import dev.pleach.docdb.Collation;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Find;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.InvalidJsonException;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.Json;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.Stage;
import dev.pleach.docdb.UnknownCollectionException;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.docdb.UpdateResult;
import java.util.ArrayList;
import java.util.List;
import org.bson.BsonArray;

/** Runs test cases on an in-memory Pleach database. */
final class PleachRunner implements AutoCloseable {
  private final Pleach pleach =
      Pleach.open(PleachOptions.builder(InMemStore.create(), InMemKeyStore.create()).build());
  private final Database database = pleach.publicDatabase("cases");
  private final JsonFields data;
  private int copyCount;

  PleachRunner(JsonFields data) {
    this.data = data;
    data.fields().keySet().forEach(name -> createCollection(name, data.elements(name)));
    if (data.has("posts")) {
      database.collection("posts").createIndex(Index.text("title", "body"));
    }
  }

  Answer run(JsonFields query) {
    try {
      return Answer.of(BsonArray.parse(execute(query).toString()));
    } catch (InvalidQueryException
        | InvalidDocumentException
        | InvalidJsonException
        | UnknownCollectionException e) {
      return Answer.refused(e);
    } catch (RuntimeException e) {
      return Answer.crashed(e);
    }
  }

  private List<String> execute(JsonFields query) {
    Collection collection = database.collection(query.string("collection"));
    if (query.has("aggregate")) {
      return aggregate(collection, query);
    }
    if (query.has("find")) {
      return find(collection, query);
    }
    Filter filter = Filter.parse(Document.parse(query.json("filter")));
    if (query.has("distinct")) {
      return collection.distinct(query.string("distinct"), filter).stream()
          .map(Json::write)
          .toList();
    }
    return updateCopy(filter, query);
  }

  private static List<String> aggregate(Collection collection, JsonFields query) {
    Aggregation aggregation = collection.aggregate(Stage.parseAll(query.json("aggregate")));
    if (query.has("collation")) {
      aggregation = aggregation.collation(Collation.parse(Document.parse(query.json("collation"))));
    }
    return toJson(aggregation.toList());
  }

  private static List<String> find(Collection collection, JsonFields query) {
    Find find = collection.find(Document.parse(query.json("find")));
    if (query.has("sort")) {
      find = find.sort(Sort.parse(query.json("sort")));
    }
    if (query.has("collation")) {
      find = find.collation(Collation.parse(Document.parse(query.json("collation"))));
    }
    if (query.has("limit")) {
      find = find.limit(Long.parseLong(query.json("limit")));
    }
    if (query.has("projection")) {
      find = find.projection(Document.parse(query.json("projection")));
    }
    return toJson(find.toList());
  }

  private List<String> updateCopy(Filter filter, JsonFields query) {
    Update update = parseUpdate(query.json("update"));
    Document[] arrayFilters =
        query.elements("arrayFilters").stream().map(Document::parse).toArray(Document[]::new);
    UpdateOptions options =
        (query.isTrue("upsert") ? UpdateOptions.upsert() : UpdateOptions.defaults())
            .withArrayFilters(arrayFilters);
    Collection copy =
        createCollection("copy" + copyCount++, data.elements(query.string("collection")));
    UpdateResult result =
        query.isTrue("many")
            ? copy.updateMany(filter, update, options)
            : copy.updateOne(filter, update, options);
    List<String> rows = new ArrayList<>(toJson(copy.find().toList()));
    rows.add(0, Answer.formatCounts(result.matchedCount(), result.modifiedCount()));
    return rows;
  }

  private static Update parseUpdate(String json) {
    if (json.startsWith("[")) {
      return Update.pipeline(Stage.parseAll(json));
    }
    return Update.parse(Document.parse(json));
  }

  private Collection createCollection(String name, List<String> documents) {
    Collection collection = database.createCollection(name);
    collection.insertMany(documents.stream().map(Document::parse).toList());
    return collection;
  }

  private static List<String> toJson(List<Document> documents) {
    return documents.stream().map(document -> Json.write(document.toValue())).toList();
  }

  @Override
  public void close() {
    pleach.close();
  }
}
