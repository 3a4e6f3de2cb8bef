package dev.pleach.benchmark.jmh;

import dev.pleach.benchmark.support.BenchmarkReplica;
import dev.pleach.benchmark.support.BlockGenerator;
import dev.pleach.benchmark.support.CpuClock;
import dev.pleach.crdt.DocumentCrdt;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.DocumentState;
import dev.pleach.crdt.EventGraph;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.Block;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.infra.Blackhole;

/**
 * Measures the merge of two branches that were written concurrently on a common history. {@code
 * replay} builds the state from all events. {@code advance} merges the remote branch into a state
 * that contains the local branch. Both end with a snapshot. Only {@code singly} includes decoding.
 * The timings are internal: they exclude the editor, signatures and validation.
 */
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class MergeBenchmark extends SteadyBenchmark {
  /** Two concurrent branches of one document. */
  @State(Scope.Benchmark)
  public static class Branches {
    private static final int COMMON_OPS = 1_000;
    private static final DocumentName NAME = BenchmarkReplica.document("merged");

    /** The kind of content that the branches write. */
    @Param({"map", "text"})
    public MergeShape shape;

    /** The number of ops in the local branch and in the remote branch. */
    @Param({"1000+1000", "1000+10"})
    public String ops;

    /** The number of ops in one commit. */
    @Param("4")
    public int opsPerBlock;

    private List<Block> local;
    private List<Block> remote;
    private EventGraph<Payload> all;
    private int from;
    private DocumentState merged;

    /** Writes both branches. Their content is the same in every run. */
    @Setup(Level.Trial)
    public void write() {
      String[] sizes = ops.split("\\+", 2);
      AuthorId localAuthor = BlockGenerator.author(1);
      AuthorId remoteAuthor = BlockGenerator.author(2);
      BlockGenerator base = new BlockGenerator(NAME, List.of());
      shape.createDocument(base, localAuthor);
      write(base, localAuthor, COMMON_OPS, 1);
      BlockGenerator left = new BlockGenerator(NAME, base.blocks());
      BlockGenerator right = new BlockGenerator(NAME, base.blocks());
      write(left, localAuthor, Integer.parseInt(sizes[0]), 2);
      write(right, remoteAuthor, Integer.parseInt(sizes[1]), 3);
      local = left.blocks();
      remote = right.blocks().subList(base.blocks().size(), right.blocks().size());
      all = graphOf(local);
      from = all.size();
      merged = DocumentCrdt.MAP.replay(all);
      merged.snapshot();
      remote.forEach(block -> all.append(block, Payload.of(block)));
    }

    private void write(BlockGenerator writer, AuthorId author, int count, long seed) {
      Random random = new Random(seed);
      for (int left = count; left > 0; left -= opsPerBlock) {
        shape.commit(writer, author, random, Math.min(left, opsPerBlock));
      }
    }

    private static EventGraph<Payload> graphOf(List<Block> blocks) {
      EventGraph<Payload> graph = new EventGraph<>();
      blocks.forEach(block -> graph.append(block, Payload.of(block)));
      return graph;
    }
  }

  /** A state that contains the local branch. Each invocation gets a new copy. */
  @State(Scope.Thread)
  public static class LocalState {
    private DocumentState state;

    /** Copies the state. */
    @Setup(Level.Invocation)
    public void copy(Branches branches) {
      CpuClock.pause();
      state = branches.merged.copy();
      CpuClock.resume();
    }
  }

  /**
   * A graph that contains the local branch and receives more blocks. Each invocation gets a new
   * graph.
   */
  @State(Scope.Thread)
  public static class LocalGraph {
    private EventGraph<Payload> graph;

    /** Builds the graph. */
    @Setup(Level.Invocation)
    public void build(Branches branches) {
      CpuClock.pause();
      graph = Branches.graphOf(branches.local);
      CpuClock.resume();
    }
  }

  /** Builds the state of all events from scratch. */
  @Benchmark
  public DocumentSnapshot replay(Branches branches) {
    return DocumentCrdt.MAP.replay(branches.all).snapshot();
  }

  /** Merges the remote branch in one step. */
  @Benchmark
  public DocumentSnapshot advance(Branches branches, LocalState local) {
    return DocumentCrdt.MAP.advance(local.state, branches.all, branches.from).snapshot();
  }

  /**
   * Merges the remote branch block by block, like live updates. Each block is decoded and followed
   * by a snapshot.
   */
  @Benchmark
  public void singly(Branches branches, LocalState local, LocalGraph live, Blackhole snapshots) {
    DocumentState state = local.state;
    for (Block block : branches.remote) {
      int from = live.graph.size();
      live.graph.append(block, Payload.of(block));
      state = DocumentCrdt.MAP.advance(state, live.graph, from);
      snapshots.consume(state.snapshot());
    }
  }
}
