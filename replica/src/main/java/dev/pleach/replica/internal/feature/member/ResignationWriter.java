package dev.pleach.replica.internal.feature.member;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.Role;
import dev.pleach.dag.member.internal.Accounts;
import dev.pleach.dag.member.internal.RevocationEntries;
import dev.pleach.port.StateRecord;
import dev.pleach.port.support.internal.Stages;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.Problem;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.ApplicationWarnings;
import dev.pleach.replica.internal.kernel.access.LocalMemberLog;
import dev.pleach.replica.internal.kernel.access.Resignation;
import dev.pleach.replica.internal.kernel.access.Resignation.Demotion;
import dev.pleach.replica.internal.kernel.commit.LocalCommitQueue;
import dev.pleach.replica.internal.kernel.commit.LocalEdit;
import dev.pleach.replica.internal.kernel.event.MemberLogListener;
import dev.pleach.replica.internal.kernel.event.ReplicaEvents;
import dev.pleach.replica.internal.kernel.event.SyncRequestListener;
import dev.pleach.replica.internal.kernel.event.SyncStateListener;
import dev.pleach.replica.internal.kernel.event.SyncTarget;
import dev.pleach.replica.internal.kernel.scheduling.EngineExecutor;
import dev.pleach.replica.internal.kernel.scheduling.JobRunner;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Signs this device out, and lets its member leave or give up the right to write. The {@link
 * Resignation} is stored at once, and its entries follow when no work of this device awaits
 * delivery, or when the next user can join. Must be used only on the engine thread, unless a method
 * states otherwise.
 */
public final class ResignationWriter
    implements MemberLogListener, SyncRequestListener, SyncStateListener {
  private static final ApplicationWarnings WARNINGS =
      ApplicationWarnings.of(ResignationWriter.class);

  /** Combines the events of a burst, and lets the remaining entries of a decision arrive. */
  private static final Duration DELAY = Duration.ofMillis(200);

  private static final Duration RETRY_DELAY = Duration.ofSeconds(5);
  private static final CompletionStage<Void> DONE = CompletableFuture.completedFuture(null);

  /** Finds the documents and attachments that this device must still deliver. */
  public interface UnsentWork {
    /** Completes when {@link #awaitsDelivery} may be called for the scopes. */
    CompletionStage<Void> load(List<ScopeId> scopes);

    /**
     * Returns true if a scope has work that no holder has, unless the peers refuse the work.
     *
     * @param isOffered true if the connected peers count as having declined the attachments that
     *     they lack, and connected admins the scopes that they do not share, unless the database
     *     has a host
     */
    boolean awaitsDelivery(ScopeId scope, boolean isOffered);

    /**
     * Withdraws the confirmations of remote storages for some scopes of a database, unless another
     * device reads each storage. Returns true if the scopes must be {@linkplain #load loaded}
     * again.
     */
    boolean withdrawUnreadUploads(ScopeId log, List<ScopeId> scopes);

    /**
     * Offers the unsent work of some scopes to the connected peers. Completes with false if a peer
     * has disconnected meanwhile, or is about to take a scope.
     */
    CompletionStage<Boolean> offer(List<ScopeId> scopes);
  }

  private final EngineExecutor executor;
  private final JobRunner jobs;
  private final Scopes scopes;
  private final LocalCommitQueue commits;
  private final RevocationWriter revocations;
  private final MembershipChangeHandler changes;
  private final UnsentWork unsent;
  private final ReplicaEvents events;
  private final JobRunner.Handle job;

  /** The databases whose log lacks the entries of a resignation. */
  private final Set<DatabaseId> waiting = new TreeSet<>();

  private final Map<DatabaseId, CompletableFuture<Boolean>> preparations = new HashMap<>();

  public ResignationWriter(
      EngineExecutor executor,
      JobRunner jobs,
      Scopes scopes,
      LocalCommitQueue commits,
      RevocationWriter revocations,
      MembershipChangeHandler changes,
      UnsentWork unsent,
      ReplicaEvents events) {
    this.executor = executor;
    this.jobs = jobs;
    this.scopes = scopes;
    this.commits = commits;
    this.revocations = revocations;
    this.changes = changes;
    this.unsent = unsent;
    this.events = events;
    this.job = jobs.register(JobRunner.Policy.CONTINUOUS, this::checkAll);
  }

  /** Signs this device out, even after its member has left. May be called from any thread. */
  public CompletionStage<Void> signOut(DatabaseId database) {
    return resign(
        database,
        log -> new Resignation(true, log.join().resignation().flatMap(Resignation::demotion)));
  }

  /** Lowers the role of this device's member. May be called from any thread. */
  public CompletionStage<Void> demote(DatabaseId database, Demotion demotion) {
    return resign(
        database,
        log -> {
          if (log.join().resignation().filter(one -> !mayFollow(demotion, one)).isPresent()) {
            log.join().requireNoResignation();
          }
          return new Resignation(false, Optional.of(demotion));
        });
  }

  /** A member who has stepped down can still leave. */
  private static boolean mayFollow(Demotion next, Resignation earlier) {
    return next.role().isEmpty() && !earlier.endsSignIn();
  }

  private CompletionStage<Void> resign(
      DatabaseId database, Function<LocalMemberLog, Resignation> create) {
    // The empty request lets the writes that were submitted earlier start.
    return commits
        .submit(List.<LocalEdit<Boolean>>of())
        .thenCompose(_ -> executor.call(() -> unsent.load(collectionsOf(database))))
        .thenCompose(loaded -> loaded)
        .thenCompose(
            _ ->
                executor.callVoid(
                    () -> {
                      LocalMemberLog log = scopes.logs().log(database);
                      begin(log, create.apply(log));
                    }));
  }

  private void begin(LocalMemberLog log, Resignation resignation) {
    if (log.role().isPresent()) {
      // A change that the log would reject must fail now, and not after the wait.
      commit(log, List.of(() -> validate(log, resignation)), List.of());
    } else if (!resignation.signsOut()) {
      throw new NotAllowedException("this device is not a member of the database");
    }
    if (resignation.endsSignIn()) {
      log.join().deleteUnusedInvites();
      log.join().recovery().finish(Optional.empty());
    }
    if (log.isJoined()
        && (unsent.withdrawUnreadUploads(log.name().scope(), collectionsOf(log.database()))
            || awaitsDelivery(log.database(), false))) {
      commit(
          log,
          List.of(() -> cancelInvites(log, resignation)),
          log.signOut().recordsOf(log.state(), resignation, true));
    } else {
      write(log, resignation);
    }
  }

  /**
   * The deferred entries would not affect a guest who joins during the wait. A demotion that
   * precedes a sign-out has cancelled its invites already.
   */
  private static List<byte[]> cancelInvites(LocalMemberLog log, Resignation resignation) {
    RevocationEntries entries = log.entries().revocations(log.state());
    if (resignation.signsOut()) {
      return entries.cancelInvitesKnownTo(log.self());
    }
    Accounts accounts = new Accounts(log.state());
    return accounts.membersOf(accounts.idOf(log.self()).orElseThrow()).stream()
        .flatMap(member -> entries.cancelInvitesOf(member).stream())
        .toList();
  }

  private List<byte[]> validate(LocalMemberLog log, Resignation resignation) {
    List<byte[]> _ = resignation.signsOut() ? removal(log) : demotion(log, resignation);
    return List.of();
  }

  private static List<byte[]> removal(LocalMemberLog log) {
    return log.entries().revocations(log.state()).removeDeviceVoluntarily(log.self());
  }

  private List<byte[]> demotion(LocalMemberLog log, Resignation resignation) {
    Demotion demotion = resignation.demotion().orElseThrow();
    Cid account = new Accounts(log.state()).idOf(log.self()).orElseThrow();
    return revocations.assignAccount(log, account, demotion.role(), demotion.scopes(), Set.of());
  }

  /** Writes the entries of a resignation, and deletes its record in the same commit. */
  private void write(LocalMemberLog log, Resignation resignation) {
    List<Supplier<List<byte[]>>> steps = new ArrayList<>();
    if (resignation.demotion().isPresent()) {
      steps.add(() -> demotion(log, resignation));
    }
    if (resignation.signsOut()) {
      steps.add(() -> removal(log));
    }
    commit(log, steps, log.signOut().recordsOf(log.state(), resignation, false));
  }

  /** Commits records, and the entries of each step before which this device still has a role. */
  private void commit(
      LocalMemberLog log, List<Supplier<List<byte[]>>> steps, List<StateRecord> records) {
    List<LocalEdit<?>> edits = new ArrayList<>();
    if (log.role().isPresent()) {
      for (Supplier<List<byte[]>> step : steps) {
        edits.add(
            MemberLogEdits.appendEntries(log, _ -> log.role().isEmpty() ? List.of() : step.get()));
      }
    }
    try {
      commits.commitMemberEntries(edits, records);
    } finally {
      log.onSignOutRecordsChanged();
      changes.onLogChanged(log.database());
    }
  }

  /**
   * Writes the entries of a waiting resignation now. The caller is about to sign in again, and the
   * new sign-in delivers the unsent work.
   */
  void finish(LocalMemberLog log) {
    if (!log.join().owesResignation() || log.join().resignationFailure().isPresent()) {
      return;
    }
    Resignation resignation = log.join().resignation().orElseThrow();
    try {
      write(log, resignation);
    } catch (NotAllowedException e) {
      dropDemotion(log, resignation, e);
    }
    if (resignation.endsSignIn()) {
      log.join().presentInvitesAgain();
    }
  }

  /**
   * Gives up a role change that the log rejects because of a decision during the wait. A device
   * that has left still signs out, so that its next user does not get the rights of the member.
   */
  private void dropDemotion(
      LocalMemberLog log, Resignation resignation, NotAllowedException cause) {
    boolean mayWrite = log.role().filter(Role::mayWrite).isPresent();
    write(log, new Resignation(resignation.endsSignIn(), Optional.empty()));
    if (mayWrite) {
      String message =
          "the member of this device keeps its role, because the members have changed since it left"
              + " or stepped down: "
              + cause.getMessage();
      WARNINGS.warn(message);
      events.report(
          Problem.of(Problem.Kind.ADMIN_CHANGE_VOIDED, message).withScope(log.name().scope()));
    }
  }

  /** Writes the entries of a waiting resignation if the next user of this device can join. */
  void finishIfInvited(LocalMemberLog log) {
    if (log.join().isNextSignInReady()) {
      finish(log);
    }
  }

  private List<ScopeId> collectionsOf(DatabaseId database) {
    ScopeId log = scopes.logScopeOf(database);
    return scopes.scopesOf(database).stream().filter(scope -> !scope.equals(log)).toList();
  }

  private boolean awaitsDelivery(DatabaseId database, boolean isOffered) {
    List<ScopeId> all = collectionsOf(database);
    if (commits.isRunningIn(all)) {
      job.startAfter(RETRY_DELAY); // A request that fails causes no event.
      return true;
    }
    return all.stream().anyMatch(scope -> unsent.awaitsDelivery(scope, isOffered));
  }

  @Override
  public void memberLogChanged(DatabaseId database) {
    LocalMemberLog log = scopes.logs().log(database);
    if (log.join().owesResignation()) {
      waiting.add(database);
      job.startAfter(log.join().isNextSignInReady() ? Duration.ZERO : DELAY);
    }
  }

  @Override
  public void syncStateChanged() {
    if (!waiting.isEmpty()) {
      job.startAfter(DELAY);
    }
  }

  @Override
  public void syncFinishing(SyncTarget target, Consumer<CompletionStage<?>> work) {
    List.copyOf(waiting).stream()
        .filter(database -> target.contains(scopes.logScopeOf(database)))
        .forEach(database -> work.accept(check(database)));
  }

  /** Delays the answer to the peer until a due entry is written. */
  @Override
  public void keyRequested(ScopeId log, Consumer<CompletionStage<?>> work) {
    scopes
        .find(log)
        .flatMap(ScopeMembership::closedDatabase)
        .filter(waiting::contains)
        .ifPresent(database -> work.accept(check(database)));
  }

  private boolean checkAll() {
    for (DatabaseId database : List.copyOf(waiting)) {
      Stages.onEnd(
          check(database),
          (_, failure) -> {
            if (failure != null) {
              job.startAfter(RETRY_DELAY);
            }
          });
    }
    return false;
  }

  private CompletionStage<Void> check(DatabaseId database) {
    if (scopes.logs().log(database).join().isNextSignInReady()) {
      return runIfDue(database, () -> finishNow(database));
    }
    return runIfDue(
        database,
        () ->
            prepare(database)
                .thenCompose(
                    isPrepared ->
                        isPrepared ? runIfDue(database, () -> finishNow(database)) : DONE));
  }

  /** Background work can create further blocks, such as the copies of edits after an erasure. */
  private CompletionStage<Boolean> prepare(DatabaseId database) {
    CompletableFuture<Boolean> running = preparations.get(database);
    if (running == null || running.isDone()) {
      running = jobs.finishRequired().thenCompose(_ -> unsent.offer(collectionsOf(database)));
      preparations.put(database, running);
    }
    return running;
  }

  private CompletionStage<Void> finishNow(DatabaseId database) {
    finish(scopes.logs().log(database));
    return DONE;
  }

  private CompletionStage<Void> runIfDue(
      DatabaseId database, Supplier<CompletionStage<Void>> work) {
    return executor
        .call(() -> unsent.load(collectionsOf(database)))
        .thenCompose(loaded -> loaded)
        .thenCompose(_ -> isDue(database) ? work.get() : DONE);
  }

  private boolean isDue(DatabaseId database) {
    LocalMemberLog log = scopes.logs().log(database);
    if (scopes.find(log.name().scope()).isEmpty() || !log.join().owesResignation()) {
      waiting.remove(database);
      preparations.remove(database);
      return false;
    }
    return log.join().resignationFailure().isEmpty()
        && (log.join().isNextSignInReady()
            || log.role().isEmpty()
            || !awaitsDelivery(database, true));
  }
}
