package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Cid;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.DeleteResult;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InsertManyResult;
import dev.pleach.docdb.RevertResult;
import dev.pleach.docdb.TransactionResult;
import dev.pleach.docdb.UndoManager;
import dev.pleach.docdb.UndoResult;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateResult;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests reverting a given write. */
class RevertTest {
  private final Team team = new Team(true);
  private final Database database = team.database(team.ann);
  private final Collection till = database.collection("till");
  private final Filter account = Filter.eq("_id", "x");

  @AfterEach
  void close() {
    team.close();
  }

  private UpdateResult update(String json) {
    return till.updateOne(account, Document.parse(json.replace('\'', '"')));
  }

  @Test
  void increment_isSubtractedOnceAndCanBeRestored() {
    UpdateResult write = till.updateOne(account, Update.inc("sum", 5));
    till.updateOne(account, Update.inc("sum", 20));
    RevertResult result = database.revert(write); // The 20 stay.

    assertThat(result.outcome()).isEqualTo(UndoResult.REVERTED);
    assertThat(database.revert(write).outcome()).isEqualTo(UndoResult.NOTHING_TO_REVERT);
    assertThat(team.sum(team.ann, "till")).isEqualTo(120);
    database.revert(result);
    assertThat(team.sum(team.ann, "till")).isEqualTo(125);
  }

  @Test
  void undoAndRevert_ofTheSameWrite_subtractOnce() {
    try (UndoManager undo = database.undoManager()) {
      database.revert(update("{'$inc': {'sum': 5}}"));
      assertThat(undo.undoStep()).isEqualTo(UndoResult.NOTHING_TO_REVERT);
      UpdateResult undone = update("{'$inc': {'sum': 7}}");
      undo.undo();
      database.revert(undone);
      assertThat(team.sum(team.ann, "till")).isEqualTo(100);
    }
  }

  @Test
  void redoneWrite_isRevertedOnce() {
    update("{'$set': {'text': 'hedge'}}");
    try (UndoManager undo = database.undoManager()) {
      UpdateResult write = till.updateOne(account, Update.editText("text", 0, 2, ""));
      undo.undo();
      undo.redo();
      assertThat(database.revert(write).outcome()).isEqualTo(UndoResult.REVERTED);
      assertThat(undo.undoStep()).isEqualTo(UndoResult.NOTHING_TO_REVERT);
      assertThat(till.findById("x").orElseThrow().text("text")).contains("hedge");
    }
  }

  @Test
  void laterWritesOfTheSameDevice_areKept() {
    update("{'$set': {'a': 'old', 'b': 'old', 'c': 'old', 'list': [1], 'text': 'Dear '}}");
    UpdateResult typed = till.updateOne(account, Update.editText("text", 5, 0, "Al"));
    UpdateResult write =
        update("{'$set': {'a': 'mine', 'b': 'mine', 'c': 'mine'}, '$push': {'list': 2}}");
    update("{'$set': {'b': 'later', 'c': 'later'}, '$push': {'list': 3}}");
    update("{'$set': {'c': 'mine'}}");
    till.updateOne(account, Update.editText("text", 7, 0, "Bo"));
    database.revert(typed);
    database.revert(write);
    assertThat(till.findById("x"))
        .contains(
            Document.of(
                "_id",
                "x",
                "sum",
                100,
                "a",
                "old",
                "b",
                "later",
                "c",
                "mine",
                "list",
                List.of(1, 3),
                "text",
                "Dear Bo"));
  }

  @Test
  void insertAndDelete_areRevertedUnlessEditedSince() {
    InsertManyResult inserts =
        till.insertMany(List.of(Document.of("_id", 1), Document.of("_id", 2)));
    till.updateOne(Filter.eq("_id", 2), Update.set("paid", true));
    DeleteResult delete = till.deleteOne(account);
    assertThat(database.revert(inserts).outcome()).isEqualTo(UndoResult.PARTLY_REVERTED);
    database.revert(delete);
    assertThat(till.find().toList())
        .containsExactly(Document.of("_id", 2, "paid", true), Document.of("_id", "x", "sum", 100));
    till.insertOne(Document.of("_id", 1));
    assertThat(database.revert(inserts).outcome()).isEqualTo(UndoResult.NOTHING_TO_REVERT);
  }

  @Test
  void transaction_onAnotherDevice_isRevertedInAllDocumentsOrNone() {
    List<TransactionResult> sales =
        Stream.of(1, 2)
            .map(
                id ->
                    database.runInTransaction(
                        tx -> {
                          tx.collection("bank").insertOne(Document.of("_id", id));
                          tx.collection("till").updateOne(account, Update.inc("sum", id));
                        }))
            .toList();
    database.collection("bank").updateOne(Filter.eq("_id", 2), Update.set("shipped", true));
    assertThatThrownBy(() -> database.revert(sales.get(0).commits().subList(0, 1)))
        .hasMessageContaining("part of a transaction");
    TestDevice bob = team.join("bob");
    bob.restart();
    assertThat(sales.stream().map(sale -> team.database(bob).revert(sale.commits()).outcome()))
        .containsExactly(UndoResult.REVERTED, UndoResult.NOTHING_TO_REVERT);
    team.network.meet(team.ann, bob);
    assertThat(team.sum(team.ann, "till")).isEqualTo(102);
    assertThat(database.collection("bank").findById(1)).isEmpty();
  }

  @Test
  void impossibleReverts_areRefusedWithTheReason() {
    List<Cid> commits =
        Stream.of("a", "b", "c")
            .flatMap(
                value ->
                    till
                        .updateOne(account, Update.set("note", value.repeat(40)))
                        .commits()
                        .stream())
            .toList();
    assertThatThrownBy(() -> database.revert(List.of(commits.get(0), commits.get(2))))
        .hasMessageContaining("not consecutive");
    assertThatThrownBy(() -> ApiBridge.createDatabase(team.ann.pleach()).revert(commits))
        .hasMessageContaining("not in this database");
    till.purgeHistory(account);
    assertThatThrownBy(() -> database.revert(commits.subList(2, 3))).hasMessageContaining("purged");
    till.eraseById("x");
    assertThatThrownBy(() -> database.revert(commits)).hasMessageContaining("erased");
  }
}
