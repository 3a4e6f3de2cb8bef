package dev.pleach.dag.sync.internal.documents;

import dev.pleach.dag.DocumentId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/** A queue of documents to sync, ordered by due time. Each document is queued at most once. */
final class WishList {
  /** The maximum queue length. Further documents are left to the next scope comparison. */
  static final int WISHES_MAX = 1 << 14;

  private record Wish(DocumentId document, long at, long number) {}

  private final Map<DocumentId, Wish> byDocument = new HashMap<>();
  private final TreeSet<Wish> inOrder =
      new TreeSet<>(Comparator.comparingLong(Wish::at).thenComparingLong(Wish::number));
  private long nextNumber;

  /** Queues a document, unless it is already due earlier. Returns true if it was newly added. */
  boolean add(DocumentId document, long at) {
    Wish before = byDocument.get(document);
    if (before != null && before.at() <= at || isFull()) {
      return false;
    }
    remove(document);
    Wish wish = new Wish(document, at, nextNumber++);
    byDocument.put(document, wish);
    inOrder.add(wish);
    return before == null;
  }

  boolean isFull() {
    return byDocument.size() >= WISHES_MAX;
  }

  void clear() {
    byDocument.clear();
    inOrder.clear();
  }

  void remove(DocumentId document) {
    Wish wish = byDocument.remove(document);
    if (wish != null) {
      inOrder.remove(wish);
    }
  }

  /** Removes and returns the document that has been due longest, or empty if none is due. */
  Optional<DocumentId> take(long now) {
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
