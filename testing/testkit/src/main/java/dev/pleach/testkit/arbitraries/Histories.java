package dev.pleach.testkit.arbitraries;

import dev.pleach.crdt.Crdt;
import dev.pleach.crdt.EventGraph;
import dev.pleach.dag.block.Block;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Tuple;

/**
 * Generates random histories in which several replicas write, sync irregularly and occasionally
 * equivocate.
 */
public final class Histories {
  /** The maximum number of replicas. */
  public static final int REPLICAS_MAX = 6;

  private Histories() {}

  /**
   * Returns a generator of scripts that describe histories. Scripts shrink towards fewer steps and
   * simpler changes.
   *
   * @param changes the generator of the writers' changes
   * @param stepsMax the maximum number of steps
   */
  public static <S, O> Arbitrary<List<Step<S, O>>> scripts(
      Arbitrary<Change<S, O>> changes, int stepsMax) {
    Arbitrary<Step.Kind> kinds =
        Arbitraries.frequency(
            Tuple.of(6, Step.Kind.WRITE), Tuple.of(4, Step.Kind.PULL), Tuple.of(1, Step.Kind.FORK));
    Arbitrary<Integer> replicas = Arbitraries.integers().between(0, REPLICAS_MAX - 1);
    Arbitrary<Step<S, O>> steps =
        Combinators.combine(kinds, replicas, replicas, changes).as(Step::new);
    return steps.list().ofMaxSize(stepsMax);
  }

  /**
   * Runs a script.
   *
   * @param bytes encodes an op as a payload; different ops should have different payloads
   * @return the history of each replica at the end
   */
  public static <S, O> List<History<O>> play(
      Crdt<S, O> crdt,
      List<Step<S, O>> script,
      ToIntFunction<O> opCount,
      Function<O, byte[]> bytes) {
    List<ScriptedReplica<S, O>> scriptedReplicas = new ArrayList<>();
    for (int number = 0; number < REPLICAS_MAX; number++) {
      scriptedReplicas.add(new ScriptedReplica<>(number, crdt, opCount, bytes));
    }
    for (Step<S, O> step : script) {
      ScriptedReplica<S, O> replica = scriptedReplicas.get(step.replica());
      switch (step.kind()) {
        case WRITE -> replica.write(step.change());
        case PULL -> replica.pull(scriptedReplicas.get(step.other()));
        case FORK -> replica.fork(step.change());
      }
    }
    return scriptedReplicas.stream().map(replica -> replica.history).toList();
  }

  /** One replica that runs its steps of a script. */
  private static final class ScriptedReplica<S, O> {
    private final int number;
    private final Crdt<S, O> crdt;
    private final ToIntFunction<O> opCount;
    private final Function<O, byte[]> bytes;
    private final History<O> history = new History<>();
    private final EventGraph<O> graph = new EventGraph<>();
    private S state;
    private final List<Block> ownChain = new ArrayList<>();

    ScriptedReplica(
        int number, Crdt<S, O> crdt, ToIntFunction<O> opCount, Function<O, byte[]> bytes) {
      this.number = number;
      this.crdt = crdt;
      this.opCount = opCount;
      this.bytes = bytes;
      state = crdt.empty();
    }

    void write(Change<S, O> change) {
      O op = change.on(state);
      Optional<Block> back =
          ownChain.isEmpty() ? Optional.empty() : Optional.of(ownChain.get(ownChain.size() - 1));
      ownChain.add(
          history.write(
              number, back, history.blocks(), op, opCount.applyAsInt(op), bytes.apply(op)));
      catchUp();
    }

    /**
     * Writes a fork of the replica's last block: a block with the same {@code back} and no other
     * parents.
     */
    void fork(Change<S, O> change) {
      O op = change.on(state);
      Optional<Block> back =
          ownChain.size() < 2 ? Optional.empty() : Optional.of(ownChain.get(ownChain.size() - 2));
      Block block =
          history.write(number, back, List.of(), op, opCount.applyAsInt(op), bytes.apply(op));
      if (!ownChain.isEmpty()) {
        ownChain.remove(ownChain.size() - 1);
      }
      ownChain.add(block);
      catchUp();
    }

    void pull(ScriptedReplica<S, O> other) {
      history.pull(other.history);
      catchUp();
    }

    private void catchUp() {
      int from = graph.size();
      List<Block> blocks = history.blocks();
      blocks.subList(from, blocks.size()).forEach(block -> graph.append(block, history.op(block)));
      state = crdt.advance(state, graph, from);
    }
  }
}
