package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import java.math.BigDecimal;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the undo and redo of increments of a number that a peer changes too. */
class UndoIncrementTest {
  @Test
  void redo_afterAPeerIncrementedTheRecreatedNumber_addsTheIncrement() {
    SharedNumber number = new SharedNumber("tips");
    number.increment(5).increment(2).undo().undo().redo().incrementOnPeer(10).redo();
    assertThat(number.value()).isEqualTo(17);
  }

  @Test
  void redo_ofAnIncrementThatAnUndoHadRestored_addsToTheNumberOfAPeer() {
    SharedNumber number = new SharedNumber("tips");
    number.increment(5).remove().undo().undo().incrementOnPeer(10).redo();
    assertThat(number.value()).isEqualTo(15);
  }

  @Test
  void undo_afterARemovalWasUndoneTwice_subtractsTheIncrement() {
    SharedNumber number = new SharedNumber("tips");
    number.increment(5).increment(2).remove().undo().redo().undo().incrementOnPeer(10).undo();
    assertThat(number.value()).isEqualTo(15);
  }

  @Test
  void redo_afterAPeerRemovedTheRecreatedNumber_keepsTheNumberOfThePeer() {
    SharedNumber number = new SharedNumber("tips");
    number.increment(5).increment(2).undo().undo().redo().removeOnPeer().incrementOnPeer(10).redo();
    assertThat(number.value()).isEqualTo(10);
  }

  @Test
  void undo_ofARemovedIncrement_ignoresTheCopyOfALaterIncrement() {
    SharedNumber number = new SharedNumber("tips");
    number.increment(5).removeOnPeer().increment(2).undo().redo().incrementOnPeer(10).undo().undo();
    assertThat(number.value()).isEqualTo(10);
  }

  @Test
  void undo_afterAConcurrentWriteOfTheNumber_subtractsTheIncrement() {
    SharedNumber number = new SharedNumber("tips");
    number.peer.edit(editor -> editor.set(number.path, Value.of(100)));
    number.increment(5).incrementOnPeer(10).undo();
    assertThat(number.value()).isEqualTo(110);
  }

  @ParameterizedTest
  @CsvSource({"tips, false", "tips, true", "till.tips, false", "till.tips, true"})
  void undo_inAReinsertedDocument_keepsTheIncrementsThatAConcurrentEditRestores(
      String path, boolean mixesDecimals) {
    SharedNumber number = new SharedNumber(path);
    number.mixesDecimals = mixesDecimals;
    number.incrementOnPeer(100).deleteAndInsert().increment(5).undo().redo().undo();

    number.peer.edit(editor -> editor.increment(number.path, Value.of(10)));
    number.local.pull(number.peer);

    assertThat(number.value()).isEqualTo(110);
  }

  @ParameterizedTest
  @CsvSource({"tips", "till.tips"})
  void undo_ofAnInsertInWhichAnUndoHasLeftAZero_deletesTheDocument(String path) {
    SharedNumber number = new SharedNumber(path);
    number.increment(100).deleteAndInsert().increment(5).undo().undo();
    assertThat(number.local.snapshot().exists()).isFalse();
    assertThat(number.undo().value()).isEqualTo(100);
  }

  @Test
  void undo_inAReinsertedDocument_removesANumberThatTheDeletedDocumentLacked() {
    SharedNumber number = new SharedNumber("tips");
    number.increment(100).remove().deleteAndInsert().increment(5).undo();
    assertThat(number.local.snapshot().get(number.path)).isEmpty();
  }

  @Test
  void undo_ofADeleteAndInsertInOneStep_replacesTheZeroThatAnUndoHasLeft() {
    SharedNumber number = new SharedNumber("tips");
    number.increment(100).deleteAndInsert();
    Reversible insert = number.undoSteps.pop();
    number.undoSteps.push(number.undoSteps.pop().joined(insert).orElseThrow());
    assertThat(number.increment(5).undo().undo().value()).isEqualTo(100);
  }

  @Test
  void undo_afterAnEqualSumHasReplacedTheNumber_subtractsTheEarlierIncrement() {
    SharedNumber number = new SharedNumber("tips");
    number.edit(editor -> editor.set(number.path, Value.of(2))).increment(3);
    number.edit(editor -> editor.unset(number.path).increment(number.path, Value.of(5)));
    assertThat(number.undo().undo().value()).isEqualTo(2);
  }

  @Property(tries = 1_000)
  @Tag("long")
  void undoAndRedo_betweenIncrementsOfAPeer_preserveTheSum(@ForAll long seed) {
    Random random = new Random(seed);
    SharedNumber number = new SharedNumber(random.nextBoolean() ? "tips" : "till.tips");
    number.mixesDecimals = random.nextBoolean();
    if (random.nextBoolean()) {
      Value zero = random.nextBoolean() ? Value.of(0) : Decimals.toValue(BigDecimal.ZERO);
      number.editOnPeer(editor -> editor.treatAsScalar(Decimals::isDecimal).set(number.path, zero));
    }
    Deque<Integer> done = new ArrayDeque<>();
    Deque<Integer> undone = new ArrayDeque<>();
    long ofPeer = 0;
    StringBuilder steps = new StringBuilder(number.path.toString());
    for (int step = 0; step < 30; step++) {
      int action = random.nextInt(12);
      if (step < 2 || action == 0) {
        done.push((1 + random.nextInt(3)) * (random.nextBoolean() ? 1 : -1));
        undone.clear();
        number.increment(done.element());
        steps.append(" ").append(done.element());
      } else if (action == 1) {
        ofPeer += 1_000;
        number.incrementOnPeer(1_000);
        steps.append(" peer");
      } else if (action < 8 && !done.isEmpty()) {
        undone.push(done.pop());
        number.undo();
        steps.append(" undo");
      } else if (!undone.isEmpty()) {
        done.push(undone.pop());
        number.redo();
        steps.append(" redo");
      }
      assertThat(number.value())
          .as("%s", steps)
          .isEqualTo(ofPeer + done.stream().mapToInt(one -> one).sum());
    }
  }

  /** A number on two replicas that sync before and after each edit of the peer. */
  private static final class SharedNumber {
    private final Replica local = Replica.map(1);
    private final Replica peer = Replica.map(2);
    private final Reversible.Copies copies = new Reversible.Copies();
    private final Deque<Reversible> undoSteps = new ArrayDeque<>();
    private final Deque<Reversible> redoSteps = new ArrayDeque<>();
    private final Path path;
    private boolean mixesDecimals;

    SharedNumber(String path) {
      this.path = Path.parse(path);
      local.edit(editor -> editor.set(Path.parse("name"), Value.of("till")));
    }

    long value() {
      return local
          .snapshot()
          .get(path)
          .flatMap(Decimals::toOperand)
          .map(BigDecimal::longValueExact)
          .orElse(0L);
    }

    private Value operand(long amount) {
      int scale = mixesDecimals ? Math.floorMod(amount + local.blocks.size(), 3) : 0;
      return scale == 0
          ? Value.of(amount)
          : Decimals.toValue(BigDecimal.valueOf(amount).setScale(scale));
    }

    SharedNumber increment(long amount) {
      return edit(editor -> editor.increment(path, operand(amount)));
    }

    SharedNumber deleteAndInsert() {
      return edit(DocumentEditor::clear)
          .edit(editor -> editor.set(Path.parse("name"), Value.of("new till")));
    }

    SharedNumber remove() {
      return edit(editor -> editor.unset(path));
    }

    SharedNumber incrementOnPeer(long amount) {
      return editOnPeer(editor -> editor.increment(path, operand(amount)));
    }

    SharedNumber removeOnPeer() {
      return editOnPeer(editor -> editor.unset(path));
    }

    SharedNumber undo() {
      return addStep(redoSteps, editor -> undoSteps.pop().undo(editor, copies));
    }

    SharedNumber redo() {
      return addStep(undoSteps, editor -> redoSteps.pop().undo(editor, copies));
    }

    private SharedNumber editOnPeer(Consumer<DocumentEditor> edit) {
      peer.pull(local).edit(edit);
      local.pull(peer);
      return this;
    }

    private SharedNumber edit(Consumer<DocumentEditor> edit) {
      redoSteps.clear();
      return addStep(
          undoSteps,
          editor -> {
            Reversible.Start start = Reversible.start(editor);
            edit.accept(editor);
            return start;
          });
    }

    private SharedNumber addStep(
        Deque<Reversible> steps, Function<DocumentEditor, Reversible.Start> edit) {
      AtomicReference<Reversible.Start> start = new AtomicReference<>();
      local.editInBlocks(editor -> start.set(edit.apply(editor)));
      local.query(start.get()::end).ifPresent(steps::push);
      return this;
    }
  }
}
