package dev.pleach.dag.sync.internal.documents;

import dev.pleach.dag.BoundedFifoMap;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.sync.internal.session.ExchangeTimers;
import dev.pleach.dag.sync.internal.session.SharedScope;
import java.util.Map;

/**
 * Schedules exchanges for the new documents that this side could not store, for example because the
 * disk was full. The peer cannot know when the store works again, and repeats its own pushes with
 * delays of up to an hour.
 *
 * <p>Only one document is retried per interval. Each completed document allows two more retries at
 * once.
 */
final class RefusedDocuments {
  /** The peer throttles the pushes of at most this many documents of a scope. */
  private static final int DOCUMENTS_MAX = 16_384;

  private static final long RETRY_INTERVAL = 20 * ExchangeTimers.SECOND;

  /** A refused document. An exchange does not transfer the name, which the store needs. */
  record Entry(SharedScope scope, DocumentName name) {}

  /** The documents in the order of their next retries. */
  private final Map<DocumentId, Entry> entries = new BoundedFifoMap<>(DOCUMENTS_MAX);

  private long retryAt;
  private int immediateRetries;

  void add(SharedScope scope, DocumentName name, long now) {
    if (entries.isEmpty()) {
      retryAt = now + RETRY_INTERVAL;
    }
    entries.put(name.documentId(), new Entry(scope, name));
    immediateRetries = 0;
  }

  /** Removes a document that is stored, or that can no longer be requested. */
  void complete(DocumentId document) {
    if (entries.remove(document) != null) {
      immediateRetries = Math.min(immediateRetries + 2, entries.size());
    }
  }

  /** Returns the time of the next retry, or {@code Long.MAX_VALUE} if there is no document. */
  long nextAt(long now) {
    if (entries.isEmpty()) {
      return Long.MAX_VALUE;
    }
    return immediateRetries > 0 ? now : retryAt;
  }

  /** Returns the next document to retry, and moves the document to the end of the queue. */
  Entry next(long now) {
    Entry entry = entries.values().iterator().next();
    entries.remove(entry.name().documentId());
    entries.put(entry.name().documentId(), entry);
    immediateRetries = Math.max(0, immediateRetries - 1);
    retryAt = now + RETRY_INTERVAL;
    return entry;
  }
}
