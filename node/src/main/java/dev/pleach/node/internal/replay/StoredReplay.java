package dev.pleach.node.internal.replay;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.SerialScheduler;
import dev.pleach.adapter.inmem.SystemPorts;
import dev.pleach.adapter.rocksdb.RocksStoreOptions;
import dev.pleach.adapter.rocksdb.RocksStores;
import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentName;
import dev.pleach.node.internal.process.ProcessCpu;
import dev.pleach.node.internal.process.ScratchFolder;
import dev.pleach.port.KeyStore;
import dev.pleach.port.Store;
import dev.pleach.port.Ticker;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ReplicaOptions;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.ScopeMembership;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;

/** Replays a sequential trace into a durable store, as signed blocks with a given number of ops. */
final class StoredReplay {
  private static final ScopeMembership SCOPE =
      ScopeMembership.open(DatabaseId.of(new byte[32]).scopeSecret("replay"));
  private static final DocumentName DOCUMENT =
      new DocumentName(SCOPE.scopeId(), ContainerType.TEXT.number(), Digest.of(new byte[32]));

  /**
   * A ticker that never advances. Closing a replica packs blocks for half a second and leaves the
   * rest to the next start. With this ticker all blocks are packed, so the measured size is the
   * size of an idle store, however busy the machine is.
   */
  private static final Ticker FROZEN_TICKER = () -> 0;

  private StoredReplay() {}

  static ReplayRun.Outcome run(Trace trace, int opsPerBlock) {
    try (ScratchFolder folder = new ScratchFolder("pleach-replay-")) {
      KeyStore keys = InMemKeyStore.create(SystemPorts.entropy());
      long cpu = ProcessCpu.nanos();
      long blocks = write(folder.path(), keys, trace, opsPerBlock);
      long cpuMillis = (ProcessCpu.nanos() - cpu) / 1_000_000;
      long bytes = folder.bytes() - emptyBytes();
      long loading = System.nanoTime();
      Read read = withReplica(folder.path(), keys, StoredReplay::read);
      long loadMillis = (System.nanoTime() - loading) / 1_000_000;
      Cost cost = new Cost(bytes, loadMillis, read.micros());
      return new ReplayRun.Outcome(read.text(), blocks, cpuMillis, Optional.of(cost));
    }
  }

  /**
   * The cost of storing the history.
   *
   * @param bytes the size of all files, minus the size of an empty store
   * @param loadMillis the time to open the store, read the text and close the store
   * @param readMicros the time to read the text from the open store
   */
  record Cost(long bytes, long loadMillis, long readMicros) {}

  private record Read(String text, long micros) {}

  private static Read read(Replica replica) {
    long started = System.nanoTime();
    String text = text(replica);
    return new Read(text, (System.nanoTime() - started) / 1_000);
  }

  private static long emptyBytes() {
    try (ScratchFolder empty = new ScratchFolder("pleach-empty-")) {
      RocksStores.open(RocksStoreOptions.of(empty.path())).close();
      return empty.bytes();
    }
  }

  private static long write(Path folder, KeyStore keys, Trace trace, int opsPerBlock) {
    return withReplica(
        folder,
        keys,
        replica -> {
          replica.join(SCOPE).toCompletableFuture().join();
          return new PatchGroups(trace, opsPerBlock)
              .forEach(
                  patches ->
                      replica
                          .edit(DOCUMENT, (editor, _) -> apply(editor, patches))
                          .toCompletableFuture()
                          .join());
        });
  }

  private static void apply(DocumentEditor editor, List<Trace.Patch> patches) {
    PatchGroups.apply(editor, dev.pleach.crdt.Path.ROOT, patches);
  }

  private static String text(Replica replica) {
    return replica
        .read(DOCUMENT.documentId())
        .toCompletableFuture()
        .join()
        .flatMap(StoredReplay::rootText)
        .orElse("");
  }

  private static Optional<String> rootText(DocumentSnapshot snapshot) {
    return snapshot.text(dev.pleach.crdt.Path.ROOT);
  }

  private static <T> T withReplica(Path folder, KeyStore keys, Function<Replica, T> work) {
    ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
    try (Store store = RocksStores.open(RocksStoreOptions.of(folder));
        SerialScheduler scheduler = SerialScheduler.over(executor);
        Replica replica = Replica.open(ports(store, keys, scheduler), ReplicaOptions.defaults())) {
      return work.apply(replica);
    } finally {
      executor.shutdownNow();
    }
  }

  private static ReplicaPorts ports(Store store, KeyStore keys, SerialScheduler scheduler) {
    return new ReplicaPorts(
        store,
        keys,
        scheduler,
        FROZEN_TICKER,
        SystemPorts.wallClock(),
        SystemPorts.entropy(),
        List.of());
  }
}
