package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/** Tests that a redone push counts exactly when a redone increment counts. */
@Tag("long")
class RedoneInsertionTest {
  private static final Path LOG = Path.of("log");
  private static final Path SUM = Path.of("sum");

  private static List<Replica> replicas() {
    List<Replica> all = List.of(Replica.map(1), Replica.map(2), Replica.map(3));
    all.forEach(replica -> replica.usesCurrentRules = true);
    all.get(0).edit(editor -> editor.set(Path.of("_id"), Value.of("x")));
    all.forEach(replica -> replica.pull(all.get(0)));
    return all;
  }

  private static Optional<Reversible> step(Replica replica, Consumer<DocumentEditor> edit) {
    Reversible.Start start = replica.query(Reversible::start);
    replica.editInBlocks(edit);
    return replica.query(start::end);
  }

  private static Reversible revert(Replica replica, Reversible step) {
    return step(replica, step::revert).orElseThrow();
  }

  private static List<Value> log(DocumentSnapshot snapshot) {
    return snapshot.get(LOG).map(list -> ((Value.ListValue) list).values()).orElse(List.of());
  }

  private static Value row(long amount) {
    return Value.of(Map.of("amount", Value.of(amount)));
  }

  private static void assertBalanced(DocumentSnapshot snapshot, List<String> story) {
    long sum = snapshot.get(SUM).map(total -> ((Value.Int) total).int64()).orElse(0L);
    assertThat(log(snapshot))
        .as("%s", story)
        .containsExactlyInAnyOrderElementsOf(
            List.of(1L, 2L).stream().filter(bit -> (sum & bit) != 0).map(bit -> row(bit)).toList());
  }

  private static Reversible book(Replica replica, long amount) {
    return step(
            replica,
            editor -> {
              editor.increment(SUM, Value.of(amount));
              editor.push(LOG, List.of(row(amount)));
            })
        .orElseThrow();
  }

  /** Undoes or reverts a random step, or receives the blocks of a random replica. */
  private static String act(
      SplittableRandom random, Replica replica, List<Replica> all, List<Reversible> steps) {
    int kind = random.nextInt(5);
    if (kind == 0) {
      int other = random.nextInt(all.size());
      replica.pull(all.get(other));
      return " pulls " + other;
    }
    int index = random.nextInt(steps.size());
    Reversible target = steps.get(index);
    Optional<Reversible> result =
        step(
            replica,
            kind == 1 ? target::revert : editor -> target.undo(editor, new Reversible.Copies()));
    result.ifPresent(steps::add);
    return result.isEmpty() ? "" : (kind == 1 ? " reverts " : " undoes ") + index;
  }

  @Property(tries = 1_000, shrinking = ShrinkingMode.OFF)
  void sumAndLog_anyUndosRevertsAndRevocations_stayEqual(@ForAll long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    List<Replica> all = replicas();
    List<Reversible> steps = new ArrayList<>(List.of(book(all.get(0), 1)));
    if (random.nextBoolean()) {
      steps.add(book(all.get(1), 2));
    }
    List<String> story = new ArrayList<>(List.of(steps.size() + " writes"));
    for (int i = random.nextInt(80); i >= 0; i--) {
      int actor = random.nextInt(all.size());
      story.add(actor + act(random, all.get(actor), all, steps));
      assertBalanced(all.get(actor).snapshot(), story);
    }
    all.forEach(replica -> all.forEach(replica::pull));
    for (Replica replica : all) {
      assertBalanced(replica.snapshot(), story);
      Replica reader = Replica.map(4);
      int from = 1 + random.nextInt(12);
      reader.skipped.put(replica.author, from);
      story.add("revoked from " + from);
      assertBalanced(reader.pull(replica).snapshot(), story);
    }
  }

  @Property(tries = 500, shrinking = ShrinkingMode.OFF)
  void copies_editedMovedAndDeleted_converge(@ForAll long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    List<Replica> all = redoneTwice();
    List<Reversible> steps = new ArrayList<>(List.of(book(all.get(0), 2)));
    for (int i = 0; i < 50; i++) {
      Replica replica = all.get(random.nextInt(all.size()));
      int size = log(replica.snapshot()).size();
      if (size == 0 || random.nextInt(6) > 0) {
        act(random, replica, all, steps);
        continue;
      }
      int index = random.nextInt(size);
      List<Value> expected = new ArrayList<>(log(replica.snapshot()));
      Value removed = expected.remove(index);
      Consumer<DocumentEditor> edit = editor -> editor.removeAt(LOG, index, 1);
      if (random.nextBoolean()) {
        Value written = random.nextBoolean() ? row(i) : Value.of("w" + i);
        expected.add(index, written);
        edit = editor -> editor.set(Path.parse("log." + index), written);
      } else if (random.nextBoolean()) {
        expected.add(0, removed);
        edit = editor -> editor.move(LOG, index, 0);
      }
      step(replica, edit).ifPresent(steps::add);
      assertThat(log(replica.snapshot())).isEqualTo(expected);
    }
    all.forEach(replica -> all.forEach(replica::pull));
    for (Replica replica : all) {
      assertThat(replica.snapshot().canonicalBytes())
          .isEqualTo(all.get(0).replayed().canonicalBytes());
    }
    CheckpointTest.assertRestoredEqualsReplay(all.get(0), new Random(seed), seed);
  }

  /** The first two replicas have each redone the same push, and have not synced since. */
  private static List<Replica> redoneTwice() {
    List<Replica> all = replicas();
    Reversible undo = revert(all.get(0), book(all.get(0), 1));
    revert(all.get(1).pull(all.get(0)), undo);
    revert(all.get(0), undo);
    return all;
  }

  @Example
  void redo_ofSeveralBlocksOnTwoReplicas_showsEachElementOnce() {
    List<Replica> all = replicas();
    List<Value> values = LongStream.range(0, 12_000).<Value>mapToObj(Value::of).toList();
    Reversible undo =
        revert(all.get(0), step(all.get(0), editor -> editor.push(LOG, values)).orElseThrow());
    assertThat(all.get(1).pull(all.get(0)).editInBlocks(undo::revert)).isGreaterThan(1);
    revert(all.get(0), undo);
    List<Value> merged = log(all.get(0).pull(all.get(1)).snapshot());
    assertThat(merged).hasSameSizeAs(values);
    assertThat(merged.stream().distinct().count()).isEqualTo(values.size());
  }

  @Example
  void delete_ofAnElementThatWasRedoneTwice_revealsNoCopy() {
    List<Replica> all = redoneTwice();
    Replica replica = all.get(0).pull(all.get(1));
    Reversible delete = step(replica, editor -> editor.removeAt(LOG, 0, 1)).orElseThrow();
    assertThat(log(replica.snapshot())).isEmpty();
    revert(replica, delete);
    assertThat(log(replica.snapshot())).containsExactly(row(1));
  }

  @Property
  void edits_ofConcurrentCopies_stayVisible(@ForAll boolean first, @ForAll boolean second) {
    List<Replica> all = redoneTwice();
    List<Value> expected = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      long amount = 10L + i;
      if (i == 0 ? first : second) {
        all.get(i).edit(editor -> editor.set(Path.parse("log.0.amount"), Value.of(amount)));
        expected.add(row(amount));
      }
    }
    assertThat(log(all.get(0).pull(all.get(1)).snapshot()))
        .containsExactlyInAnyOrderElementsOf(expected.isEmpty() ? List.of(row(1)) : expected);
  }

  @Property
  void counter_removedAndRestoredByTwoUsers_countsEachIncrementOnce(
      @ForAll boolean firstSeesIncrement, @ForAll boolean secondSeesIncrement) {
    List<Replica> all = replicas();
    ContainerRef counter = ContainerRef.ROOT.child("sum", ContainerType.COUNTER);
    all.get(2).commit(Op.value(OpKind.ADD, counter, Value.of(5L)));
    all.forEach(replica -> replica.pull(all.get(2)));
    all.get(2).commit(Op.value(OpKind.ADD, counter, Value.of(3L)));
    for (int i = 0; i < 2; i++) {
      Reversible removal = step(all.get(i), editor -> editor.unset(SUM)).orElseThrow();
      if (i == 0 ? firstSeesIncrement : secondSeesIncrement) {
        all.get(i).pull(all.get(2));
      }
      revert(all.get(i), removal);
    }
    all.forEach(replica -> all.forEach(replica::pull));
    all.forEach(replica -> assertThat(replica.get("sum")).isEqualTo(Value.of(8L)));
    for (long seed = 0; seed < 10; seed++) {
      CheckpointTest.assertRestoredEqualsReplay(all.get(0), new Random(seed), seed);
    }
  }
}
