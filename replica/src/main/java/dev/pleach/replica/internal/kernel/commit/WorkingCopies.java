package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.Block;
import dev.pleach.replica.DocumentEdit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Caches the documents of one transaction with its edits. An evicted copy is rebuilt by repeating
 * the edits. Must be used only on the engine thread.
 */
final class WorkingCopies {
  /** A copy with this many edits is not evicted, because rebuilding would take quadratic time. */
  private static final int PINNING_EDITS = 16;

  private record Copy(CachedDocument document, long baseWeight) {}

  private final DocumentCache documents;
  private final Committer committer;
  private final Map<DocumentName, List<DocumentEdit.Edit>> edits = new HashMap<>();
  private final Map<DocumentName, Copy> evictable = new LinkedHashMap<>();
  private final Map<DocumentName, Copy> pinned = new HashMap<>();
  private long weight;

  /**
   * The document after an edit, the created blocks, and the memory of all other copies in bytes.
   */
  record Result(CachedDocument document, List<Block> created, long otherBytes) {}

  WorkingCopies(DocumentCache documents, Committer committer) {
    this.documents = documents;
    this.committer = committer;
  }

  /** Applies an edit. An edit that throws has no effect. */
  Result apply(DocumentName name, DocumentEdit.Edit edit) {
    List<DocumentEdit.Edit> earlier = edits.computeIfAbsent(name, _ -> new ArrayList<>(1));
    Copy copy = remove(name).orElseGet(() -> rebuild(name, earlier));
    List<Block> created = copy.document().edit(edit);
    earlier.add(edit);
    while (!evictable.isEmpty() && weight > documents.bytesMax() / 8) {
      remove(evictable.keySet().iterator().next());
    }
    (earlier.size() < PINNING_EDITS ? evictable : pinned).put(name, copy);
    weight += weightOf(copy);
    return new Result(copy.document(), created, weight - weightOf(copy));
  }

  /** Discards the last successful edit of a document. */
  void discardLast(DocumentName name) {
    remove(name);
    List<DocumentEdit.Edit> applied = Objects.requireNonNull(edits.get(name));
    applied.remove(applied.size() - 1);
  }

  private Copy rebuild(DocumentName name, List<DocumentEdit.Edit> earlier) {
    committer.prepareEdit(name.documentId());
    CachedDocument base = documents.open(name);
    CachedDocument copy = base.copy();
    long baseWeight = Math.max(0, base.weight() - copy.weight());
    documents.trim();
    earlier.forEach(copy::edit);
    return new Copy(copy, baseWeight);
  }

  private Optional<Copy> remove(DocumentName name) {
    Optional<Copy> copy =
        Optional.ofNullable((pinned.containsKey(name) ? pinned : evictable).remove(name));
    copy.ifPresent(removed -> weight -= weightOf(removed));
    return copy;
  }

  private static long weightOf(Copy copy) {
    return copy.baseWeight() + copy.document().weight();
  }

  void clear() {
    edits.clear();
    evictable.clear();
    pinned.clear();
    weight = 0;
  }
}
