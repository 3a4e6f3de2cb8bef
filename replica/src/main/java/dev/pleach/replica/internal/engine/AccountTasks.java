package dev.pleach.replica.internal.engine;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.member.Accounts;
import dev.pleach.dag.member.Member;
import dev.pleach.dag.member.Role;
import dev.pleach.replica.internal.access.LocalMemberLog;
import dev.pleach.replica.internal.commit.LocalCommitQueue;
import dev.pleach.replica.internal.scheduling.JobRunner;
import dev.pleach.replica.internal.scope.Scopes;
import dev.pleach.replica.internal.store.ReplicaEvents;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Writes the entries that accounts need from an admin device without a call. Removes the devices
 * that ask to join again, and applies a demotion to the linked members that the demotion has
 * missed. Must be used only on the engine thread.
 */
final class AccountTasks implements ReplicaEvents.Listener {
  /** Lets the remaining entries of a decision arrive. */
  private static final Duration DELAY = Duration.ofMillis(200);

  private final Scopes scopes;
  private final LocalCommitQueue commits;
  private final RevocationWriter writer;
  private final JobRunner.Handle job;
  private final Set<DatabaseId> due = new LinkedHashSet<>();

  AccountTasks(JobRunner jobs, Scopes scopes, LocalCommitQueue commits, RevocationWriter writer) {
    this.scopes = scopes;
    this.commits = commits;
    this.writer = writer;
    this.job = jobs.register(JobRunner.Policy.RETRYING, this::step);
  }

  @Override
  public void memberLogChanged(DatabaseId database) {
    if (nextTask(scopes.logs().log(database)).isPresent()) {
      due.add(database);
      job.startAfter(DELAY);
    }
  }

  /** Writes one decision. The change of the log then schedules the next decision. */
  private boolean step() {
    if (!due.isEmpty()) {
      DatabaseId database = due.iterator().next();
      LocalMemberLog log = scopes.logs().log(database);
      nextTask(log)
          .ifPresent(
              task ->
                  commits.commitNow(List.of(MemberLogEdits.appendEntries(log, task)), List.of()));
      due.remove(database);
    }
    return !due.isEmpty();
  }

  private Optional<Function<LocalMemberLog, List<byte[]>>> nextTask(LocalMemberLog log) {
    if (scopes.find(log.name().scope()).isEmpty()
        || !log.isJoined()
        || log.role().filter(Role::mayInvite).isEmpty()) {
      return Optional.empty();
    }
    Accounts accounts = new Accounts(log.state());
    List<Cid> linked = accounts.findExcessRights(log.self());
    if (!linked.isEmpty()) {
      Member primary = log.state().member(accounts.idOf(linked.get(0))).orElseThrow();
      return Optional.of(
          any -> writer.assign(log, linked.get(0), primary.role(), primary.only(), Set.of()));
    }
    List<PublicKey> devices = accounts.removalRequests();
    return devices.isEmpty()
        ? Optional.empty()
        : Optional.of(any -> writer.removeDevice(log, devices.get(0), Set.of()));
  }
}
