package dev.pleach.replica.internal.feature.member;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.member.Role;
import dev.pleach.dag.member.internal.Accounts;
import dev.pleach.dag.member.internal.AddedRecoveryKeys;
import dev.pleach.dag.member.internal.Member;
import dev.pleach.dag.member.internal.MemberLog;
import dev.pleach.dag.member.internal.VoidedEntries;
import dev.pleach.port.PeerId;
import dev.pleach.replica.Direction;
import dev.pleach.replica.Problem;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.kernel.access.LocalMemberLog;
import dev.pleach.replica.internal.kernel.access.MemberLogs;
import dev.pleach.replica.internal.kernel.access.RuleRecords;
import dev.pleach.replica.internal.kernel.event.MemberLogListener;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.BiConsumer;

/**
 * Reports each of the {@link VoidedEntries} once to one receiver, in the databases in which this
 * device is an admin. Also reports a void recovery link and a sign-out that the log rejects. Must
 * be used only on the engine thread.
 */
public final class VoidedEntryReporter implements MemberLogListener {
  private final MemberLogs logs;
  private final BiConsumer<DatabaseId, Problem> receiver;

  /** The keys are weak, because a log is replaced when it is unloaded or reloaded. */
  private final Map<MemberLog, VoidedEntries> searches = new WeakHashMap<>();

  private final Map<DatabaseId, Set<Problem>> reported = new HashMap<>();

  public VoidedEntryReporter(MemberLogs logs, BiConsumer<DatabaseId, Problem> receiver) {
    this.logs = logs;
    this.receiver = receiver;
  }

  @Override
  public void memberLogChanged(DatabaseId database) {
    LocalMemberLog log = logs.log(database);
    Set<Problem> current = new LinkedHashSet<>();
    AddedRecoveryKeys.findAuthorOfVoidKey(log.log(), log.self())
        .ifPresent(author -> current.add(describeVoidLink(log, author)));
    log.join()
        .resignationFailure()
        .ifPresent(
            message ->
                current.add(
                    Problem.of(Problem.Kind.ADMIN_CHANGE_VOIDED, message)
                        .withScope(log.name().scope())));
    if (log.role().filter(Role::mayInvite).isPresent()) {
      searches
          .computeIfAbsent(log.log(), _ -> new VoidedEntries())
          .find(log.log())
          .forEach(finding -> current.addAll(describe(log, finding)));
    } else if (current.isEmpty()) {
      return;
    }
    Set<Problem> former = reported.getOrDefault(database, Set.of());
    reported.put(database, current);
    current.stream()
        .filter(problem -> !former.contains(problem))
        .forEach(problem -> receiver.accept(database, problem));
  }

  private static Problem describeVoidLink(LocalMemberLog log, PublicKey author) {
    return problemOf(
        log,
        log.state().member(author).orElseThrow().id(),
        Problem.Kind.ADMIN_CHANGE_VOIDED,
        "a concurrent decision has voided the recovery link that %s has added; discard that link, and "
            + (log.state().hasRecoveryKey()
                ? "keep the link that another owner device has added"
                : "call addRecoveryLink on the most senior owner device"),
        Optional.of(new PeerId(author)));
  }

  private static List<Problem> describe(LocalMemberLog log, VoidedEntries.Finding finding) {
    Optional<PeerId> device = finding.device().map(PeerId::new);
    String text =
        switch (finding.kind()) {
          case INVITE ->
              "the invite of %s, who is therefore no member; call grant to admit the member,"
                  + " or revoke to confirm";
          case JOIN ->
              "the invite with which %s has joined; if you trust the"
                  + " device, call inviteDevice to add the device again";
          case ENDED_JOIN ->
              "the join of a device that has invited %s; the invited device"
                  + " stays active, so call removeDevice, or grant to confirm";
          case ROLE_CHANGE -> "a role change of %s; call grant with the right role";
          case MEMBER_REMOVAL ->
              "the removal of %s, who is a member again and receives new writes; call revoke to"
                  + " remove the member, or grant to confirm the role";
          case DEVICE_REMOVAL ->
              "the removal of %s, which receives new writes again; call removeDevice, unless a"
                  + " thief has made that removal";
          case INVITE_CANCELLATION ->
              "the cancellation of an invite of %s, which works again; call revoke";
          case RULES -> "a change of the rules by %s; call setRules";
        };
    Problem.Kind kind =
        switch (finding.kind()) {
          case MEMBER_REMOVAL, DEVICE_REMOVAL, INVITE_CANCELLATION -> Problem.Kind.REMOVAL_VOIDED;
          default -> Problem.Kind.ADMIN_CHANGE_VOIDED;
        };
    Problem problem =
        problemOf(log, finding.member(), kind, "a concurrent decision has voided " + text, device);
    if (finding.kind() != VoidedEntries.Kind.RULES) {
      return List.of(problem);
    }
    RuleRecords voided = RuleRecords.of(finding.rules().subList(0, 1));
    RuleRecords later = RuleRecords.of(finding.rules().subList(1, finding.rules().size()));
    RuleRecords current = RuleRecords.of(log.state());
    if (voided.writeRule().isPresent()) {
      return later.writeRule().isPresent() || voided.writeRule().equals(current.writeRule())
          ? List.of()
          : List.of(
              problemOf(
                  log,
                  finding.member(),
                  kind,
                  "a concurrent decision has voided the write rule that %s has recorded; call"
                      + " recordWriteRule",
                  device));
    }
    // The rules also name the scopes that a collection gets after erasures, which are not in use.
    return log.state().scopes().stream()
        .map(secret -> ScopeMembership.closed(secret, log.database()).scopeId())
        .filter(voided.scopes()::contains)
        .filter(scope -> later.extensionsOf(scope).isEmpty())
        .filter(scope -> !voided.rulesOf(scope, log).equals(current.rulesOf(scope, log)))
        .map(problem::withScope)
        .toList();
  }

  /**
   * Returns a problem about the account of a member.
   *
   * @param format the message, whose only argument is the member, or the device with its member
   */
  static Problem problemOf(
      LocalMemberLog log, Cid member, Problem.Kind kind, String format, Optional<PeerId> device) {
    Member account = log.state().member(new Accounts(log.state()).idOf(member)).orElseThrow();
    String id = account.id().digest().hex().substring(0, 16);
    String name =
        log.entries()
            .nameOf(account)
            .filter(given -> !given.isEmpty())
            .or(() -> account.devices().stream().findFirst().flatMap(log.entries()::nameOf))
            .orElse("");
    // The formatter of a web page ignores the positions of arguments.
    String subject =
        device.map(peer -> "the device " + peer + " of ").orElse("")
            + "'"
            + name
            + "' ("
            + id
            + ")";
    return new Problem(
        kind,
        device,
        Direction.BOTH,
        Optional.empty(),
        Optional.empty(),
        String.format(format, subject),
        Optional.empty(),
        1,
        Optional.of(id));
  }
}
