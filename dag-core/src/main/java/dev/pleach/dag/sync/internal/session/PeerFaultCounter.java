package dev.pleach.dag.sync.internal.session;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.FaultCause;
import dev.pleach.dag.internal.BoundedFifoMap;
import dev.pleach.dag.sync.internal.ErrorCode;
import dev.pleach.dag.sync.internal.Message;
import dev.pleach.dag.sync.internal.SessionOutput;
import java.util.EnumMap;
import java.util.Map;

/**
 * Counts suspicious events that either a misbehaving peer or message loss can cause, and reports a
 * fault if they repeat. Events are counted by cause, and a success resets the counts. A fault is
 * reported when an event occurs more often in a row than an honest peer would cause in a network
 * that loses three of ten frames. The fault is reported again each time the count doubles.
 */
public final class PeerFaultCounter {
  /** The limit for consecutive exchanges that fail although the peer responds. */
  static final int FAILURES_MAX = 12;

  /** The limit for consecutive false claims, in which heads are announced but not delivered. */
  public static final int CLAIMS_MAX = 8;

  /** The limit for consecutive DOC_OPENs of one document that have no result. */
  static final int OPENINGS_MAX = 32;

  /** The limit for messages whose exchange id cannot belong to an exchange of the peer. */
  static final int UNEXPECTED_MAX = 64;

  /**
   * The silence after which a peer becomes suspect. An honest peer sends its digests every 60 s.
   */
  static final long SILENCE = 120 * ExchangeTimers.SECOND;

  static final long SILENCE_CONFIRMED = 60 * ExchangeTimers.SECOND;

  private static final int DOCUMENTS_MAX = 1_024;

  private final SessionContext context;
  private final Map<FaultCause, Integer> consecutive = new EnumMap<>(FaultCause.class);
  private final Map<DocumentId, Integer> openCounts = new BoundedFifoMap<>(DOCUMENTS_MAX);
  private boolean hasReceivedSinceFailure;
  private boolean isSuspected;
  private long silenceAt = Long.MAX_VALUE;

  PeerFaultCounter(SessionContext context) {
    this.context = context;
  }

  // ---- silence

  /** Records that a frame has arrived or that the connection has just started. */
  public void recordActivity() {
    hasReceivedSinceFailure = true;
    isSuspected = false;
    silenceAt = context.now() + SILENCE;
  }

  /** Returns the time at which {@link #onSilence} must be called. */
  public long silenceDeadline() {
    return silenceAt;
  }

  /**
   * Handles a long silence of the peer. A machine that wakes from sleep finds all peers silent, so
   * a fault is reported only after a second check.
   */
  public void onSilence() {
    if (isSuspected) {
      fault(FaultCause.STALLING, "sends no messages");
      silenceAt = context.now() + SILENCE + SILENCE_CONFIRMED;
      isSuspected = false;
    } else {
      isSuspected = true;
      silenceAt = context.now() + SILENCE_CONFIRMED;
    }
  }

  // ---- exchanges

  /** Resets the counts because a document is in sync or blocks were received. */
  public void recordSuccess(DocumentId document) {
    openCounts.remove(document);
    consecutive.clear();
  }

  /** Records that the peer opens a document that this side serves. */
  public void recordOpen(DocumentId document) {
    int times = openCounts.merge(document, 1, Integer::sum);
    if (isDue(times, OPENINGS_MAX)) {
      fault(FaultCause.REPETITION, "opened one document " + times + " times without a result");
    }
  }

  /**
   * Records a message of an exchange. An ACK or DONE means that the peer may have stored the blocks
   * that it received, and resets the document's count of DOC_OPENs.
   */
  public void recordMessage(Message message, DocumentId document) {
    if (message instanceof Message.Ack || message instanceof Message.Done) {
      openCounts.remove(document);
    }
  }

  /** Records that an exchange had no result for a reason that is not the peer's fault. */
  public void recordExcusedExchange(DocumentId document) {
    openCounts.remove(document);
  }

  /** Records a failed exchange. */
  public void recordFailure(ErrorCode code, boolean isPeersFault, String reason) {
    boolean isGrave = isPeersFault && code == ErrorCode.GARBAGE;
    if (isGrave) {
      context.reportFault(SessionOutput.Severity.GRAVE, FaultCause.GARBAGE, reason);
    } else if (isPeersFault) {
      count(FaultCause.FALSE_CLAIMS, CLAIMS_MAX, reason);
    } else if (hasReceivedSinceFailure) {
      hasReceivedSinceFailure = false;
      count(FaultCause.STALLING, FAILURES_MAX, "exchanges fail without a result");
    }
  }

  /** Records a message that belongs to no valid exchange. */
  public void recordUnexpected(String reason) {
    count(FaultCause.CONFUSION, UNEXPECTED_MAX, reason);
  }

  private void count(FaultCause cause, int limit, String reason) {
    int times = consecutive.merge(cause, 1, Integer::sum);
    if (isDue(times, limit)) {
      fault(cause, times + " times in a row: " + reason);
    }
  }

  private static boolean isDue(int times, int limit) {
    return times >= limit && times % limit == 0 && Integer.bitCount(times / limit) == 1;
  }

  private void fault(FaultCause cause, String reason) {
    context.reportFault(SessionOutput.Severity.MINOR, cause, reason);
  }
}
