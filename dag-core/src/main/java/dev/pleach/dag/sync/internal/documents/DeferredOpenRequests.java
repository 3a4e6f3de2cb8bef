package dev.pleach.dag.sync.internal.documents;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.sync.internal.Message;
import dev.pleach.dag.sync.internal.session.CreditCharge;
import dev.pleach.dag.sync.internal.session.ExchangeTimers;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Queues the peer's DOC_OPEN requests, the latest for each document, until the memory use for the
 * peer drops and the received blocks of the document are stored. The credit for a queued request is
 * withheld, which keeps the queue small.
 */
public final class DeferredOpenRequests {
  /**
   * The maximum total size of the queued requests. The limit is only a fraction of the receive
   * window, so the queued requests never exhaust the window.
   */
  static final long BYTES_MAX = 1 << 18;

  /** The maximum time that a request stays queued. The peer has given up long before. */
  private static final long WAIT_MAX = ExchangeTimers.PROGRESS_MAX;

  /** A queued DOC_OPEN, and the credit that is returned after the request is handled. */
  record Request(Message.DocOpen message, CreditCharge charge, long since) {}

  private final Map<DocumentId, Request> waiting = new LinkedHashMap<>();
  private long bytes;

  /**
   * Queues a request, replacing an earlier one for its document. Returns false if the queue is
   * full.
   */
  boolean add(Message.DocOpen message, CreditCharge charge, long now) {
    remove(message.document()).ifPresent(older -> older.charge().release());
    if (bytes + charge.bytes() > BYTES_MAX || waiting.size() == DocumentExchangeManager.OPEN_MAX) {
      return false;
    }
    charge.retain();
    bytes += charge.bytes();
    waiting.put(message.document(), new Request(message, charge, now));
    return true;
  }

  private Optional<Request> remove(DocumentId document) {
    Optional<Request> removed = Optional.ofNullable(waiting.remove(document));
    removed.ifPresent(request -> bytes -= request.charge().bytes());
    return removed;
  }

  /** Returns the document of the oldest request, or empty if no request is queued. */
  Optional<DocumentId> oldestDocument() {
    return waiting.isEmpty() ? Optional.empty() : Optional.of(waiting.keySet().iterator().next());
  }

  /** Removes and returns the oldest request that has not expired. */
  Optional<Request> next(long now) {
    while (!waiting.isEmpty()) {
      Optional<Request> oldest = remove(waiting.keySet().iterator().next());
      if (oldest.isPresent() && now - oldest.get().since() < WAIT_MAX) {
        return oldest;
      }
      oldest.ifPresent(old -> old.charge().release());
    }
    return Optional.empty();
  }

  void clear() {
    waiting.values().forEach(queued -> queued.charge().release());
    waiting.clear();
    bytes = 0;
  }
}
