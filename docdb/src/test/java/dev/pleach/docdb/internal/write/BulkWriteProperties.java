package dev.pleach.docdb.internal.write;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.BulkWriteException;
import dev.pleach.docdb.BulkWriteResult;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.docdb.WriteModel;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.lifecycle.AfterContainer;

/**
 * Tests that writes that share a commit have the same effect as the same writes executed one at a
 * time, whichever write fails.
 */
class BulkWriteProperties {
  private static final Node NODE = Node.isolated();
  private static final Database DATABASE = ApiBridge.createDatabase(NODE.pleach());
  private static int collectionCount;

  @AfterContainer
  static void close() {
    NODE.close();
  }

  @Provide
  Arbitrary<List<WriteModel>> writes() {
    return Combinators.combine(
            Arbitraries.integers().between(1, 5), Arbitraries.integers().between(0, 6))
        .as(BulkWriteProperties::write)
        .list()
        .ofMaxSize(12);
  }

  private static WriteModel write(int id, int call) {
    Filter filter = Filter.eq("_id", id);
    return switch (call) {
      case 0, 1 -> WriteModel.insertOne(Document.of("_id", id).with("n", 1));
      case 2 -> WriteModel.updateOne(filter, Update.inc("n", 1));
      case 3 -> WriteModel.replaceOne(filter, json("{'n':'text'}"));
      case 4 -> WriteModel.deleteOne(filter);
      case 5 -> WriteModel.updateOne(filter, Update.set("n", 5), UpdateOptions.upsert());
      default -> WriteModel.updateMany(json("{'n':1}"), Update.push("log", id));
    };
  }

  /**
   * The counts that result from a list of writes, and the index of the failed write, or -1 if no
   * write failed.
   */
  private record Outcome(
      long inserted, long upserted, long matched, long modified, long deleted, int failed) {
    Outcome plus(Outcome next) {
      return new Outcome(
          inserted + next.inserted,
          upserted + next.upserted,
          matched + next.matched,
          modified + next.modified,
          deleted + next.deleted,
          next.failed);
    }
  }

  private static Outcome outcomeOf(Collection collection, List<WriteModel> writes) {
    try {
      return outcomeOf(collection.bulkWrite(writes), -1);
    } catch (BulkWriteException e) {
      return outcomeOf(e.result(), e.failures().firstKey());
    }
  }

  private static Outcome outcomeOf(BulkWriteResult result, int failed) {
    return new Outcome(
        result.insertedCount(),
        result.upsertedIds().size(),
        result.matchedCount(),
        result.modifiedCount(),
        result.deletedCount(),
        failed);
  }

  @Property(tries = 300, edgeCases = EdgeCasesMode.NONE)
  void bulkWrite_anyWrites_equalsWritingOneAtATime(@ForAll("writes") List<WriteModel> writes) {
    Collection batched = DATABASE.createCollection("together " + collectionCount);
    Collection single = DATABASE.createCollection("single " + collectionCount++);
    Outcome expected = new Outcome(0, 0, 0, 0, 0, -1);
    for (int i = 0; i < writes.size() && expected.failed() < 0; i++) {
      Outcome one = outcomeOf(single, writes.subList(i, i + 1));
      expected = expected.plus(one);
      if (one.failed() == 0) {
        expected = expected.plus(new Outcome(0, 0, 0, 0, 0, i));
      }
    }
    assertThat(outcomeOf(batched, writes)).isEqualTo(expected);
    assertThat(batched.find().toList()).isEqualTo(single.find().toList());
  }
}
