package dev.pleach.dag.sync.internal.compare;

import dev.pleach.dag.sync.ErrorCode;
import dev.pleach.dag.sync.Message;
import dev.pleach.dag.sync.PackedItems;
import dev.pleach.dag.sync.internal.session.BulkSource;
import dev.pleach.dag.sync.internal.session.Exchange;
import dev.pleach.dag.sync.internal.session.LatestMap;
import dev.pleach.dag.sync.internal.session.SessionContext;
import dev.pleach.dag.sync.internal.session.SharedScope;
import dev.pleach.dag.sync.internal.session.SharedScopes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Tracks the scope comparisons that are in progress with the peer, at most one for each scope. */
public final class ScopeComparisons {
  private static final int ANSWERED_MAX = 256;

  private final SessionContext context;
  private final Map<Long, ScopeComparison> open = new LinkedHashMap<>();

  /** The ids of recently answered comparisons. */
  private final Map<Long, Boolean> answered = new LatestMap<>(ANSWERED_MAX);

  ScopeComparisons(SessionContext context) {
    this.context = context;
  }

  public boolean isIdle() {
    return open.isEmpty();
  }

  public Optional<Exchange> exchange(long xid) {
    return Optional.ofNullable(open.get(xid));
  }

  /** Returns the comparison with the given id, or empty if there is none of the given class. */
  <C extends ScopeComparison> Optional<C> find(long xid, Class<C> kind) {
    return Optional.ofNullable(open.get(xid)).filter(kind::isInstance).map(kind::cast);
  }

  void begin(ScopeComparison one) {
    open.put(one.xid(), one);
    answered.remove(one.xid()); // the comparison may restart after a message loss
    if (one instanceof BulkSource source) {
      context.outbox().addSource(source);
    }
    for (SharedScope scope : one.scopes()) {
      scope.comparisonBegins(one);
      scope.moved();
    }
  }

  void end(ScopeComparison one) {
    open.remove(one.xid());
    one.release();
    if (one instanceof BulkSource source) {
      context.outbox().removeSource(source);
    }
    one.scopes().forEach(scope -> scope.comparisonEnds(one));
    if (one instanceof SketchTarget) {
      answered(one.xid()); // a list, in contrast, may restart under its id
    }
  }

  /** Ends the current comparison of a scope so that a preferred one can replace it. */
  void end(SharedScope scope) {
    scope.comparison().ifPresent(one -> end((ScopeComparison) one));
  }

  /** Returns true if this side initiated the current comparison of the scope. */
  boolean isOurs(SharedScope scope) {
    return scope.comparison().filter(one -> !context.isPeersXid(one.xid())).isPresent();
  }

  /** Records that a comparison that the peer initiated needs no further answer. */
  void answered(long xid) {
    answered.put(xid, true);
  }

  boolean isAnswered(long xid) {
    return answered.containsKey(xid);
  }

  /**
   * Sends an empty final SCOPE_DIFF and returns true if the comparison was already answered. The
   * earlier answer is late or was lost, but the work that the comparison triggered was not lost.
   */
  boolean isAnsweredAgain(long xid) {
    if (isAnswered(xid)) {
      PackedItems none = PackedItems.none(PackedItems.NAME_BYTES);
      context.outbox().control(new Message.ScopeDiff(xid, true, none, List.of(), List.of()));
    }
    return isAnswered(xid);
  }

  /** Ends the comparisons of scopes that are no longer shared. */
  public void dropUnshared(SharedScopes shared) {
    for (ScopeComparison one : List.copyOf(open.values())) {
      if (!one.scopes().stream().allMatch(shared::isShared)) {
        context.resetExchange(one.xid(), ErrorCode.DENIED);
        end(one);
      }
    }
  }

  /** Ends all comparisons because the peer is not reading. */
  public void suspend() {
    List.copyOf(open.values()).forEach(this::end);
  }

  /** Returns the time at which {@link #retry} must be called. */
  public long retryAt() {
    long next = Long.MAX_VALUE;
    for (ScopeComparison one : open.values()) {
      next = Math.min(next, one.deadline());
    }
    return next;
  }

  /** Retries or abandons the comparisons whose deadline has passed. */
  public void retry(boolean isBusy) {
    for (ScopeComparison one : List.copyOf(open.values())) {
      if (one.deadline() <= context.now() && !one.tryAgain(isBusy)) {
        end(one);
      }
    }
  }
}
