package dev.pleach.replica.internal.remote;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.port.PeerId;
import dev.pleach.port.RemoteStorage;
import dev.pleach.port.Scheduler;
import dev.pleach.port.StorageException;
import dev.pleach.port.StoreException;
import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.ChunkSet;
import dev.pleach.replica.Problem;
import dev.pleach.replica.ReplicaClosedException;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.StorageFinding;
import dev.pleach.replica.StorageStatus;
import dev.pleach.replica.internal.commit.LocalAuthor;
import dev.pleach.replica.internal.erasure.ErasureApplier;
import dev.pleach.replica.internal.intake.BlockReceiver;
import dev.pleach.replica.internal.peers.PeerLinks;
import dev.pleach.replica.internal.scope.Scopes;
import dev.pleach.replica.internal.store.ChangeEvent;
import dev.pleach.replica.internal.store.Erased;
import dev.pleach.replica.internal.store.LocalStore;
import dev.pleach.replica.internal.store.ReplicaEvents;
import dev.pleach.replica.internal.turns.EngineExecutor;
import dev.pleach.replica.internal.turns.Workers;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a replica in sync with one remote storage. Local writes are uploaded after some seconds.
 * The writes of other devices are read at the start, when the storage reports a change, and by
 * polling, at increasing intervals while nothing changes. Blocks from peers are uploaded only after
 * one minute, because most peers write to the storage themselves.
 */
public final class StorageWorker implements ReplicaEvents.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(StorageWorker.class);
  private static final Duration OWN_AFTER = Duration.ofSeconds(5);
  private static final Duration ALL_AFTER = Duration.ofSeconds(60);

  /**
   * The delays that combine several events: collections are joined one by one, and sync tools
   * deliver files one by one.
   */
  private static final Duration JOINED_AFTER = Duration.ofMillis(100);

  private static final Duration CHANGED_AFTER = Duration.ofMillis(500);

  private static final Duration LOOK_AFTER_MIN = Duration.ofSeconds(15);
  private static final Duration LOOK_AFTER_MAX = Duration.ofMinutes(5);

  /**
   * The maximum poll interval after a failure. For example, a USB drive may be removed and plugged
   * in again.
   */
  private static final Duration LOOK_AFTER_TROUBLE = Duration.ofSeconds(30);

  private final RemoteStorage storage;
  private final boolean isPublic;
  private final ReplicaPorts ports;
  private final LocalStore local;
  private final Scopes scopes;
  private final LocalAuthor author;
  private final ReplicaEvents events;
  private final ErasureApplier erasures;
  private final BlockReceiver intake;
  private final PeerLinks links;

  /** Called on the engine thread when another device has read this device's log of a scope. */
  private final Consumer<ScopeId> onLogRead;

  private final LaneCalls lane;
  private final Scheduler thread;
  private final Fetches fetches;
  private final StoredChunks chunks;

  private record Place(ScopeLog log, ScopeReader reader, Sweep sweep) {
    void beginAnew() {
      reader.forget();
      log.beginAnew();
    }

    long read(SortedMap<String, String> names) {
      long blocks = reader.read(names, log.name());
      if (reader.isOwnBroken()) {
        log.doubt();
      }
      return blocks;
    }
  }

  private final Map<ScopeId, Place> places = new HashMap<>();

  /** The erased scopes whose logs have been deleted since the start. */
  private final Set<ScopeId> wiped = new HashSet<>();

  /** The locally modified documents whose upload has not started yet. */
  private final Map<ScopeId, Set<DocumentId>> written = new HashMap<>();

  /**
   * The number of local commits since the start. {@link #commitsThere} counts those that are in the
   * storage.
   */
  private final AtomicLong commits = new AtomicLong();

  private volatile long commitsThere;
  private long commitsTaken;

  private Optional<Scheduler.Cancellation> ownDue = Optional.empty();
  private Optional<Scheduler.Cancellation> allDue = Optional.empty();
  private Optional<AutoCloseable> watch = Optional.empty();
  private long allAt;
  private Duration lookAfter = LOOK_AFTER_MIN;
  private boolean hasFound;
  private volatile boolean isEnding;
  private volatile boolean isClosed;
  private volatile StorageStatus status;

  /**
   * Creates a worker, which does nothing until {@link #start} is called.
   *
   * @param isPublic true if everyone who can access the storage may read the written data
   */
  public StorageWorker(
      RemoteStorage storage,
      boolean isPublic,
      ReplicaPorts ports,
      EngineExecutor lane,
      LocalStore local,
      Scopes scopes,
      LocalAuthor author,
      ReplicaEvents events,
      ErasureApplier erasures,
      BlockReceiver intake,
      PeerLinks links,
      Consumer<ScopeId> onLogRead) {
    this.storage = storage;
    this.isPublic = isPublic;
    this.ports = ports;
    this.local = local;
    this.scopes = scopes;
    this.author = author;
    this.events = events;
    this.erasures = erasures;
    this.intake = intake;
    this.links = links;
    this.onLogRead = onLogRead;
    this.lane = new LaneCalls(lane, ports.store(), local.rows());
    this.thread = Workers.newWorker(ports.scheduler());
    this.fetches = new Fetches(storage.contents(), ports.scheduler());
    this.chunks = new StoredChunks(ports.store(), storage.contents(), storage.address(), this.lane);
    this.status =
        new StorageStatus(
            storage.address(), Optional.empty(), false, 0, 0, 0, List.of(), Optional.empty());
  }

  /** Starts the worker. Must be called on the engine thread. */
  public void start() {
    events.listen(this);
    thread.run(this::syncAll);
  }

  public StorageStatus status() {
    StorageStatus now = status;
    return new StorageStatus(
        now.address(),
        now.lastSync(),
        now.isBusy(),
        now.blocksIn(),
        now.blocksOut(),
        commits.get() - commitsThere,
        now.findings(),
        now.trouble());
  }

  /** Returns the object that the storage has under this hash, or empty. */
  public CompletableFuture<Optional<byte[]>> fetch(Digest name) {
    return fetches
        .begin(name)
        .thenApply(
            found -> {
              chunks.looked(name, found.isPresent());
              return found;
            });
  }

  /**
   * Deletes the chunks of a set from the storage, after all pending work. See {@link
   * StoredChunks#drop}.
   */
  public CompletableFuture<Void> drop(ChunkSet set, Map<Digest, byte[]> known) {
    return CompletableFuture.supplyAsync(
            () -> {
              chunks.drop(set.top(), known);
              return true;
            },
            thread::run)
        .thenAccept(done -> {});
  }

  /** Reads and writes everything now. The result fails if the storage cannot be used. */
  public CompletableFuture<StorageStatus> sync() {
    CompletableFuture<StorageStatus> result = new CompletableFuture<>();
    thread.run(
        () -> {
          try {
            syncAll();
            StorageStatus now = status();
            now.trouble()
                .ifPresentOrElse(
                    trouble -> result.completeExceptionally(new StorageException(trouble)),
                    () -> result.complete(now));
          } catch (RuntimeException | Error e) {
            result.completeExceptionally(e);
            throw e;
          }
        });
    return result;
  }

  /** Runs a final sync, and then stops the worker. */
  public CompletableFuture<StorageStatus> finish() {
    isEnding = true;
    return sync()
        .whenComplete(
            (last, failure) -> {
              isClosed = true;
              thread.run(this::end);
            });
  }

  /**
   * Starts to watch the storage for changes, unless it is already watched. A drive that was missing
   * earlier may be available now.
   */
  private void watch() {
    if (watch.isEmpty()) {
      watch = storage.names().watch(() -> thread.run(() -> allWithin(CHANGED_AFTER)));
    }
  }

  private void end() {
    watch.ifPresent(StorageWorker::close);
    ownDue.ifPresent(Scheduler.Cancellation::cancel);
    allDue.ifPresent(Scheduler.Cancellation::cancel);
    try {
      lane.run(() -> events.ignore(this));
    } catch (ReplicaClosedException e) {
      LOG.debug("the replica is closed and sends no more events");
    }
  }

  @Override
  public void joined(ScopeId scope) {
    thread.run(() -> allWithin(JOINED_AFTER));
  }

  @Override
  public void changed(ChangeEvent change) {
    if (change.cause() == ChangeCause.COMMITTED) {
      committed(change.scope(), change.document(), change.from());
    } else if (change.isRemoval()) {
      thread.run(() -> allWithin(OWN_AFTER));
    }
  }

  /** True while the committed blocks come from this storage. Used only on the engine thread. */
  private boolean isTaking;

  /** Schedules an upload after a commit. Called on the engine thread. */
  private void committed(ScopeId scope, DocumentId document, Optional<PeerId> from) {
    if (isClosed) {
      return;
    }
    if (from.isEmpty()) {
      commits.incrementAndGet();
      boolean isFirst = written.isEmpty();
      written.computeIfAbsent(scope, any -> new HashSet<>()).add(document);
      if (isFirst) {
        thread.run(() -> ownDue = Optional.of(thread.runAfter(OWN_AFTER, this::writeOwn)));
      }
    } else if (!isTaking) {
      thread.run(() -> allWithin(ALL_AFTER));
    }
  }

  /** Schedules a full sync after the delay, unless one is already scheduled earlier. */
  private void allWithin(Duration delay) {
    if (isClosed) {
      return;
    }
    long at = ports.ticker().nanos() + delay.toNanos();
    if (allDue.isEmpty() || at - allAt < 0) {
      allDue.ifPresent(Scheduler.Cancellation::cancel);
      allAt = at;
      allDue = Optional.of(thread.runAfter(delay, this::syncAll));
    }
  }

  private void syncAll() {
    run(true);
  }

  private void writeOwn() {
    run(false);
  }

  /** Runs one sync. A failure is reported in the status, and the sync is retried. */
  private void run(boolean isAllAsked) {
    if (isClosed) {
      return;
    }
    boolean isAll = isAllAsked || status.trouble().isPresent();
    say(true, status.lastSync(), status.trouble());
    try {
      if (isAll && !isEnding) {
        watch();
      }
      Map<ScopeId, Set<DocumentId>> own = lane.call(this::takeWritten);
      hasFound = false;
      for (ScopeMembership membership : lane.call(this::memberships)) {
        sync(membership, isAll, own.getOrDefault(membership.scopeId(), Set.of()));
      }
      hasFound |= chunks.write() > 0;
      if (isAll) {
        mend();
        forgetLost();
      }
      commitsThere = commitsTaken;
      Optional<Instant> now = Optional.of(Instant.ofEpochMilli(ports.wallClock().millis()));
      say(false, isAll ? now : status.lastSync(), Optional.empty());
    } catch (ReplicaClosedException e) {
      isClosed = true;
      say(false, status.lastSync(), Optional.empty());
      return;
    } catch (StorageException | StoreException e) { // the storage or the store is unavailable
      trouble(String.valueOf(e.getMessage()), e);
    } catch (RuntimeException e) {
      LOG.error("{}: cannot be synced with this device", storage.address(), e);
      trouble(storage.address() + ": " + e, e);
    }
    lookLater(isAll);
  }

  private void trouble(String message, RuntimeException cause) {
    Problem.Kind kind =
        cause instanceof StoreException ? Problem.Kind.STORE_FAILED : Problem.Kind.STORAGE_FAILED;
    Problem problem = Problem.of(kind, message).withCause(cause);
    ports.scheduler().run(() -> events.report(problem));
    if (isEnding) {
      LOG.warn("{}; the latest writes stay on this device until it starts again", message);
    } else if (!status.trouble().equals(Optional.of(message))) {
      LOG.warn("{}; trying again", message);
    }
    say(false, status.lastSync(), Optional.of(message));
  }

  /**
   * Schedules the next poll. The interval is short after activity, because a response may follow
   * soon, and grows while nothing changes.
   */
  private void lookLater(boolean isAll) {
    if (isAll) {
      allDue.ifPresent(Scheduler.Cancellation::cancel);
      allDue = Optional.empty();
    }
    lookAfter = isAll && !hasFound ? lookAfter.multipliedBy(2) : LOOK_AFTER_MIN;
    Duration longest = status.trouble().isPresent() ? LOOK_AFTER_TROUBLE : LOOK_AFTER_MAX;
    if (lookAfter.compareTo(longest) > 0) {
      lookAfter = longest;
    }
    allWithin(lookAfter); // also with change notifications, which may miss changes
  }

  private static void close(AutoCloseable watch) {
    try {
      watch.close();
    } catch (Exception e) {
      LOG.debug("cannot stop watching a remote storage", e);
    }
  }

  private Map<ScopeId, Set<DocumentId>> takeWritten() {
    Map<ScopeId, Set<DocumentId>> taken = Map.copyOf(written);
    written.clear();
    commitsTaken = commits.get();
    return taken;
  }

  /**
   * Returns the joined scopes in sync order. Member logs come first, because they determine who may
   * write, followed by the scopes that have erasures.
   */
  private List<ScopeMembership> memberships() {
    List<ScopeMembership> all = new ArrayList<>(scopes.all().values());
    Set<ScopeMembership> withList =
        all.stream().filter(this::hasErasures).collect(Collectors.toSet());
    all.sort(
        Comparator.comparingInt(one -> one.isMemberLog() ? 0 : withList.contains(one) ? 1 : 2));
    return all;
  }

  private boolean hasErasures(ScopeMembership scope) {
    return erasures.hasList(scope.scopeId());
  }

  private void sync(ScopeMembership membership, boolean isAll, Set<DocumentId> own) {
    Place place = places.computeIfAbsent(membership.scopeId(), any -> place(membership));
    long in = 0;
    long out = 0;
    if (isAll || !place.log().isFound() || place.sweep().isDue()) {
      SortedMap<String, String> names = storage.names().list(membership.secret().storageFolder());
      if (place.log().find(names) == ScopeLog.Found.CHANGED) {
        place.reader().forget();
        place.sweep().forget();
        chunks.forget();
      }
      place.sweep().begin(names, place::beginAnew);
      in = read(place, names);
      lane.await(erasures::whenIdle); // so that erased data is not written again
      boolean areOthers = names.keySet().stream().anyMatch(one -> !one.equals(place.log().name()));
      if (areOthers && place.reader().findings().isEmpty()) {
        lane.run(() -> links.readFromStorage(membership.scopeId()));
      }
      Set<Digest> lacking = new HashSet<>(place.reader().lacking());
      lacking.addAll(chunks.lacking());
      out = place.log().writeAll(place.reader().logs(), lacking);
      place.reader().forget(place.sweep().end(place.reader().logs()));
      if (membership.isMemberLog()) {
        tellMembers(place, membership.scopeId(), in > 0 && out == 0);
      }
    } else if (!own.isEmpty()) {
      out = place.log().write(place.reader().logs(), lane.call(this::authors), own);
    }
    hasFound |= in > 0 || out > 0;
  }

  /**
   * Ingests the new entries. If stored data has been lost, determines again which blocks the
   * storage has.
   */
  private long read(Place place, SortedMap<String, String> names) {
    ScopeReader reader = place.reader();
    reader.relies(!place.sweep().isDeleting() && !place.log().isAnew());
    long in = place.read(names);
    Set<Digest> asked = reader.takeAsked();
    chunks.asked(asked);
    if (reader.isMistaken(names.keySet(), asked)) {
      LOG.warn("{}: some stored data is missing; reading everything again", storage.address());
      place.log().rewind();
      reader.recount(place.log().name());
      chunks.forget();
      in += place.read(names);
    }
    return in;
  }

  /** Writes lost data again, once all logs have been read. */
  private void mend() {
    for (ScopeMembership membership : lane.call(this::memberships)) {
      Place place = places.get(membership.scopeId());
      if (place != null && !isEnding && !place.log().isSound()) {
        place.reader().forget();
        chunks.forget();
        sync(membership, true, Set.of());
      }
    }
  }

  /** Deletes the logs of erased scopes, and the local sync state of discarded scopes. */
  private void forgetLost() {
    Erased erased = local.erased();
    for (Map.Entry<ScopeId, ScopeSecret> scope : erased.wholeScopes().entrySet()) {
      if (!wiped.contains(scope.getKey())) {
        new Sweep(folder(scope.getKey(), scope.getValue()), erased, fetches).wipe();
        wiped.add(scope.getKey());
      }
    }
    Set<ScopeId> left = new HashSet<>(places.keySet());
    lane.call(this::memberships).forEach(joined -> left.remove(joined.scopeId()));
    for (ScopeId scope : left) {
      Objects.requireNonNull(places.remove(scope)).sweep().forgetIfDiscarded();
    }
  }

  /**
   * Acknowledges new member log entries, and checks whether this device's entries were
   * acknowledged. A joining device must know that a member has received its join.
   */
  private void tellMembers(Place place, ScopeId scope, boolean isNews) {
    if (isNews) {
      place.log().acknowledge(place.reader().logs());
    }
    if (place.log().isSaid(place.reader().readByOthers(place.log().log()))) {
      lane.run(() -> onLogRead.accept(scope));
    }
  }

  private Set<AuthorId> authors() {
    Set<AuthorId> all = new HashSet<>(author.formerAuthors());
    all.add(author.id());
    return all;
  }

  private ScopeFolder folder(ScopeId scope, ScopeSecret secret) {
    return new ScopeFolder(
        scope,
        secret.storageFolder(),
        storage,
        new StorageMemory(ports.store(), storage.address(), scope),
        new Seal(secret, ports.entropy(), isPublic),
        lane);
  }

  private Place place(ScopeMembership membership) {
    ScopeId scope = membership.scopeId();
    Erased erased = local.erased();
    ScopeFolder folder = folder(scope, membership.secret());
    ScopeLog log =
        new ScopeLog(
            folder,
            ports.keys().peerKey(),
            ports.entropy(),
            ports.wallClock(),
            blocks -> count(0, blocks));
    StorageIntake intake =
        new StorageIntake(scope, this.intake, local.rows(), erased, on -> isTaking = on);
    PeerId self = new PeerId(ports.keys().peerKey().publicKey());
    return new Place(
        log,
        new ScopeReader(folder, self, intake, fetches, blocks -> count(blocks, 0)),
        new Sweep(folder, erased, fetches));
  }

  private void count(long in, long out) {
    status =
        new StorageStatus(
            status.address(),
            status.lastSync(),
            status.isBusy(),
            status.blocksIn() + in,
            status.blocksOut() + out,
            0,
            status.findings(),
            status.trouble());
  }

  private void say(boolean isBusy, Optional<Instant> lastSync, Optional<String> trouble) {
    List<StorageFinding> findings =
        places.values().stream().flatMap(place -> place.reader().findings().stream()).toList();
    status =
        new StorageStatus(
            status.address(),
            lastSync,
            isBusy,
            status.blocksIn(),
            status.blocksOut(),
            0,
            findings,
            trouble);
  }
}
