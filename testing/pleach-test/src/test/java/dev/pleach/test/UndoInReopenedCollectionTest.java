package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.UndoManager;
import dev.pleach.docdb.UndoResult;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.docdb.Update;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class UndoInReopenedCollectionTest {
  private final Team team = new Team(false);
  private final TestDevice bob = team.join("bob");
  private final Database database = team.database(bob);
  private final UndoManager undo = database.undoManager();

  @AfterEach
  void close() {
    team.close();
  }

  @Test
  void undo_afterAnEvictionAndANewDownload_revertsEachStep() {
    for (String note : List.of("a", "b")) {
      database.collection("till").updateOne(Filter.all(), Update.set("note", note));
    }
    team.connect();
    assertThat(database.evictCollection("till", UnsentChanges.KEEP)).isTrue();
    assertThat(undo.canUndo()).isFalse();
    Collection till = database.createCollection("till");
    team.network.settle();

    assertThat(undo.canUndo()).isTrue();
    assertThat(List.of(undo.undoStep(), undo.undoStep())).containsOnly(UndoResult.REVERTED);
    assertThat(till.findById("x").orElseThrow().text("note")).isEmpty();
    assertThat(List.of(undo.redoStep(), undo.redoStep())).containsOnly(UndoResult.REVERTED);
    assertThat(till.findById("x").orElseThrow().text("note")).hasValue("b");
  }

  @Test
  void undo_afterADropAndARestore_revertsATransaction() {
    team.transfer(bob);
    database.dropCollectionEverywhere("till");
    database.restoreCollection("till");

    assertThat(undo.undoStep()).isEqualTo(UndoResult.REVERTED);
    assertThat(List.of(team.sum(bob, "till"), team.sum(bob, "bank"))).containsExactly(100L, 0L);
  }

  @Test
  void undo_afterAnErasureAndANewCreation_restoresNothing() {
    database.collection("till").deleteOne(Filter.all());
    database.eraseCollection("till");
    Collection till = database.createCollection("till");

    assertThat(undo.undoStep()).isEqualTo(UndoResult.NOTHING_TO_REVERT);
    assertThat(till.findById("x")).isEmpty();
  }
}
