package dev.pleach.replica.internal.state.peer;

import dev.pleach.dag.ScopeId;
import dev.pleach.dag.sync.internal.Sum128;
import dev.pleach.replica.SyncReason;
import dev.pleach.replica.internal.feature.question.Answer;
import dev.pleach.replica.internal.feature.question.ScopeReport.Flag;
import dev.pleach.replica.internal.kernel.ingest.QuotaEnforcer;
import dev.pleach.replica.internal.kernel.peers.PeerLinks;
import dev.pleach.replica.internal.kernel.peers.SharedScopeState;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Detects the scopes that cannot become equal on one peer, because one side refuses the blocks of
 * the other side. A single answer proves nothing: the space may just have been freed, or the
 * receipt for a join may be in transit. Must be used only on the engine thread.
 */
public final class RefusalDetector {
  /**
   * The number of consecutive answers that prove a refusal. Each answer takes a round trip, and an
   * inquiry needs about two seconds for these answers, so a new exchange ends earlier.
   */
  private static final int ANSWERS_MIN = 4;

  /** The result of one answer. */
  public enum Verdict {
    UNDECIDED,
    /** One side refuses blocks, but the local scope has changed since the previous answer. */
    PROGRESSING,
    REFUSED
  }

  private record Streak(SyncReason reason, Sum128 localDigest, int answers) {}

  private final PeerLinks links;
  private final QuotaEnforcer quotas;
  private final MemberLogStatus logs;
  private final Map<ScopeId, Streak> streaks = new HashMap<>();

  public RefusalDetector(PeerLinks links, QuotaEnforcer quotas, MemberLogStatus logs) {
    this.links = links;
    this.quotas = quotas;
    this.logs = logs;
  }

  /** Records an answer that has found a difference. */
  public Verdict record(ScopeId scope, Answer answer) {
    Streak before = streaks.remove(scope);
    Optional<SyncReason> reason = findReason(scope, answer);
    Optional<Sum128> digest = links.stateOf(answer.peer(), scope).map(SharedScopeState::digest);
    if (reason.isEmpty() || digest.isEmpty()) {
      return Verdict.UNDECIDED;
    }
    if (before != null && !before.localDigest().equals(digest.get())) {
      return Verdict.PROGRESSING;
    }
    int answers = before == null ? 1 : before.answers() + 1;
    streaks.put(scope, new Streak(reason.get(), digest.get(), answers));
    return answers < ANSWERS_MIN ? Verdict.UNDECIDED : Verdict.REFUSED;
  }

  private Optional<SyncReason> findReason(ScopeId scope, Answer answer) {
    if (quotas.hasStoreFailed(scope)) {
      return Optional.of(SyncReason.STORE_FAILED);
    }
    return answer.has(Flag.OVER_QUOTA) || quotas.hasRefused(scope)
        ? Optional.of(SyncReason.QUOTA)
        : logs.refusalOfJoin(scope);
  }

  /** Returns the refused scopes, each with the reason. */
  public Map<ScopeId, SyncReason> refusals() {
    Map<ScopeId, SyncReason> all = new HashMap<>();
    streaks.forEach(
        (scope, streak) -> {
          if (streak.answers() >= ANSWERS_MIN) {
            all.put(scope, streak.reason());
          }
        });
    return all;
  }

  public void reset(ScopeId scope) {
    streaks.remove(scope);
  }
}
