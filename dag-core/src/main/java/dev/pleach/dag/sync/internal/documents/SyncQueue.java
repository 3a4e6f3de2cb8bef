package dev.pleach.dag.sync.internal.documents;

import dev.pleach.dag.DocumentId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/** A queue of documents to sync, ordered by due time. Each document is queued at most once. */
final class SyncQueue {
  /** The maximum queue length. Further documents are left to the next scope comparison. */
  static final int QUEUED_MAX = 1 << 14;

  private record QueuedDocument(DocumentId document, long at, long number) {}

  private final Map<DocumentId, QueuedDocument> byDocument = new HashMap<>();
  private final TreeSet<QueuedDocument> inOrder =
      new TreeSet<>(
          Comparator.comparingLong(QueuedDocument::at).thenComparingLong(QueuedDocument::number));
  private long nextNumber;

  /** Queues a document, unless it is already due earlier. Returns true if it was newly added. */
  boolean add(DocumentId document, long at) {
    QueuedDocument before = byDocument.get(document);
    if (before != null && before.at() <= at || isFull()) {
      return false;
    }
    remove(document);
    QueuedDocument entry = new QueuedDocument(document, at, nextNumber++);
    byDocument.put(document, entry);
    inOrder.add(entry);
    return before == null;
  }

  boolean isFull() {
    return byDocument.size() >= QUEUED_MAX;
  }

  void clear() {
    byDocument.clear();
    inOrder.clear();
  }

  void remove(DocumentId document) {
    QueuedDocument entry = byDocument.remove(document);
    if (entry != null) {
      inOrder.remove(entry);
    }
  }

  /** Removes and returns the document that has been due longest, or empty if none is due. */
  Optional<DocumentId> pollDue(long now) {
    if (nextAt() > now) {
      return Optional.empty();
    }
    DocumentId next = inOrder.first().document();
    remove(next);
    return Optional.of(next);
  }

  /** Returns the earliest due time, or {@code Long.MAX_VALUE} if the queue is empty. */
  long nextAt() {
    return inOrder.isEmpty() ? Long.MAX_VALUE : inOrder.first().at();
  }

  int size() {
    return byDocument.size();
  }
}
