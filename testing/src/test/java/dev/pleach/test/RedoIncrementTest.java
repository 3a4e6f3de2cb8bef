package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Filter;
import dev.pleach.docdb.UndoManager;
import dev.pleach.docdb.Update;
import java.util.List;
import org.junit.jupiter.api.Test;

class RedoIncrementTest {
  @Test
  void redo_ofIncrementsThatCreatedTheNumber_addsOnEachDevice() {
    try (Team team = new Team(false)) {
      TestDevice bob = team.join("bob");
      for (TestDevice device : List.of(team.ann, bob)) {
        UndoManager undo = team.database(device).undoManager();
        team.collection(device, "till").updateOne(Filter.eq("_id", "x"), Update.inc("tips", 5));
        assertThat(undo.undo()).isTrue();
        assertThat(undo.redo()).isTrue();
      }

      team.network.meet(team.ann, bob);

      assertThat(team.collection(bob, "till").findById("x").orElseThrow().int64("tips"))
          .hasValue(10);
    }
  }
}
