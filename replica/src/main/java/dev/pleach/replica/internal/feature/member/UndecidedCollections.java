package dev.pleach.replica.internal.feature.member;

import dev.pleach.dag.Cid;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.Role;
import dev.pleach.dag.member.internal.Extension;
import dev.pleach.dag.member.internal.OpenDecision;
import dev.pleach.dag.member.internal.Proposals;
import dev.pleach.dag.member.internal.ReceivedBlocks;
import dev.pleach.port.PeerId;
import dev.pleach.port.Ticker;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.internal.kernel.access.LocalMemberLog;
import dev.pleach.replica.internal.kernel.access.RuleRecords;
import dev.pleach.replica.internal.kernel.peers.PeerLinks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * Decides the undecided collections of one database without a call
 * (docs/spec/members.md#automatic-amendments). An admin device amends the collections that it has,
 * and adopts the proposals for the others. Any other device only proposes a listing. An instance
 * exists while the device has such work. Must be used only on the engine thread.
 */
final class UndecidedCollections {
  private static final Duration STALL_CHECK = Duration.ofSeconds(10);
  private static final Duration PROPOSAL_DELAY_STEP = Duration.ofMillis(16);

  private final Ticker ticker;
  private final PeerLinks links;
  private final RevocationWriter writer;
  private final BiConsumer<Extension.Type, List<byte[]>> write;

  /** The time from which this device waits for its peers. */
  private final long startNanos;

  /** The collections that a remote storage has delivered since the last change of the log. */
  private final Set<ScopeId> downloaded = new HashSet<>();

  private boolean isStalled;

  /**
   * A decision that needs an entry of this device.
   *
   * @param held the collections that this device lists from its own copy
   * @param proposed the other collections, whose proposals this device adopts
   */
  record Task(
      OpenDecision decision, Proposals proposals, List<ScopeId> held, List<ScopeId> proposed) {}

  UndecidedCollections(
      ReplicaPorts ports,
      PeerLinks links,
      RevocationWriter writer,
      LocalMemberLog log,
      BiConsumer<Extension.Type, List<byte[]>> write) {
    this.ticker = ports.ticker();
    this.links = links;
    this.writer = writer;
    this.write = write;
    // The random delay lets usually only one of many members write a proposal.
    byte[] steps = new byte[1];
    if (!isAdmin(log) && !isRelay(log)) {
      ports.entropy().fill(steps);
    }
    startNanos = ticker.nanos() + (steps[0] & 0xffL) * PROPOSAL_DELAY_STEP.toNanos();
  }

  static boolean isAdmin(LocalMemberLog log) {
    return log.role().filter(Role::mayInvite).isPresent();
  }

  private static boolean isRelay(LocalMemberLog log) {
    return log.role().equals(Optional.of(Role.RELAY));
  }

  static List<Task> findTasks(LocalMemberLog log, RevocationWriter writer) {
    List<OpenDecision> decisions = OpenDecision.find(log.state(), log.self());
    List<Task> tasks = new ArrayList<>();
    if (decisions.isEmpty()) {
      return tasks;
    }
    RuleRecords rules = RuleRecords.of(log.state());
    Set<ScopeId> complete = new HashSet<>(writer.completeScopes(log));
    Set<ScopeId> known = writer.knownScopes(log);
    for (OpenDecision decision : decisions) {
      Set<ScopeId> concerned = decision.ruleChange().map(rules::scopesRestrictedBy).orElse(known);
      List<ScopeId> open =
          known.stream().filter(concerned::contains).filter(decision::needsHolder).toList();
      if (!open.isEmpty()) {
        tasks.add(toTask(log, decision, open, complete));
      }
    }
    tasks.removeIf(task -> task.held.isEmpty() && task.proposed.isEmpty());
    return tasks;
  }

  private static Task toTask(
      LocalMemberLog log, OpenDecision decision, List<ScopeId> open, Set<ScopeId> complete) {
    Proposals proposals = decision.proposals();
    Task task = new Task(decision, proposals, new ArrayList<>(), new ArrayList<>());
    for (ScopeId scope : open) {
      boolean isProposed =
          proposals.hosts().contains(log.self())
              ? proposals.isListedByHost(scope)
              : proposals.isListed(scope);
      boolean needsProposal =
          !decision.isDecided(scope) && !isProposed && proposals.mayPropose(log.self());
      if (complete.contains(scope) && (isAdmin(log) || needsProposal)) {
        task.held.add(scope);
      } else if (isAdmin(log) && isProposed && !decision.isDecided(scope)) {
        task.proposed.add(scope);
      }
    }
    return task;
  }

  /** Returns true if the last run has waited for a peer that has more to send. */
  boolean isStalled() {
    return isStalled;
  }

  void onLogChanged() {
    downloaded.clear();
  }

  void onDownloaded(ScopeId scope) {
    downloaded.add(scope);
  }

  /**
   * Writes the entries that are possible now.
   *
   * @param joined the scopes of the database, any of which may have parts of a transaction
   * @return the time after which the method must be called again, even without an event
   */
  Optional<Duration> run(LocalMemberLog log, List<Task> tasks, Collection<ScopeId> joined) {
    long waitNanos = startNanos - ticker.nanos();
    if (waitNanos > 0) {
      return Optional.of(Duration.ofNanos(waitNanos));
    }
    isStalled = joined.stream().anyMatch(scope -> links.isAnySending(scope, startNanos));
    if (isStalled) {
      return Optional.of(STALL_CHECK);
    }
    List<byte[]> payloads = new ArrayList<>();
    for (Task task : tasks) {
      payloads.addAll(list(log, task));
      payloads.addAll(adopt(log, task));
    }
    write.accept(isAdmin(log) ? Extension.Type.AMENDMENT : Extension.Type.PROPOSAL, payloads);
    return Optional.empty();
  }

  private List<byte[]> list(LocalMemberLog log, Task task) {
    OpenDecision decision = task.decision;
    Set<ScopeId> current = new TreeSet<>(task.held);
    current.removeIf(scope -> !isCurrent(log, task, scope));
    if (current.isEmpty()) {
      return List.of();
    }
    if (decision.ruleChange().isPresent()) {
      Map<ScopeId, List<Cid>> tips = new TreeMap<>();
      current.forEach(scope -> tips.put(scope, writer.tipsIn(log, decision, scope)));
      return decision.amend(new ReceivedBlocks(tips, Optional.empty()), true);
    }
    ReceivedBlocks received = writer.received(log, decision, current::contains);
    return decision.amend(
        isAdmin(log) ? received : new ReceivedBlocks(received.tips(), Optional.empty()), true);
  }

  /**
   * Returns true if this device has asked the best available source of a collection. The listing of
   * an outdated device would revoke work that has been saved for a long time.
   */
  private boolean isCurrent(LocalMemberLog log, Task task, ScopeId scope) {
    OpenDecision decision = task.decision;
    Set<PublicKey> hosts = task.proposals.hosts();
    List<PeerId> inSync = links.peersInSync(scope);
    if (hosts.contains(log.self())) {
      return true;
    }
    // A removal that its caller could have decided waits for no host, where a thief may be writing.
    boolean isDecidedLate =
        isAdmin(log)
            && decision.ruleChange().isEmpty()
            && (decision.wasHeldByCaller(scope) || decision.isWrittenBy(log.self()));
    if (!hosts.isEmpty() && !isDecidedLate) {
      return isAdmin(log) && inSync.stream().map(PeerId::key).anyMatch(hosts::contains);
    }
    return (hosts.isEmpty() && downloaded.contains(scope))
        || !inSync.isEmpty()
        || (isAdmin(log)
            && decision.ruleChange().isEmpty()
            && writer.knowsAcceptedWork(log, decision.devices(), scope));
  }

  /** A subscriber also lists its own copy, which the proposing device may have lacked. */
  private List<byte[]> adopt(LocalMemberLog log, Task task) {
    Map<ScopeId, List<Cid>> tips = new TreeMap<>();
    for (ScopeId scope : task.proposed) {
      if (task.proposals.isListedByHost(scope) || task.proposals.hosts().isEmpty()) {
        List<Cid> all = new ArrayList<>(task.proposals.tipsIn(scope));
        all.addAll(writer.tipsIn(log, task.decision, scope));
        tips.put(scope, all);
      }
    }
    return tips.isEmpty() ? List.of() : task.decision.adopt(tips);
  }
}
