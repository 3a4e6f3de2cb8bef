package dev.pleach.dag.sync.internal.documents;

import dev.pleach.dag.BoundedFifoMap;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ExponentialBackoff;
import dev.pleach.dag.sync.internal.session.ExchangeTimers;
import java.util.Map;

/** Computes the exponential backoff for documents whose exchange with the peer has failed. */
final class DocumentBackoff {
  private static final int DOCUMENTS_MAX = 1_024;
  private static final long FIRST_DELAY = 5 * ExchangeTimers.SECOND;
  private static final long DELAY_MAX = 600 * ExchangeTimers.SECOND;

  /**
   * The maximum delay after a failure that message loss or a temporarily busy peer may have caused.
   */
  private static final long TRANSIENT_DELAY_MAX = 10 * ExchangeTimers.SECOND;

  private record Failures(int count, long until) {}

  private final Map<DocumentId, Failures> failures = new BoundedFifoMap<>(DOCUMENTS_MAX);

  /** Records a failure and returns the earliest time of the next attempt. */
  long recordFailure(DocumentId document, boolean isPeersFault, long now) {
    int count = failures.getOrDefault(document, new Failures(0, now)).count() + 1;
    long delayMax = isPeersFault ? DELAY_MAX : TRANSIENT_DELAY_MAX;
    long delay = ExponentialBackoff.delay(FIRST_DELAY, count - 1, delayMax);
    failures.put(document, new Failures(count, now + delay));
    return now + delay;
  }

  void recordSuccess(DocumentId document) {
    failures.remove(document);
  }

  /**
   * Returns the earliest time at which the document may be synced, which is {@code now} or later.
   */
  long notBefore(DocumentId document, long now) {
    return Math.max(now, failures.getOrDefault(document, new Failures(0, now)).until());
  }
}
