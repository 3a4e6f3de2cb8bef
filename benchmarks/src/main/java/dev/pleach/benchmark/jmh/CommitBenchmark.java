package dev.pleach.benchmark.jmh;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.benchmark.support.AsyncBatchRunner;
import dev.pleach.benchmark.support.BenchmarkReplica;
import dev.pleach.benchmark.support.CpuClock;
import dev.pleach.benchmark.support.ScratchDirectory;
import dev.pleach.benchmark.support.StoreKind;
import dev.pleach.crdt.Path;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.Value;
import dev.pleach.port.Store;
import dev.pleach.replica.EditResult;
import dev.pleach.replica.Replica;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Threads;

/**
 * Measures a commit from the edit to the acknowledgement. One key of a small task (eight keys) is
 * changed, and the block is signed, stored and merged.
 */
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class CommitBenchmark extends SteadyBenchmark {
  private static final int CALLERS = 64;
  private static final int DOCUMENTS = 64;

  /** A typical task of a to-do list. */
  private static final Value TASK =
      Value.of(
          Map.of(
              "title", Value.of("Trim the hedge along the lane"),
              "note", Value.of("ask for the long ladder"),
              "state", Value.of("open"),
              "assignee", Value.of("carol"),
              "priority", Value.of(2),
              "due", Value.of("2026-11-30"),
              "done", Value.of(false),
              "estimate", Value.of(90)));

  /** A replica that contains a few tasks. */
  @State(Scope.Benchmark)
  public static class Tasks {
    /** The store that receives the blocks. */
    @Param({"memory", "rocksdb"})
    public StoreKind store;

    private final AtomicInteger number = new AtomicInteger();
    private ScratchDirectory directory;
    private Store openStore;
    private BenchmarkReplica benchmarkReplica;

    /** Opens the replica and writes the tasks. */
    @Setup(Level.Trial)
    public void open() {
      directory = ScratchDirectory.create();
      openStore = store.open(directory);
      benchmarkReplica = new BenchmarkReplica(openStore, InMemKeyStore.create());
      for (int i = 0; i < DOCUMENTS; i++) {
        BenchmarkReplica.await(
            benchmarkReplica.replica().edit(name(i), (editor, _) -> editor.set(Path.ROOT, TASK)));
      }
    }

    private static DocumentName name(int number) {
      return BenchmarkReplica.document("task " + number % DOCUMENTS);
    }

    public CompletionStage<EditResult> edit() {
      int next = number.incrementAndGet();
      Replica replica = benchmarkReplica.replica();
      return replica.edit(
          name(next),
          (editor, _) -> editor.set(Path.of("note"), Value.of("call back, try " + next)));
    }

    /** Closes the replica and deletes the store. */
    @TearDown(Level.Trial)
    public void close() {
      CpuClock.pause(); // JMH attributes this teardown to the last iteration.
      benchmarkReplica.close();
      openStore.close();
      directory.close();
    }
  }

  /** Commits from one caller that waits for each commit. */
  @Benchmark
  public EditResult oneCaller(Tasks tasks) {
    return BenchmarkReplica.await(tasks.edit());
  }

  /**
   * Commits from 64 threads that each wait for their own commits. The score is the time for one
   * thread.
   */
  @Benchmark
  @Threads(CALLERS)
  public EditResult callers64(Tasks tasks) {
    return BenchmarkReplica.await(tasks.edit());
  }

  /** Submits 64 commits from one thread before waiting for any of them. */
  @Benchmark
  @OperationsPerInvocation(CALLERS)
  public void inFlight64(Tasks tasks) {
    AsyncBatchRunner.run(CALLERS, CALLERS, _ -> tasks.edit());
  }
}
