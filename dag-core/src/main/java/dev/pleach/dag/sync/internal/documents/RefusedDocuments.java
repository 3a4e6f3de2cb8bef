package dev.pleach.dag.sync.internal.documents;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.internal.BoundedFifoMap;
import dev.pleach.dag.internal.ExponentialBackoff;
import dev.pleach.dag.sync.internal.session.ExchangeTimers;
import dev.pleach.dag.sync.internal.session.SharedScope;
import java.util.Map;
import java.util.Optional;

/**
 * Schedules exchanges for the documents that this side could not store, for example because the
 * disk was full. The peer cannot know when the store works again, and repeats its own attempts with
 * delays of up to an hour.
 *
 * <p>One small and one large document are retried per interval. The retry of a small document is
 * cheap and detects early that the refusals have ended, so only the interval of the large documents
 * grows. Each completed document allows two more retries at once.
 */
final class RefusedDocuments {
  /** The peer throttles the pushes of at most this many documents of a scope. */
  private static final int DOCUMENTS_MAX = 16_384;

  private static final long SMALL_BYTES_MAX = 4_096;
  private static final long RETRY_INTERVAL = 20 * ExchangeTimers.SECOND;
  private static final long LARGE_RETRY_INTERVAL_MAX = 300 * ExchangeTimers.SECOND;

  /** A refused document. An exchange does not transfer the name, which the store needs. */
  record Entry(SharedScope scope, DocumentName name) {}

  /** The documents of one size class, in the order of their next retries. */
  private static final class RetryQueue {
    final Map<DocumentId, Entry> entries = new BoundedFifoMap<>(DOCUMENTS_MAX);
    final long intervalMax;
    long interval;
    long retryAt;

    RetryQueue(long intervalMax) {
      this.intervalMax = intervalMax;
    }

    void add(Entry entry, long now) {
      if (entries.isEmpty()) {
        interval = RETRY_INTERVAL;
        retryAt = now + interval;
      }
      entries.put(entry.name().documentId(), entry);
    }

    long nextAt() {
      return entries.isEmpty() ? Long.MAX_VALUE : retryAt;
    }

    Entry next(long now) {
      Entry entry = entries.values().iterator().next();
      entries.remove(entry.name().documentId());
      entries.put(entry.name().documentId(), entry);
      interval = ExponentialBackoff.next(interval, intervalMax);
      retryAt = now + interval;
      return entry;
    }
  }

  private final RetryQueue small = new RetryQueue(RETRY_INTERVAL);
  private final RetryQueue large = new RetryQueue(LARGE_RETRY_INTERVAL_MAX);
  private int immediateRetries;

  /** Adds a document after the refusal of a message of the given size. */
  void add(SharedScope scope, DocumentName name, long bytes, long now) {
    if (bytes > SMALL_BYTES_MAX || large.entries.containsKey(name.documentId())) {
      small.entries.remove(name.documentId());
      large.add(new Entry(scope, name), now);
    } else {
      small.add(new Entry(scope, name), now);
    }
    immediateRetries = 0;
  }

  Optional<Entry> find(DocumentId document) {
    return Optional.ofNullable(small.entries.getOrDefault(document, large.entries.get(document)));
  }

  /** Removes a document that is stored, or that can no longer be requested. */
  void complete(DocumentId document) {
    if (small.entries.remove(document) != null || large.entries.remove(document) != null) {
      retrySome();
    }
  }

  /** Removes the documents of a scope in which this side lacks nothing. */
  void completeAll(SharedScope scope) {
    if (size() > 0) {
      small.entries.values().removeIf(entry -> entry.scope().equals(scope));
      large.entries.values().removeIf(entry -> entry.scope().equals(scope));
    }
  }

  /**
   * Retries some documents at once, and shortens the interval in case these retries are too early.
   */
  void endBackoff(long now) {
    large.interval = RETRY_INTERVAL / 4; // Each retry doubles the interval.
    large.retryAt = Math.min(large.retryAt, now + large.interval);
    retrySome();
  }

  /** Allows two more retries at once. */
  private void retrySome() {
    immediateRetries = Math.min(immediateRetries + 2, size());
  }

  /** Returns the time of the next retry, or {@code Long.MAX_VALUE} if there is no document. */
  long nextAt(long now) {
    return immediateRetries > 0 && size() > 0 ? now : Math.min(small.nextAt(), large.nextAt());
  }

  /** Returns the next document to retry, and moves the document to the end of its queue. */
  Entry next(long now) {
    boolean isSmall =
        immediateRetries > 0 ? !small.entries.isEmpty() : small.nextAt() <= large.nextAt();
    immediateRetries = Math.max(0, immediateRetries - 1);
    return (isSmall ? small : large).next(now);
  }

  private int size() {
    return small.entries.size() + large.entries.size();
  }
}
