package dev.pleach.docdb.mongodb;

import com.mongodb.MongoException;
import com.mongodb.MongoServerException;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.MongoIterable;
import com.mongodb.client.model.Aggregates;
import com.mongodb.client.model.BsonField;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Projections;
import com.mongodb.client.model.Sorts;
import com.mongodb.client.model.UpdateOptions;
import java.util.ArrayList;
import java.util.List;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.conversions.Bson;

/** Applies builder calls to a MongoDB database through the driver. */
final class MongoBuilderRunner {
  private static final Bson BY_ID = Sorts.ascending("_id");
  private static final Bson ONLY_ID = Projections.include("_id");

  private final MongoCollection<BsonDocument> queried;
  private final MongoCollection<BsonDocument> updated;

  MongoBuilderRunner(MongoDatabase database) {
    queried = database.getCollection("queried", BsonDocument.class);
    updated = database.getCollection("updated", BsonDocument.class);
    queried.insertMany(BuilderData.queried().stream().map(BsonDocument::parse).toList());
  }

  /**
   * Returns the effect of a call. A connection failure is thrown, and does not count as a refusal.
   *
   * @param id a positive number that no earlier call has used
   */
  Answer run(BuilderCall call, long id) {
    try {
      return Answer.of(execute(call.kind(), call.driver().get(), id).into(new ArrayList<>()));
    } catch (RuntimeException e) {
      if (e instanceof MongoException && !(e instanceof MongoServerException)) {
        throw e;
      }
      return Answer.refused(e);
    }
  }

  private MongoIterable<BsonDocument> execute(BuilderKind kind, Object built, long id) {
    return switch (kind) {
      case FILTER -> queried.find((Bson) built).sort(BY_ID).projection(ONLY_ID);
      case UPDATE -> updateAndUpsert((Bson) built, id);
      case SORT ->
          queried
              .find(Filters.lt("_id", BuilderData.SORTED_IDS_END))
              .sort(Sorts.orderBy((Bson) built, BY_ID)) // Pleach also breaks ties by id.
              .projection(ONLY_ID);
      case ACCUMULATOR ->
          aggregate(
              BuilderData.ACCUMULATED_IDS, Aggregates.group(BsonNull.VALUE, (BsonField) built));
      case STAGE -> aggregate(BuilderData.STAGED_IDS, (Bson) built);
    };
  }

  private MongoIterable<BsonDocument> updateAndUpsert(Bson update, long id) {
    updated.insertOne(BsonDocument.parse(BuilderData.updated(id)));
    updated.updateOne(Filters.eq(id), update);
    updated.updateOne(Filters.eq(-id), update, new UpdateOptions().upsert(true));
    return updated.find(Filters.in("_id", id, -id)).sort(BY_ID);
  }

  private MongoIterable<BsonDocument> aggregate(List<Integer> ids, Bson stage) {
    return queried.aggregate(
        List.of(Aggregates.match(Filters.in("_id", ids)), Aggregates.sort(BY_ID), stage));
  }
}
