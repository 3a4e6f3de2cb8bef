package dev.pleach.dag.sync.internal.documents;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.internal.BoundedFifoMap;
import dev.pleach.dag.internal.ExponentialBackoff;
import dev.pleach.dag.sync.internal.ErrorCode;
import dev.pleach.dag.sync.internal.exchange.ExchangeEffect;
import dev.pleach.dag.sync.internal.session.ExchangeTimers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Computes the exponential backoff for documents whose exchange with the peer has failed. */
final class DocumentBackoff {
  private static final int DOCUMENTS_MAX = 1_024;
  private static final long FIRST_DELAY = 5 * ExchangeTimers.SECOND;
  private static final long DELAY_MAX = 600 * ExchangeTimers.SECOND;

  /** The maximum delay after a failure that message loss may have caused. */
  private static final long TRANSIENT_DELAY_MAX = 10 * ExchangeTimers.SECOND;

  private record Failures(int count, long until, boolean isRefusal) {}

  private final Map<DocumentId, Failures> failures = new BoundedFifoMap<>(DOCUMENTS_MAX);

  /** Records a failure and returns the earliest time of the next attempt. */
  long recordFailure(DocumentId document, ExchangeEffect.Failed failed, long now) {
    Failures before = failures.get(document);
    int count = before == null ? 1 : before.count() + 1;
    boolean isRefusal = failed.code() == ErrorCode.BUSY;
    long delayMax = failed.isPeersFault() || isRefusal ? DELAY_MAX : TRANSIENT_DELAY_MAX;
    long delay = ExponentialBackoff.delay(FIRST_DELAY, count - 1, delayMax);
    failures.put(document, new Failures(count, now + delay, isRefusal));
    return now + delay;
  }

  /** Returns true while a document waits because one side has refused its blocks. */
  boolean isRefused(DocumentId document, long now) {
    Failures found = failures.get(document);
    return found != null && found.isRefusal() && now < found.until();
  }

  /** Ends the backoff of the matching documents that one side has refused, and returns them. */
  List<DocumentId> removeRefused(Predicate<DocumentId> filter) {
    if (failures.isEmpty()) {
      return List.of();
    }
    List<DocumentId> refused = new ArrayList<>();
    failures.forEach(
        (document, found) -> {
          if (found.isRefusal() && filter.test(document)) {
            refused.add(document);
          }
        });
    refused.forEach(failures::remove);
    return Collections.unmodifiableList(refused);
  }

  void recordSuccess(DocumentId document) {
    failures.remove(document);
  }

  /**
   * Returns the earliest time at which the document may be synced, which is {@code now} or later.
   */
  long notBefore(DocumentId document, long now) {
    return Math.max(now, failures.getOrDefault(document, new Failures(0, now, false)).until());
  }
}
