package dev.pleach.benchmark.jmh;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.benchmark.support.AsyncBatchRunner;
import dev.pleach.benchmark.support.BenchmarkReplica;
import dev.pleach.benchmark.support.CpuClock;
import dev.pleach.benchmark.support.ScratchDirectory;
import dev.pleach.benchmark.support.StoreKind;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.Path;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.Value;
import dev.pleach.port.KeyStore;
import dev.pleach.port.Store;
import dev.pleach.replica.EditResult;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures the first read of a long document after a start. The replica opens on a store that is
 * already open and warm, and merges the document from its blocks.
 */
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@Warmup(iterations = 5)
@Measurement(iterations = 10)
@Fork(1)
public class ColdOpenBenchmark {
  /** A store that contains one long document. */
  @State(Scope.Benchmark)
  public static class StoredDocument {
    private static final DocumentName NAME = BenchmarkReplica.document("long");
    private static final int EDITS_IN_FLIGHT = 1_000;

    /** The store that contains the blocks. */
    @Param({"memory", "rocksdb"})
    public StoreKind store;

    /** The number of blocks in the document. Each block changes one key. */
    @Param("10000")
    public int blocks;

    private final KeyStore keys = InMemKeyStore.create();
    private ScratchDirectory directory;
    private Store openStore;

    /** Writes the document, and then closes and reopens the store. */
    @Setup(Level.Trial)
    public void write() {
      directory = ScratchDirectory.create();
      openStore = store.open(directory);
      try (BenchmarkReplica benchmarkReplica = new BenchmarkReplica(openStore, keys)) {
        AsyncBatchRunner.run(EDITS_IN_FLIGHT, blocks, i -> edit(benchmarkReplica, i));
      }
      if (store == StoreKind.rocksdb) {
        openStore.close();
        openStore = store.open(directory);
      }
    }

    private static CompletionStage<EditResult> edit(BenchmarkReplica benchmarkReplica, int number) {
      Path key = Path.of("key " + number % 50);
      Value value = Value.of("value " + number);
      return benchmarkReplica.replica().edit(NAME, (editor, now) -> editor.set(key, value));
    }

    /** Reads the document with a new replica. */
    Optional<DocumentSnapshot> read() {
      try (BenchmarkReplica benchmarkReplica = new BenchmarkReplica(openStore, keys)) {
        Optional<DocumentSnapshot> read =
            BenchmarkReplica.await(benchmarkReplica.replica().read(NAME.documentId()));
        CpuClock.pause(); // The engine thread ends when the replica closes.
        return read;
      }
    }

    /** Starts measuring the processor time. */
    @Setup(Level.Iteration)
    public void startClock() {
      CpuClock.start();
    }

    /** Deletes the store. */
    @TearDown(Level.Trial)
    public void close() {
      openStore.close();
      directory.close();
    }
  }

  /** Opens a replica and reads the document. */
  @Benchmark
  public Optional<DocumentSnapshot> open(StoredDocument stored) {
    return stored.read();
  }
}
