package dev.pleach.testkit.laws;

import dev.pleach.crdt.Crdt;
import dev.pleach.crdt.EventGraph;
import dev.pleach.crdt.JoinCrdt;
import dev.pleach.crdt.Joined;
import dev.pleach.testkit.arbitraries.Histories;
import dev.pleach.testkit.arbitraries.History;
import dev.pleach.testkit.arbitraries.Step;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/**
 * Tests the additional laws for a state-based type that is created with {@link Crdt#ofJoin},
 * together with the {@link CrdtLaws}. The join must return the least upper bound of two states, and
 * every op must be inflationary: an op may only lead to a greater state. A type that violates these
 * laws eventually loses changes.
 *
 * <p>Two states are equal if their canonical bytes are equal. States and ops should have a {@code
 * toString} that distinguishes them, because counterexamples are printed with it.
 *
 * @param <T> the state-based type
 * @param <O> the op that one event carries
 */
public abstract class JoinLaws<T, O> extends CrdtLaws<Joined<T>, O> {
  private static final int STEPS_MAX = 6;
  private static final int TRIES = 200;

  /** Constructor for subclasses. */
  protected JoinLaws() {}

  /** Returns a generator of short scripts, whose states the laws join in every combination. */
  @Provide("shortScripts")
  Arbitrary<List<Step<Joined<T>, O>>> shortScripts() {
    return Histories.scripts(changes(), STEPS_MAX);
  }

  /** Joining a state with itself returns the same state. */
  @Property(tries = TRIES, edgeCases = EdgeCasesMode.NONE)
  void joinIsIdempotent(@ForAll("shortScripts") List<Step<Joined<T>, O>> script) {
    for (ReachedState<T> a : states(script)) {
      LawAssertions.assertLaw(
          isSame(join(a.state, a.state), a.state),
          "The join is not idempotent: join(a, a) is not a.",
          "a join must never add values, because both arguments may be the same state. To"
              + " count, store an entry with a random id for each counted item, and return the"
              + " number of entries.",
          () -> a.describe("a"),
          () -> "join(a, a) = " + join(a.state, a.state));
    }
  }

  /** The order of the two arguments of a join does not matter. */
  @Property(tries = TRIES, edgeCases = EdgeCasesMode.NONE)
  void joinIsCommutative(@ForAll("shortScripts") List<Step<Joined<T>, O>> script) {
    List<ReachedState<T>> all = states(script);
    for (ReachedState<T> a : all) {
      for (ReachedState<T> b : all) {
        LawAssertions.assertLaw(
            isSame(join(a.state, b.state), join(b.state, a.state)),
            "The join is not commutative: join(a, b) is not join(b, a).",
            "the join must not prefer its left or right argument. If one of two values must"
                + " win, decide by a property of the values that is the same on every replica.",
            () -> a.describe("a"),
            () -> b.describe("b"),
            () -> "join(a, b) = " + join(a.state, b.state),
            () -> "join(b, a) = " + join(b.state, a.state));
      }
    }
  }

  /** The grouping of several joins does not matter. */
  @Property(tries = TRIES, edgeCases = EdgeCasesMode.NONE)
  void joinIsAssociative(@ForAll("shortScripts") List<Step<Joined<T>, O>> script) {
    List<ReachedState<T>> all = states(script);
    for (ReachedState<T> a : all) {
      for (ReachedState<T> b : all) {
        for (ReachedState<T> c : all) {
          T leftFirst = join(join(a.state, b.state), c.state);
          T rightFirst = join(a.state, join(b.state, c.state));
          LawAssertions.assertLaw(
              isSame(leftFirst, rightFirst),
              "The join is not associative: join(join(a, b), c) is not join(a, join(b, c)).",
              "a join must retain all information that later joins need. Compute derived"
                  + " values, such as a mean, only in the view that readers see.",
              () -> a.describe("a"),
              () -> b.describe("b"),
              () -> c.describe("c"),
              () -> "join(join(a, b), c) = " + leftFirst,
              () -> "join(a, join(b, c)) = " + rightFirst);
        }
      }
    }
  }

  /** Joining a state with the initial state returns the same state. */
  @Property(tries = TRIES, edgeCases = EdgeCasesMode.NONE)
  void emptyStateIsNeutral(@ForAll("shortScripts") List<Step<Joined<T>, O>> script) {
    T empty = joinCrdt().initial();
    for (ReachedState<T> a : states(script)) {
      LawAssertions.assertLaw(
          isSame(join(empty, a.state), a.state),
          "The empty state is not neutral: join(empty, a) is not a.",
          "the first argument of Crdt.ofJoin must be the empty state.",
          () -> "empty = " + empty,
          () -> a.describe("a"),
          () -> "join(empty, a) = " + join(empty, a.state));
    }
  }

  /** The effect of an op survives a join with the state that the op was applied to. */
  @Property(tries = TRIES, edgeCases = EdgeCasesMode.NONE)
  void joinLosesNoOp(@ForAll("shortScripts") List<Step<Joined<T>, O>> script) {
    for (ReachedState<T> after : states(script)) {
      boolean isIdempotent = isSame(join(after.state, after.state), after.state);
      LawAssertions.assertLaw(
          !isIdempotent || isSame(join(after.before, after.state), after.state),
          "An op is lost: join(before, after) is not after.",
          "the state must record what an op removes, or a replica that has not received"
              + " the op restores the removed data. Store the removals (tombstones) and the"
              + " additions in grow-only sets, and omit removed data from the view that readers"
              + " see.",
          () -> "before = " + after.before,
          () -> after.describe("after"),
          () -> "join(before, after) = " + join(after.before, after.state));
    }
  }

  // ---- the type under test and its reachable states

  /**
   * The state after one event.
   *
   * @param before the state that the author of the event saw
   * @param ops the ops that led to the state; the last op was applied to {@code before}
   */
  private record ReachedState<T>(T before, T state, List<?> ops) {
    String describe(String name) {
      return name + " = " + state + (ops.isEmpty() ? ", without any op" : ", after the ops " + ops);
    }
  }

  /**
   * Returns the type under test, wrapped to check that its functions do not modify their arguments.
   */
  @Override
  final Crdt<Joined<T>, O> typeUnderTest() {
    JoinCrdt<T, O> given = joinCrdt();
    return new JoinCrdt<>(
        given.initial(),
        (before, op, all, event) ->
            callChecked(
                "apply", () -> given.apply().apply(before, op, all, event), List.of(before)),
        this::join,
        given.bytes());
  }

  private JoinCrdt<T, O> joinCrdt() {
    if (crdt() instanceof JoinCrdt<T, O> join) {
      return join;
    }
    throw new IllegalStateException(
        "JoinLaws only supports types created by Crdt.ofJoin; use CrdtLaws");
  }

  private T join(T left, T right) {
    return callChecked("join", () -> joinCrdt().join().apply(left, right), List.of(left, right));
  }

  /** Calls a function of the type and checks that the function does not modify its arguments. */
  private T callChecked(String function, Supplier<T> call, List<T> states) {
    List<String> formatted = states.stream().map(String::valueOf).toList();
    List<byte[]> bytes = states.stream().map(joinCrdt().bytes()).toList();
    T result = call.get();
    for (int i = 0; i < states.size(); i++) {
      T state = states.get(i);
      String before = formatted.get(i);
      LawAssertions.assertLaw(
          Arrays.equals(bytes.get(i), joinCrdt().bytes().apply(state)),
          "The function " + function + " modifies a state that is passed to it.",
          "the function must return a new state and must not modify its arguments.",
          () -> "before the call: " + before,
          () -> "after the call: " + state);
    }
    return result;
  }

  /** Returns the initial state, followed by the state after each event of the history. */
  private List<ReachedState<T>> states(List<Step<Joined<T>, O>> script) {
    JoinCrdt<T, O> type = (JoinCrdt<T, O>) typeUnderTest();
    History<O> union = new History<>();
    play(script).forEach(union::pull);
    EventGraph<O> graph = union.graph();
    List<ReachedState<T>> reached = new ArrayList<>();
    for (int event = 0; event < graph.size(); event++) {
      T before = type.initial();
      for (int i = 0; i < graph.parentCount(event); i++) {
        before = type.join().apply(before, reached.get(graph.parent(event, i)).state);
      }
      T after = type.apply().apply(before, graph.op(event), graph, event);
      reached.add(new ReachedState<>(before, after, causalPast(graph, event)));
    }
    reached.add(0, new ReachedState<>(type.initial(), type.initial(), List.of()));
    return reached;
  }

  private static <O> List<O> causalPast(EventGraph<O> graph, int event) {
    return IntStream.rangeClosed(0, event)
        .filter(other -> other == event || graph.isAncestor(other, event))
        .mapToObj(graph::op)
        .toList();
  }

  private boolean isSame(T left, T right) {
    return Arrays.equals(joinCrdt().bytes().apply(left), joinCrdt().bytes().apply(right));
  }
}
