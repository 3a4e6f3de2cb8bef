package dev.pleach.dag.sync.internal.compare;

import dev.pleach.dag.internal.BoundedFifoMap;
import dev.pleach.dag.sync.internal.ErrorCode;
import dev.pleach.dag.sync.internal.Message;
import dev.pleach.dag.sync.internal.PackedItems;
import dev.pleach.dag.sync.internal.session.BulkSource;
import dev.pleach.dag.sync.internal.session.Exchange;
import dev.pleach.dag.sync.internal.session.SessionContext;
import dev.pleach.dag.sync.internal.session.SharedScope;
import dev.pleach.dag.sync.internal.session.SharedScopes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Tracks the scope comparisons that are in progress with the peer, at most one for each scope. */
public final class ActiveScopeComparisons {
  private static final int ANSWERED_MAX = 256;

  private final SessionContext context;
  private final Map<Long, ScopeComparison> open = new LinkedHashMap<>();

  /** The ids of recently answered comparisons. */
  private final Map<Long, Boolean> answered = new BoundedFifoMap<>(ANSWERED_MAX);

  ActiveScopeComparisons(SessionContext context) {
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

  void begin(ScopeComparison comparison) {
    open.put(comparison.xid(), comparison);
    answered.remove(comparison.xid()); // the comparison may restart after a message loss
    if (comparison instanceof BulkSource source) {
      context.outbox().addSource(source);
    }
    for (SharedScope scope : comparison.scopes()) {
      scope.beginComparison(comparison);
      scope.markChanged();
    }
  }

  void end(ScopeComparison comparison) {
    open.remove(comparison.xid());
    comparison.release();
    if (comparison instanceof BulkSource source) {
      context.outbox().removeSource(source);
    }
    comparison.scopes().forEach(scope -> scope.endComparison(comparison));
    if (comparison instanceof ScopeSketchReceiver) {
      markAnswered(comparison.xid()); // a list, in contrast, may restart under its id
    }
  }

  /** Ends the current comparison of a scope so that a preferred one can replace it. */
  void end(SharedScope scope) {
    scope.comparison().ifPresent(comparison -> end((ScopeComparison) comparison));
  }

  /** Returns true if this side initiated the current comparison of the scope. */
  boolean isLocallyInitiated(SharedScope scope) {
    return scope
        .comparison()
        .filter(comparison -> !context.isPeersXid(comparison.xid()))
        .isPresent();
  }

  /** Records that a comparison that the peer initiated needs no further answer. */
  void markAnswered(long xid) {
    answered.put(xid, true);
  }

  boolean isAnswered(long xid) {
    return answered.containsKey(xid);
  }

  /**
   * Sends an empty final SCOPE_DIFF and returns true if the comparison was already answered. The
   * earlier answer is late or was lost, but the work that the comparison triggered was not lost.
   */
  boolean replyIfAnswered(long xid) {
    if (isAnswered(xid)) {
      PackedItems none = PackedItems.none(PackedItems.NAME_BYTES);
      context.outbox().sendControl(new Message.ScopeDiff(xid, true, none));
    }
    return isAnswered(xid);
  }

  /** Ends the comparisons of scopes that are no longer shared. */
  public void dropUnshared(SharedScopes shared) {
    for (ScopeComparison comparison : List.copyOf(open.values())) {
      if (!comparison.scopes().stream().allMatch(shared::isShared)) {
        context.resetExchange(comparison.xid(), ErrorCode.DENIED);
        end(comparison);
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
    for (ScopeComparison comparison : open.values()) {
      next = Math.min(next, comparison.deadline());
    }
    return next;
  }

  /** Retries or abandons the comparisons whose deadline is at most {@code expired}. */
  public void retry(long expired, boolean isBusy) {
    for (ScopeComparison comparison : List.copyOf(open.values())) {
      if (comparison.deadline() <= expired && !comparison.retry(isBusy)) {
        end(comparison);
      }
    }
  }
}
