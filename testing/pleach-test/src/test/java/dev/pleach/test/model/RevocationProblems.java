package dev.pleach.test.model;

import dev.pleach.dag.member.Role;
import dev.pleach.replica.Problem;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Records the problems that devices report, and compares the problems with the revoked writes. */
final class RevocationProblems {
  private final Run run;

  /** The ids of the members that the current process of each device has reported. */
  private final Map<Peer, Set<String>> reported = new HashMap<>();

  /** The kinds of problems that each device has ever reported. */
  private final Map<Peer, Set<Problem.Kind>> kinds = new HashMap<>();

  RevocationProblems(Run run) {
    this.run = run;
  }

  void watch(Peer peer) {
    kinds.put(peer, new HashSet<>());
    peer.device.onStart(
        pleach -> {
          Set<String> members = new HashSet<>();
          reported.put(peer, members);
          var _ =
              pleach.watchProblems(
                  problem -> {
                    if (!reportsOnlyAReturn(problem)) {
                      kinds.get(peer).add(problem.kind());
                    }
                    if (problem.kind() == Problem.Kind.MEMBER_WRITES_REVOKED) {
                      members.add(problem.member().orElseThrow());
                    }
                  });
        });
  }

  /** The report that some documents return does not excuse a write that the documents lack. */
  private static boolean reportsOnlyAReturn(Problem problem) {
    return problem.kind() == Problem.Kind.REVOKED_ERASURE
        && problem.document().isEmpty()
        && !problem.message().contains("the whole collection");
  }

  boolean hasReported(Peer peer, Problem.Kind kind) {
    return kinds.get(peer).contains(kind);
  }

  boolean hasAnyReported(Problem.Kind kind) {
    return kinds.values().stream().anyMatch(all -> all.contains(kind));
  }

  void checkSettled(DocumentView view) {
    Peer peer = view.peer();
    Set<String> ids = reported.get(peer);
    run.check(
        ids.isEmpty() || run.rights.hasAdminDecisions() || run.rules.mayRevokeAny(),
        Invariant.REVOCATIONS_REPORTED,
        () -> peer + " reports revoked writes, but no admin has made a decision");
    run.check(
        !hasReported(peer, Problem.Kind.WRITES_VOIDED_BY_RULE),
        Invariant.REVOCATIONS_REPORTED,
        () -> peer + " reports that a write rule has voided writes, but the rule never changes");
    if (!run.rights.possibleRoles(peer).stream().allMatch(Role::mayInvite)) {
      return;
    }
    for (Edit edit : view.expected().revoked) {
      if (!ids.contains(run.signIns.idOf(run.signIns.of(edit.cid).member()))
          && !run.rights.isInRevokedPurge(view, edit)) {
        run.fail(
            Invariant.REVOCATIONS_REPORTED,
            Optional.empty(),
            view + ": no problem names the member of the revoked " + edit);
      }
    }
  }
}
