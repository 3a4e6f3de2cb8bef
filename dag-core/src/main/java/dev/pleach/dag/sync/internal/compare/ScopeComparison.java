package dev.pleach.dag.sync.internal.compare;

import dev.pleach.dag.sync.internal.session.Exchange;
import dev.pleach.dag.sync.internal.session.ExchangeCredit;
import dev.pleach.dag.sync.internal.session.ExchangeTimers;
import dev.pleach.dag.sync.internal.session.SessionContext;
import dev.pleach.dag.sync.internal.session.SharedScope;
import java.util.List;
import java.util.Optional;

/**
 * The base class for one side of a scope comparison, which tracks its credit and timeout. The
 * initiator sends its documents and resends them if no answer arrives. The responder answers, and
 * gives up after a timeout.
 */
abstract class ScopeComparison implements Exchange {
  private static final int TRIES_MAX = 3;

  final SessionContext context;
  final List<SharedScope> scopes;
  private final long xid;
  private final ExchangeCredit credit;
  private int tries;
  private long deadline;

  ScopeComparison(SessionContext context, long xid, List<SharedScope> scopes) {
    this.context = context;
    this.xid = xid;
    this.scopes = List.copyOf(scopes);
    this.credit = ExchangeCredit.ofExchange(context.options());
  }

  @Override
  public final long xid() {
    return xid;
  }

  @Override
  public final ExchangeCredit credit() {
    return credit;
  }

  public final Optional<ExchangeCredit> bulkCredit() {
    return Optional.of(credit);
  }

  final List<SharedScope> scopes() {
    return scopes;
  }

  private boolean isResponder() {
    return context.isPeersXid(xid);
  }

  /** Extends the deadline because the comparison is active. */
  final void extendDeadline() {
    long timeout =
        Math.max(4 * context.conservativeRtt(), ExchangeTimers.SECOND) << Math.min(tries, 5);
    deadline =
        context.now()
            + (isResponder()
                ? 4 * Math.max(4 * context.rtt(), ExchangeTimers.SECOND)
                : ExchangeTimers.jitter(timeout, context.random()));
  }

  final long deadline() {
    return deadline;
  }

  /** Handles a timeout. Returns false if the comparison must be abandoned. */
  final boolean retry(boolean isBusy) {
    if (isResponder()) {
      return false;
    }
    if (isBusy) {
      extendDeadline();
      return true;
    }
    tries++;
    restart();
    return tries < TRIES_MAX;
  }

  /** Sends everything again from the beginning. */
  void restart() {}

  /** Releases the data that is buffered for sending. */
  void release() {}
}
