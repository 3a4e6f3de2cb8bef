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

/** A node over memory that can be closed and opened again. For one thread. */
final class Node implements AutoCloseable {
  private volatile Runnable beforeScan = () -> {};
  private final CountedStore store = new CountedStore(InMemStore.create(), () -> beforeScan.run());
  private volatile Consumer<Batch> beforeCommit = batch -> {};
  private final KeyStore keys = InMemKeyStore.create(SystemPorts.entropy());
  private final InMemNetwork network;
  private Optional<WriteRule> rule;
  private int collectionsMax = 4_096;
  private Predicate<String> keeps = name -> true;
  private boolean keepsAttachments;
  private BooleanSupplier roomForAttachments = () -> true;
  private volatile Duration clockAhead = Duration.ZERO;
  private Pleach pleach;
  private Optional<Scheduler> lane = Optional.empty();

  Node(InMemNetwork network) {
    this(network, write -> true);
  }

  Node(InMemNetwork network, WriteRule rule) {
    this.network = network;
    this.rule = Optional.of(rule);
    this.pleach = open();
  }

  /** A node that nobody reaches. */
  static Node alone() {
    return new Node(InMemNetwork.on(Runnable::run));
  }

  private Pleach open() {
    PleachOptions.Builder options = PleachOptions.builder(new Watched(), keys);
    rule.ifPresent(options::rule);
    lane.ifPresent(options::scheduler);
    return Pleach.open(
        options
            .transport(network.transport(peerId()))
            .collectionsMax(collectionsMax)
            .keeps(keeps)
            .clocks(Ticker.system(), () -> SystemPorts.wallClock().millis() + clockAhead.toMillis())
            .keepsAttachments(keepsAttachments)
            .roomForAttachments(roomForAttachments)
            .build());
  }

  /** Shows each batch to somebody first, who may throw. */
  void beforeEachCommit(Consumer<Batch> watcher) {
    beforeCommit = watcher;
  }

  /** Runs a task before each scan of rows, on the thread that scans. */
  void beforeEachScan(Runnable task) {
    beforeScan = task;
  }

  private final class Watched implements ForwardingStore {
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

  /** Restarts as a program without a rule, which makes no view anew at its start. */
  Node restartWithoutRule() {
    rule = Optional.empty();
    return restart();
  }

  /** Restarts as a program with another rule. */
  Node restartWithRule(WriteRule other) {
    rule = Optional.of(other);
    return restart();
  }

  /** Restarts as a node that others rely on, on a given lane. */
  Node restartAsHostOn(Scheduler given) {
    lane = Optional.of(given);
    rule = Optional.empty();
    return restartKeepingAttachments();
  }

  /** Restarts with room for so many collections. */
  Node restartWithRoomFor(int collections) {
    collectionsMax = collections;
    return restart();
  }

  /** Restarts as a program that keeps some collections. */
  Node restartKeeping(Predicate<String> byName) {
    keeps = byName;
    return restart();
  }

  /** Restarts with a clock that is wrong. */
  Node restartWithClockAheadBy(Duration time) {
    clockAhead = time;
    return restart();
  }

  /** Sets a clock that is wrong, or that has gone on. */
  void setClockAheadBy(Duration time) {
    clockAhead = time;
  }

  /** Restarts as a device that is to have everything. */
  Node restartKeepingAttachments() {
    return restartKeepingAttachmentsWhile(() -> true);
  }

  /** Restarts as a device that is to have everything for which there is room. */
  Node restartKeepingAttachmentsWhile(BooleanSupplier hasRoom) {
    keepsAttachments = true;
    roomForAttachments = hasRoom;
    return restart();
  }

  Pleach pleach() {
    return pleach;
  }

  Store store() {
    return store;
  }

  /** Returns how often rows of the store were looked through. */
  int scans() {
    return store.scans().get();
  }

  PeerId peerId() {
    return new PeerId(keys.peerKey().publicKey());
  }

  Node restart() {
    pleach.close();
    pleach = open();
    return this;
  }

  Database join(Database database) {
    return pleach.joinDatabase(database.id());
  }

  Database database(DatabaseId id) {
    return pleach.database(id);
  }

  /** Keeps a peer up to date from now on. */
  void follow(Node other) {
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

  /** Returns how often blocks were asked for. */
  int blockReads() {
    return store.blockReads().get();
  }
}
