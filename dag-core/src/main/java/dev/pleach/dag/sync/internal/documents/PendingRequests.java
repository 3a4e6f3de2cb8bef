package dev.pleach.dag.sync.internal.documents;

import dev.pleach.dag.sync.internal.Message;
import dev.pleach.dag.sync.internal.session.ExchangeTimers;

/**
 * Tracks how far the peer has got in answering this side's requests. The peer handles requests in
 * order, so a request is not considered lost while earlier requests are still being answered.
 * Repeating the request would only add to the peer's load.
 */
final class PendingRequests {
  /**
   * The time without an answer or a DONE after which the outstanding requests may have been lost.
   */
  private static final long STANDSTILL_NANOS = 3 * ExchangeTimers.SECOND;

  private long lastSent;
  private long lastAnswered;
  private long lastProgressAt = Long.MIN_VALUE;

  /**
   * Returns the sequence number of an exchange's last request after the exchange sends a message.
   */
  long recordSent(long request, Message sent) {
    boolean isRequest =
        sent instanceof Message.DocOpen
            || sent instanceof Message.Need
            || (sent instanceof Message.DocDelta delta && !delta.wants().isEmpty());
    return isRequest ? ++lastSent : request;
  }

  /** Records that the peer has reached the last request or the end of an exchange. */
  void recordReceived(OpenExchange open, Message message, long now) {
    boolean isAnswer = message.xid() == open.exchange.xid() && open.lastRequest > lastAnswered;
    lastAnswered = isAnswer ? open.lastRequest : lastAnswered;
    lastProgressAt = isAnswer || message instanceof Message.Done ? now : lastProgressAt;
  }

  /** Returns true if the peer has not reached the request yet but is making progress. */
  boolean isQueuedAtPeer(long request, long now) {
    boolean isProgressing =
        lastProgressAt != Long.MIN_VALUE && now - lastProgressAt < STANDSTILL_NANOS;
    return isProgressing && request > lastAnswered;
  }
}
