package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.UndoManager;
import dev.pleach.docdb.Update;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

  @Test
  void redo_ofAnIncrementOfANumberThatARedoHasCreatedAgain_addsTheIncrement() {
    try (Team team = new Team(false)) {
      UndoManager undo = team.database(team.ann).undoManager();
      Collection till = team.collection(team.ann, "till");
      for (int tip : List.of(5, 2)) {
        undo.beginStep();
        till.updateOne(Filter.eq("_id", "x"), Update.inc("tips", tip));
      }

      assertThat(List.of(undo.undo(), undo.undo(), undo.redo(), undo.redo())).containsOnly(true);

      assertThat(till.findById("x").orElseThrow().int64("tips")).hasValue(7);
    }
  }

  @Test
  void undo_besideARevokedIncrement_keepsTheIncrementForWhenTheRightsReturn() {
    try (Team team = new Team(true)) {
      TestDevice bob = team.join("bob");
      TestDevice cat = team.join("cat");
      Filter account = Filter.eq("_id", "x");
      team.collection(cat, "till").updateOne(account, Update.inc("tips", 7));
      team.network.meet(cat, bob);
      Collection till = team.collection(bob, "till");
      till.updateOne(account, Update.set("note", "counted"));
      team.database(team.ann).members().revoke("cat");
      team.network.meet(team.ann, bob);
      UndoManager undo = team.database(bob).undoManager();
      till.updateOne(account, Update.inc("tips", 5));
      undo.undo();

      team.database(team.ann).members().grant("cat", Role.WRITE, List.of());
      team.network.meet(team.ann, bob);

      assertThat(till.findById("x").orElseThrow().int64("tips")).hasValue(7);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"sum", "tips"})
  void undo_ofAnIncrementThatADeleteHasRemoved_keepsTheIncrementsOfOthers(String field) {
    try (Team team = new Team(false)) {
      TestDevice bob = team.join("bob");
      Filter account = Filter.eq("_id", "x");
      UndoManager undo = team.database(team.ann).undoManager();
      team.collection(team.ann, "till").updateOne(account, Update.inc(field, 5));
      team.network.meet(team.ann, bob);
      team.collection(bob, "till").updateOne(account, Update.unset(field));
      team.collection(bob, "till").updateOne(account, Update.inc(field, 7));
      team.network.meet(team.ann, bob);

      undo.undo();

      assertThat(team.collection(team.ann, "till").findById("x").orElseThrow().int64(field))
          .hasValue(7);
    }
  }
}
