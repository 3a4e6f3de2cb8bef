package dev.pleach.benchmark.jmh;

import dev.pleach.dag.walk.Walk;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * Measures walks over graphs of 100,000 nodes. The nodes are integers, so that only the walk itself
 * is measured.
 */
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class WalkBenchmark extends SteadyBenchmark {
  private static final int NODES = 100_000;

  /** A graph with a given shape. */
  @State(Scope.Benchmark)
  public static class Graph {
    /**
     * The shape. {@code deep} is one chain. In {@code wide}, all other nodes are concurrent heads
     * on one root. {@code woven} is 16 chains in which each node also links to the neighbouring
     * chain.
     */
    @Param({"deep", "wide", "woven"})
    public String shape;

    private final List<List<Integer>> parents = new ArrayList<>();
    private List<Integer> heads;
    private List<Integer> peerHeads;

    /** Builds the graph. */
    @Setup
    public void build() {
      for (int node = 0; node < NODES; node++) {
        parents.add(parentsOf(node));
      }
      heads = shape.equals("wide") ? range(1, NODES) : range(NODES - 16, NODES);
      peerHeads = shape.equals("wide") ? range(17, NODES) : range(NODES - 32, NODES - 16);
    }

    private List<Integer> parentsOf(int node) {
      return switch (shape) {
        case "deep" -> node == 0 ? List.of() : List.of(node - 1);
        case "wide" -> node == 0 ? List.of() : List.of(0);
        default -> node < 17 ? List.of() : List.of(node - 17, node - 16);
      };
    }

    private static List<Integer> range(int from, int to) {
      List<Integer> range = new ArrayList<>();
      for (int node = from; node < to; node++) {
        range.add(node);
      }
      return range;
    }
  }

  /** Walks the whole graph. The score is per node. */
  @Benchmark
  @OperationsPerInvocation(NODES)
  public List<Integer> everything(Graph graph) {
    return Walk.missing(graph.heads, List.of(), Comparator.naturalOrder(), graph.parents::get);
  }

  /** Finds the 16 newest nodes, which a peer lacks. The score is for the whole walk. */
  @Benchmark
  public List<Integer> sixteenNewest(Graph graph) {
    return Walk.missing(
        graph.heads, graph.peerHeads, Comparator.naturalOrder(), graph.parents::get);
  }
}
