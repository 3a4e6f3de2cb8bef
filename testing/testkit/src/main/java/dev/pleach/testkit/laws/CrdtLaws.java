package dev.pleach.testkit.laws;

import dev.pleach.crdt.Crdt;
import dev.pleach.crdt.EventGraph;
import dev.pleach.dag.block.Block;
import dev.pleach.testkit.arbitraries.Change;
import dev.pleach.testkit.arbitraries.Histories;
import dev.pleach.testkit.arbitraries.History;
import dev.pleach.testkit.arbitraries.Step;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.lifecycle.AddLifecycleHook;

/**
 * Tests the laws that every replicated data type must satisfy. The tests use random histories of up
 * to six replicas with branches, merges and equivocations. A subclass supplies the type and a
 * generator of changes, and jqwik runs the laws:
 *
 * <pre>{@code
 * class MyTypeTest extends CrdtLaws<MyState, MyOp> {
 *   protected Crdt<MyState, MyOp> crdt() { return MyType.INSTANCE; }
 *   protected Arbitrary<Change<MyState, MyOp>> changes() { return myOps().map(Change::of); }
 * }
 * }</pre>
 *
 * <p>A failure prints the smallest failing history that was found, and the command that reproduces
 * the failure.
 *
 * @param <S> the state
 * @param <O> the op that one event carries
 */
@AddLifecycleHook(SeedReplay.class)
public abstract class CrdtLaws<S, O> {
  private static final int STEPS_MAX = 40;
  private static final int TRIES = 200;

  /** Constructor for subclasses. */
  protected CrdtLaws() {}

  /** Returns the type under test. */
  protected abstract Crdt<S, O> crdt();

  /** Returns the instance that the laws call, which a subclass may wrap with additional checks. */
  Crdt<S, O> typeUnderTest() {
    return crdt();
  }

  /** Returns the generator of the writers' changes. */
  protected abstract Arbitrary<Change<S, O>> changes();

  /** Returns the number of op numbers that the op uses. */
  protected int opCount(O op) {
    return 1;
  }

  /** Encodes an op as a payload. Different ops should have different payloads. */
  protected byte[] bytes(O op) {
    return op.toString().getBytes(StandardCharsets.UTF_8);
  }

  /** Returns the generator of history scripts. */
  @Provide
  protected Arbitrary<List<Step<S, O>>> scripts() {
    return Histories.scripts(changes(), STEPS_MAX);
  }

  /** Runs a script and returns the history of each replica. */
  protected final List<History<O>> play(List<Step<S, O>> script) {
    return Histories.play(typeUnderTest(), script, this::opCount, this::bytes);
  }

  /** Returns the union of the histories, merged in the given order. */
  @SafeVarargs
  protected final History<O> union(History<O>... parts) {
    History<O> union = new History<>();
    for (History<O> part : parts) {
      union.pull(part);
    }
    return union;
  }

  /** Replays the graph and returns the canonical bytes of the resulting state. */
  protected final byte[] replayed(EventGraph<O> graph) {
    return typeUnderTest().canonicalBytes(typeUnderTest().replay(graph));
  }

  /** Law 1: any order of delivery, including duplicate deliveries, gives the same state. */
  @Property(tries = TRIES, edgeCases = EdgeCasesMode.NONE)
  void law1_orderOfDeliveryDoesNotMatter(
      @ForAll("scripts") List<Step<S, O>> script, @ForAll long seed) {
    for (History<O> history : play(script)) {
      List<Block> order = history.shuffled(new Random(seed));
      expectSame(
          replayed(history.graph()),
          replayed(history.graph(order)),
          "The order of delivery matters: one history gives two states.",
          "do not depend on the numbers of events; compare events with Events.isAncestor"
              + " and Events.compare.",
          history);
    }
  }

  /** Law 2: merging replicas is commutative, associative and idempotent. */
  @Property(tries = TRIES, edgeCases = EdgeCasesMode.NONE)
  void law2_mergeIsCommutativeAssociativeIdempotent(@ForAll("scripts") List<Step<S, O>> script) {
    List<History<O>> all = play(script);
    History<O> a = all.get(0);
    History<O> b = all.get(1);
    History<O> c = all.get(2);
    History<O> merged = union(union(a, b), c);
    for (History<O> other : List.of(union(a, union(b, c)), union(c, b, a), union(b, b, a, c, a))) {
      expectSame(
          replayed(merged.graph()),
          replayed(other.graph()),
          "The order of merges matters: one history gives two states.",
          "order concurrent ops with Events.compare, which gives the same result on every"
              + " replica.",
          merged);
    }
  }

  /**
   * Law 3: advancing incrementally gives the same state as a full replay, for any division of the
   * events into batches.
   */
  @Property(tries = TRIES, edgeCases = EdgeCasesMode.NONE)
  void law3_advanceEqualsReplay(@ForAll("scripts") List<Step<S, O>> script, @ForAll long seed) {
    Random random = new Random(seed);
    History<O> union = new History<>();
    play(script).forEach(union::pull);
    EventGraph<O> graph = new EventGraph<>();
    S state = typeUnderTest().empty();
    List<Block> received = new ArrayList<>();
    int from = 0;
    for (Block block : union.shuffled(random)) {
      graph.append(block, union.op(block));
      received.add(block);
      if (random.nextInt(3) > 0) {
        state = typeUnderTest().advance(state, graph, from);
        from = graph.size();
        expectReplayed(state, union.graph(received), union);
      }
    }
    expectReplayed(typeUnderTest().advance(state, graph, from), union.graph(), union);
  }

  private void expectReplayed(S state, EventGraph<O> graph, History<O> history) {
    expectSame(
        replayed(graph),
        typeUnderTest().canonicalBytes(state),
        "Merging incrementally gives a different state than merging all events at once,"
            + " after "
            + graph.size()
            + " events.",
        "advance must apply every event from the given number on, and must retain"
            + " nothing between calls except in the state.",
        history);
  }

  private static void expectSame(
      byte[] expected, byte[] actual, String law, String remedy, History<?> history) {
    LawAssertions.assertLaw(
        Arrays.equals(expected, actual),
        law,
        remedy,
        () -> "canonical bytes: " + formatBytes(expected),
        () -> "and: " + formatBytes(actual),
        history::toString);
  }

  private static String formatBytes(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.UTF_8);
    boolean isText = text.codePoints().allMatch(point -> point >= ' ' && point != '\ufffd');
    return isText ? text : HexFormat.of().formatHex(bytes);
  }
}
