package dev.pleach.docdb;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.adapter.inmem.SystemPorts;
import dev.pleach.dag.DatabaseId;
import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.ForwardingStore;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.port.Store;
import dev.pleach.port.Ticker;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** A test node with an in-memory store that can be closed and restarted. Not thread-safe. */
public final class Node implements AutoCloseable {
  private volatile Runnable beforeScan = () -> {};
  private volatile Runnable beforeRead = () -> {};
  private final CountingStore store =
      new CountingStore(InMemStore.create(), () -> beforeScan.run(), () -> beforeRead.run());
  private volatile Consumer<Batch> beforeCommit = batch -> {};
  private final KeyStore keys = InMemKeyStore.create(SystemPorts.entropy());
  private final InMemNetwork network;
  private Optional<WriteRule> rule;
  private int collectionsMax = 4_096;
  private Predicate<String> syncedCollections = name -> true;
  private boolean storesAllAttachments;
  private BooleanSupplier hasSpaceForAttachments = () -> true;
  private volatile Duration clockAhead = Duration.ZERO;
  private Pleach pleach;
  private Optional<Scheduler> scheduler = Optional.empty();

  public Node(InMemNetwork network) {
    this(network, write -> true);
  }

  public Node(InMemNetwork network, WriteRule rule) {
    this.network = network;
    this.rule = Optional.of(rule);
    this.pleach = open();
  }

  /** Creates a node that no peer can reach. */
  public static Node isolated() {
    return new Node(InMemNetwork.on(Runnable::run));
  }

  private Pleach open() {
    PleachOptions.Builder options = PleachOptions.builder(new InterceptingStore(), keys);
    rule.ifPresent(options::rule);
    scheduler.ifPresent(options::scheduler);
    return Pleach.open(
        options
            .transport(network.transport(peerId()))
            .collectionsMax(collectionsMax)
            .keeps(syncedCollections)
            .clocks(Ticker.system(), () -> SystemPorts.wallClock().millis() + clockAhead.toMillis())
            .keepsAttachments(storesAllAttachments)
            .roomForAttachments(hasSpaceForAttachments)
            .build());
  }

  /**
   * Sets a callback that receives each batch before the store commits the batch. The callback may
   * throw to fail the commit.
   */
  public void beforeEachCommit(Consumer<Batch> callback) {
    beforeCommit = callback;
  }

  /** Sets a task that runs before each row scan, on the scanning thread. */
  public void beforeEachScan(Runnable task) {
    beforeScan = task;
  }

  /** Sets a task that runs before each scan and each lookup of a row, on the reading thread. */
  public void beforeEachRead(Runnable task) {
    beforeRead = task;
  }

  private final class InterceptingStore implements ForwardingStore {
    @Override
    public Store inner() {
      return store;
    }

    @Override
    public CommitResult commit(Batch batch) {
      beforeCommit.accept(batch);
      return store.commit(batch);
    }
  }

  /** Restarts the node without a write rule, so that no view is rebuilt at startup. */
  public Node restartWithoutRule() {
    rule = Optional.empty();
    return restart();
  }

  /** Restarts the node with another write rule. */
  public Node restartWithRule(WriteRule other) {
    rule = Optional.of(other);
    return restart();
  }

  /**
   * Restarts the node as a host for other peers, on the given scheduler. The host has no write rule
   * and stores all attachments.
   */
  public Node restartAsHostOn(Scheduler hostScheduler) {
    scheduler = Optional.of(hostScheduler);
    rule = Optional.empty();
    return restartStoringAttachments();
  }

  /** Restarts the node with the given maximum number of collections. */
  public Node restartWithCollectionLimit(int collections) {
    collectionsMax = collections;
    return restart();
  }

  /**
   * Restarts the node so that only the collections whose names match the predicate are synced
   * automatically.
   */
  public Node restartSyncingOnly(Predicate<String> byName) {
    syncedCollections = byName;
    return restart();
  }

  /**
   * Restarts the node with a wall clock that is ahead by the given duration, or behind if the
   * duration is negative.
   */
  public Node restartWithClockAheadBy(Duration offset) {
    clockAhead = offset;
    return restart();
  }

  /** Sets the offset of the wall clock, to simulate a wrong clock or elapsed time. */
  public void setClockAheadBy(Duration offset) {
    clockAhead = offset;
  }

  /** Restarts the node so that it downloads and stores all attachments. */
  public Node restartStoringAttachments() {
    return restartStoringAttachmentsWhile(() -> true);
  }

  /**
   * Restarts the node so that it downloads and stores all attachments while the supplier reports
   * free disk space.
   */
  public Node restartStoringAttachmentsWhile(BooleanSupplier hasSpace) {
    storesAllAttachments = true;
    hasSpaceForAttachments = hasSpace;
    return restart();
  }

  public Pleach pleach() {
    return pleach;
  }

  public Store store() {
    return store;
  }

  /** Returns the number of row scans in the store. */
  public int scanCount() {
    return store.scans().get();
  }

  public PeerId peerId() {
    return new PeerId(keys.peerKey().publicKey());
  }

  public Node restart() {
    pleach.close();
    pleach = open();
    return this;
  }

  public Database join(Database database) {
    return pleach.joinDatabase(database.id());
  }

  public Database database(DatabaseId id) {
    return pleach.database(id);
  }

  /** Adds a replicator that keeps the other node up to date from now on. */
  public void replicateWith(Node other) {
    pleach
        .replica()
        .addReplicator(other.pleach.replica().listenAddresses().get(0))
        .toCompletableFuture()
        .join();
  }

  @Override
  public void close() {
    pleach.close();
    store.close();
  }

  /** Returns the number of block reads from the store. */
  public int blockReadCount() {
    return store.blockReads().get();
  }
}
