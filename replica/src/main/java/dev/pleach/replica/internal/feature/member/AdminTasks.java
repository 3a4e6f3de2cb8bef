package dev.pleach.replica.internal.feature.member;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.internal.Backports;
import dev.pleach.dag.member.internal.AwaitedParts;
import dev.pleach.dag.member.internal.Extension;
import dev.pleach.dag.member.internal.OpenDecision;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.kernel.access.LocalMemberLog;
import dev.pleach.replica.internal.kernel.commit.LocalCommitQueue;
import dev.pleach.replica.internal.kernel.event.CommitEvent;
import dev.pleach.replica.internal.kernel.event.CommitListener;
import dev.pleach.replica.internal.kernel.event.MemberLogListener;
import dev.pleach.replica.internal.kernel.event.PeerListener;
import dev.pleach.replica.internal.kernel.event.SyncProgressListener;
import dev.pleach.replica.internal.kernel.event.SyncStateListener;
import dev.pleach.replica.internal.kernel.peers.PeerLinks;
import dev.pleach.replica.internal.kernel.scheduling.JobRunner;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;

/**
 * Does what a member log needs from an admin device without a call: decides undecided collections,
 * accepts the late parts of kept transactions, and records the expiry of invites. Other devices
 * only propose listings for undecided collections. Must be used only on the engine thread.
 */
public final class AdminTasks
    implements CommitListener,
        MemberLogListener,
        PeerListener,
        SyncProgressListener,
        SyncStateListener {
  private static final Duration DELAY = Duration.ofSeconds(1);

  /** Timers stop while a device sleeps, so the clock is read again after this time. */
  private static final Duration EXPIRY_CHECK_MAX = Duration.ofHours(1);

  private static final int INVITES_MAX = 4_096;

  private final ReplicaPorts ports;
  private final Scopes scopes;
  private final PeerLinks links;
  private final LocalCommitQueue commits;
  private final RevocationWriter writer;
  private final JobRunner.Handle job;
  private final Set<DatabaseId> due = new LinkedHashSet<>();

  /** The databases in which this device could decide a collection. */
  private final Map<DatabaseId, UndecidedCollections> undecided = new LinkedHashMap<>();

  /** The databases in which listings await parts of transactions. */
  private final Map<DatabaseId, TransactionCompleter> completers = new HashMap<>();

  private final Map<DatabaseId, Scheduler.Cancellation> timers = new HashMap<>();

  public AdminTasks(
      ReplicaPorts ports,
      JobRunner jobs,
      Scopes scopes,
      PeerLinks links,
      LocalCommitQueue commits,
      RevocationWriter writer) {
    this.ports = ports;
    this.scopes = scopes;
    this.links = links;
    this.commits = commits;
    this.writer = writer;
    this.job = jobs.register(JobRunner.Policy.RETRYING, this::step);
  }

  @Override
  public void memberLogChanged(DatabaseId database) {
    LocalMemberLog log = scopes.logs().log(database);
    Optional.ofNullable(undecided.get(database)).ifPresent(UndecidedCollections::onLogChanged);
    if (UndecidedCollections.isAdmin(log)
        || (log.role().isPresent() && !OpenDecision.find(log.state(), log.self()).isEmpty())) {
      checkSoon(database);
    }
  }

  @Override
  public void scopeDownloaded(ScopeId scope) {
    writer.onDownloaded(scope);
    databaseOf(scope).map(undecided::get).ifPresent(waiting -> waiting.onDownloaded(scope));
    scopeInSync(scope);
  }

  @Override
  public void completenessChanged(ScopeId scope) {
    databaseOf(scope).ifPresent(this::memberLogChanged);
  }

  @Override
  public void scopeInSync(ScopeId scope) {
    databaseOf(scope)
        .filter(
            one ->
                undecided.containsKey(one)
                    || completerOf(one).filter(TransactionCompleter::isDue).isPresent())
        .ifPresent(this::checkSoon);
  }

  @Override
  public void changed(CommitEvent change) {
    if (!completers.isEmpty()) {
      databaseOf(change.scope())
          .filter(
              one ->
                  completerOf(one)
                      .filter(found -> found.onChanged(change, scopes.logs().log(one)))
                      .isPresent())
          .ifPresent(this::checkSoon);
    }
  }

  private Optional<TransactionCompleter> completerOf(DatabaseId database) {
    return Optional.ofNullable(completers.get(database));
  }

  @Override
  public void syncStateChanged() {
    undecided.forEach(
        (database, waiting) -> {
          if (waiting.isStalled()) {
            checkSoon(database);
          }
        });
  }

  @Override
  public void peerDisconnected(PeerId peer) {
    syncStateChanged();
  }

  private Optional<DatabaseId> databaseOf(ScopeId scope) {
    return scopes.find(scope).flatMap(ScopeMembership::closedDatabase);
  }

  private void checkSoon(DatabaseId database) {
    due.add(database);
    job.startAfter(DELAY);
  }

  private boolean step() {
    if (!due.isEmpty()) {
      DatabaseId database = due.iterator().next();
      LocalMemberLog log = scopes.logs().log(database);
      Optional.ofNullable(timers.remove(database)).ifPresent(Scheduler.Cancellation::cancel);
      Optional<UndecidedCollections> waiting = Optional.ofNullable(undecided.remove(database));
      Optional<TransactionCompleter> completer = Optional.ofNullable(completers.remove(database));
      if (scopes.find(log.name().scope()).isPresent() && log.isJoined() && log.role().isPresent()) {
        List<Optional<Duration>> delays = new ArrayList<>(List.of(decideCollections(log, waiting)));
        if (UndecidedCollections.isAdmin(log)) {
          delays.add(completeTransactions(log, completer));
          delays.add(expireInvites(log));
        }
        delays.stream()
            .flatMap(Optional::stream)
            .min(Duration::compareTo)
            .ifPresent(
                delay ->
                    timers.put(
                        database, ports.scheduler().runAfter(delay, () -> checkSoon(database))));
      }
      due.remove(database);
    }
    return !due.isEmpty();
  }

  /** Returns the time after which the undecided collections must be checked again. */
  private Optional<Duration> decideCollections(
      LocalMemberLog log, Optional<UndecidedCollections> former) {
    List<UndecidedCollections.Task> tasks = UndecidedCollections.findTasks(log, writer);
    if (tasks.isEmpty()) {
      return Optional.empty();
    }
    UndecidedCollections waiting =
        former.orElseGet(
            () ->
                new UndecidedCollections(
                    ports, links, writer, log, (type, payloads) -> write(log, type, payloads)));
    undecided.put(log.database(), waiting);
    return waiting.run(log, tasks, scopes.scopesOf(log.database()));
  }

  /** Returns the time after which the awaited parts must be checked again. */
  private Optional<Duration> completeTransactions(
      LocalMemberLog log, Optional<TransactionCompleter> former) {
    Map<Cid, AwaitedParts> awaited = AwaitedParts.byMember(log.state());
    if (awaited.isEmpty()) {
      return Optional.empty();
    }
    TransactionCompleter completer =
        former.orElseGet(() -> new TransactionCompleter(ports.ticker(), links, writer));
    completers.put(log.database(), completer);
    return completer.check(
        log, awaited, payloads -> write(log, Extension.Type.AMENDMENT, payloads));
  }

  /** Returns the time after which the invites must be checked again. */
  private Optional<Duration> expireInvites(LocalMemberLog log) {
    long now = ports.wallClock().millis();
    SortedMap<Cid, Long> invites = log.state().expiringInvites();
    // The first entry of an extension has the time 0, and its second entry is on its way.
    invites.values().removeIf(time -> time == 0);
    ByteArrayOutputStream expired = new ByteArrayOutputStream();
    invites.entrySet().stream()
        .filter(one -> one.getValue() < now)
        .limit(INVITES_MAX)
        .forEach(one -> Backports.writeBytes(expired, one.getKey().digest().bytes()));
    write(
        log,
        Extension.Type.EXPIRED_INVITES,
        expired.size() == 0 ? List.of() : List.of(expired.toByteArray()));
    return invites.values().stream()
        .filter(time -> time >= now)
        .min(Long::compare)
        .map(time -> Duration.ofMillis(Math.min(time - now, EXPIRY_CHECK_MAX.toMillis())));
  }

  private void write(LocalMemberLog log, Extension.Type type, List<byte[]> payloads) {
    if (!payloads.isEmpty()) {
      commits.commitNow(
          List.of(MemberLogEdits.appendExtensions(log, type, _ -> payloads)), List.of());
    }
  }
}
