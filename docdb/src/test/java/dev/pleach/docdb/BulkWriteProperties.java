package dev.pleach.docdb;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;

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
  private static final Node NODE = Node.alone();
  private static final Database DATABASE = NODE.pleach().createDatabase();
  private static int collections;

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
  private record Told(
      long inserted, long upserted, long matched, long modified, long deleted, int failed) {
    Told and(Told next) {
      return new Told(
          inserted + next.inserted,
          upserted + next.upserted,
          matched + next.matched,
          modified + next.modified,
          deleted + next.deleted,
          next.failed);
    }
  }

  private static Told told(Collection collection, List<WriteModel> writes) {
    try {
      return told(collection.bulkWrite(writes), -1);
    } catch (BulkWriteException e) {
      return told(e.result(), e.failures().firstKey());
    }
  }

  private static Told told(BulkWriteResult result, int failed) {
    return new Told(
        result.insertedCount(),
        result.upsertedIds().size(),
        result.matchedCount(),
        result.modifiedCount(),
        result.deletedCount(),
        failed);
  }

  @Property(tries = 300, edgeCases = EdgeCasesMode.NONE)
  void bulkWrite_anyWrites_doWhatTheyDoOneByOne(@ForAll("writes") List<WriteModel> writes) {
    Collection together = DATABASE.createCollection("together " + collections);
    Collection single = DATABASE.createCollection("single " + collections++);
    Told expected = new Told(0, 0, 0, 0, 0, -1);
    for (int i = 0; i < writes.size() && expected.failed() < 0; i++) {
      Told one = told(single, writes.subList(i, i + 1));
      expected = expected.and(one);
      if (one.failed() == 0) {
        expected = expected.and(new Told(0, 0, 0, 0, 0, i));
      }
    }
    assertThat(told(together, writes)).isEqualTo(expected);
    assertThat(together.find().toList()).isEqualTo(single.find().toList());
  }
}
