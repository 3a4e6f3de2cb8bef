package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.UndoManager;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.WriteResult;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks the merge rule for an undone mistake in docs/explanation/conflicts.md, and its
 * precautions. The sum starts at 100. Ann sets 450, and Bob sets 9 by mistake while he is offline.
 */
@Tag("long")
class UndoneMistakeTest {
  private static final Filter X = Filter.eq("_id", "x");

  private final Team team = new Team(true);
  private final TestDevice ann = team.ann;
  private final TestDevice bob = team.join("bob");
  private final UndoManager undo = team.database(bob).undoManager();

  @AfterEach
  void close() {
    undo.close();
    team.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void undo_beforeTheOtherEditArrives_hidesTheEditAsAConflict(boolean reverts) {
    setSum(ann, 450);
    undoMistake(setSum(bob, 9), reverts);

    assertValuesAfterSync(100, 450);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void undo_afterASync_showsTheOtherEdit(boolean reverts) {
    setSum(ann, 450);
    WriteResult mistake = setSum(bob, 9);
    team.network.meet(ann, bob);
    undoMistake(mistake, reverts);

    assertValuesAfterSync(450);
  }

  @Test
  void undo_earlierThanTheOtherEdit_losesTheConflict() {
    undoMistake(setSum(bob, 9), false);
    setSum(ann, 450);

    assertValuesAfterSync(450, 100);
  }

  @Test
  void resolve_editThatAnUndoHides_showsTheEditAgain() {
    setSum(ann, 450);
    undoMistake(setSum(bob, 9), false);
    team.connect();
    team.collection(ann, "till").updateOne(X, Update.resolve("sum", values -> values.get(1)));

    assertValuesAfterSync(450);
  }

  private WriteResult setSum(TestDevice device, long sum) {
    team.network.pass(Duration.ofMinutes(1));
    return team.collection(device, "till").updateOne(X, Update.set("sum", sum));
  }

  private void undoMistake(WriteResult mistake, boolean reverts) {
    if (reverts) {
      team.database(bob).revert(mistake);
    } else {
      undo.undo();
    }
  }

  /** Asserts the visible value, and the losing values of a conflict, on both devices. */
  private void assertValuesAfterSync(long visible, long... hidden) {
    team.connect();
    for (TestDevice device : List.of(ann, bob)) {
      assertThat(team.sum(device, "till")).isEqualTo(visible);
      assertThat(team.collection(device, "till").conflicts("x", "sum").stream().skip(1))
          .containsExactlyElementsOf(LongStream.of(hidden).<Value>mapToObj(Value::of).toList());
    }
  }
}
