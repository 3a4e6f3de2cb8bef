package dev.pleach.dag.sync.internal.documents;

import dev.pleach.dag.sync.Message;
import dev.pleach.dag.sync.internal.session.ExchangeTimers;

/**
 * Tracks how far the peer has got in answering this side's requests. The peer handles requests in
 * order, so a request is not considered lost while earlier requests are still being answered.
 * Repeating the request would only add to the peer's load.
 */
final class Questions {
  /**
   * The time without an answer or a DONE after which the outstanding requests may have been lost.
   */
  private static final long STANDSTILL_NANOS = 3 * ExchangeTimers.SECOND;

  private long asked;
  private long answered;
  private long movedAt = Long.MIN_VALUE;

  /**
   * Returns the sequence number of an exchange's last request after the exchange sends a message.
   */
  long after(long question, Message sent) {
    boolean isQuestion =
        sent instanceof Message.DocOpen
            || sent instanceof Message.Need
            || (sent instanceof Message.DocDelta delta && !delta.wants().isEmpty());
    return isQuestion ? ++asked : question;
  }

  /** Records that the peer has reached the last request or the end of an exchange. */
  void heard(OpenExchange open, Message message, long now) {
    boolean isAnswer = message.xid() == open.exchange.xid() && open.question > answered;
    answered = isAnswer ? open.question : answered;
    movedAt = isAnswer || message instanceof Message.Done ? now : movedAt;
  }

  /** Returns true if the peer has not reached the request yet but is making progress. */
  boolean isStillToCome(long question, long now) {
    boolean isMoving = movedAt != Long.MIN_VALUE && now - movedAt < STANDSTILL_NANOS;
    return isMoving && question > answered;
  }
}
