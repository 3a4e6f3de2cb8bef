package dev.pleach.benchmark.jmh;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.benchmark.support.AsyncBatchRunner;
import dev.pleach.benchmark.support.BenchmarkReplica;
import dev.pleach.benchmark.support.CpuClock;
import dev.pleach.crdt.Path;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Frontier;
import dev.pleach.port.KeyStore;
import dev.pleach.port.Store;
import dev.pleach.replica.EditResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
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
 * Measures the sync of an empty replica with a replica that contains a log. Both are complete
 * in-memory engines. The time runs from the dial until every entry is stored and merged. The
 * reported processor time includes both peers.
 */
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@Warmup(iterations = 600)
@Measurement(iterations = 100)
@Fork(1)
public class SyncBenchmark {
  /** One peer with a log, and a new empty peer for each iteration. */
  @State(Scope.Benchmark)
  public static class Peers {
    private static final DocumentName LOG = BenchmarkReplica.document("log");

    /** The number of log entries. Each entry is one block. */
    @Param("1000")
    public int entries;

    private final ExecutorService networkExecutor = Executors.newSingleThreadExecutor();
    private final InMemNetwork network = InMemNetwork.on(networkExecutor);
    private final Store store = InMemStore.create();
    private BenchmarkReplica full;
    private Frontier heads;
    private BenchmarkReplica fresh;
    private CompletableFuture<Void> complete;

    /** Writes the log. */
    @Setup(Level.Trial)
    public void write() {
      full = peer(store);
      AsyncBatchRunner.run(entries, entries, this::append);
      heads = BenchmarkReplica.await(full.replica().heads(LOG.documentId()));
    }

    private CompletionStage<EditResult> append(int number) {
      Value entry = Value.of("entry " + number);
      return full.replica().edit(LOG, (editor, now) -> editor.push(Path.of("log"), List.of(entry)));
    }

    private BenchmarkReplica peer(Store peerStore) {
      KeyStore keys = InMemKeyStore.create();
      return new BenchmarkReplica(peerStore, keys, network.transport(keys.peerKey()));
    }

    /** Creates an empty peer and subscribes to its changes. */
    @Setup(Level.Iteration)
    public void open() {
      fresh = peer(InMemStore.create());
      complete = new CompletableFuture<>();
      BenchmarkReplica.await(
          fresh
              .replica()
              .subscribe(
                  LOG.scope(),
                  (document, state) -> {},
                  change -> {
                    if (change.heads().equals(heads)) {
                      complete.complete(null);
                    }
                  }));
      CpuClock.start();
    }

    /** Closes the new peer. */
    @TearDown(Level.Iteration)
    public void close() {
      CpuClock.pause();
      fresh.close();
    }

    /** Closes the peer with the log and the network. */
    @TearDown(Level.Trial)
    public void closeAll() {
      full.close();
      networkExecutor.shutdown();
    }
  }

  /** Runs a complete sync: dial, handshake, comparison, fetch, verification, storing and merge. */
  @Benchmark
  public void sync(Peers peers) {
    BenchmarkReplica.await(
        peers.fresh.replica().connect(peers.full.replica().listenAddresses().get(0)));
    peers.complete.join();
  }
}
