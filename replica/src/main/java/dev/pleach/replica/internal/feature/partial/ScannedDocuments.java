package dev.pleach.replica.internal.feature.partial;

import dev.pleach.dag.DocumentId;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tracks the documents of one scope that have arrived hidden during a scan. Must be used only on
 * the engine thread.
 */
final class ScannedDocuments {
  /** The intended size of a page, and the total size of the retained large documents. */
  private static final long BYTES_MAX = 4 << 20;

  private static final long LARGE_BYTES_MIN = 8 << 10;

  /** The received bytes of each document. */
  private final Map<DocumentId, Long> sizes = new LinkedHashMap<>();

  /** The documents that the host would send again if they were deleted now. */
  private final Set<DocumentId> inPage = new LinkedHashSet<>();

  /**
   * The documents that the cursor has passed. A deletion during the transfer of the next page would
   * outdate the comparison, which the session repeats only after seconds.
   */
  private final Set<DocumentId> passed = new LinkedHashSet<>();

  /** The large documents that have changed recently. An edit of these documents is sent alone. */
  private final Set<DocumentId> large = new LinkedHashSet<>();

  /** Records the arrival of blocks. */
  void add(DocumentId document, long bytes) {
    sizes.merge(document, bytes, Long::sum);
    inPage.add(document);
  }

  /** Must be called when a document is shown, edited or deleted. */
  void remove(DocumentId document) {
    sizes.remove(document);
    inPage.remove(document);
    passed.remove(document);
    large.remove(document);
  }

  boolean contains(DocumentId document) {
    return sizes.containsKey(document);
  }

  boolean isEmpty() {
    return sizes.isEmpty();
  }

  /** Returns true if a document must not be deleted yet. */
  boolean isRetained(DocumentId document) {
    return inPage.contains(document) || passed.contains(document) || large.contains(document);
  }

  private long bytesOf(Set<DocumentId> documents) {
    return documents.stream().mapToLong(one -> sizes.getOrDefault(one, 0L)).sum();
  }

  /** Returns how many documents like those of the current page fit into a page. */
  long fittingCount() {
    long bytes = bytesOf(inPage);
    return bytes == 0 ? Long.MAX_VALUE : Math.max(1, BYTES_MAX * inPage.size() / bytes);
  }

  /**
   * Records that the cursor has passed the current page.
   *
   * @param hasRecentChanges true if the page is at the end of the host's change log
   */
  void endPage(boolean hasRecentChanges) {
    for (DocumentId document : inPage) {
      large.remove(document);
      boolean isRetained = hasRecentChanges && sizes.getOrDefault(document, 0L) >= LARGE_BYTES_MIN;
      (isRetained ? large : passed).add(document);
    }
    inPage.clear();
    long excess = bytesOf(large) - BYTES_MAX;
    for (Iterator<DocumentId> oldest = large.iterator(); excess > 0; oldest.remove()) {
      DocumentId document = oldest.next();
      excess -= sizes.getOrDefault(document, 0L);
      passed.add(document);
    }
  }

  /** Returns the passed documents, which may be deleted from now on. */
  List<DocumentId> releasePassed() {
    List<DocumentId> released = List.copyOf(passed);
    passed.clear();
    return released;
  }
}
