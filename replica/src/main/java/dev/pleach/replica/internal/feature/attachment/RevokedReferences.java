package dev.pleach.replica.internal.feature.attachment;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentName;
import dev.pleach.replica.ChunkSet;
import dev.pleach.replica.internal.kernel.scope.HistoryReader;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Finds the attachments of revoked writes. An admin can accept a revoked write at any time, so its
 * references count as current, although the state of the document lacks them. Must be used only on
 * the engine thread.
 */
final class RevokedReferences {
  private final HistoryReader histories;
  private final ChunkSet.Finder finder;

  RevokedReferences(HistoryReader histories, ChunkSet.Finder finder) {
    this.histories = histories;
    this.finder = finder;
  }

  /** Returns the sets by their ids. Reads the history only if an author has lost rights. */
  Map<Digest, ChunkSet> in(DocumentName name) {
    Set<Cid> hidden =
        histories.hasRestrictedAuthor(name) ? histories.hiddenBlocks(name.documentId()) : Set.of();
    Map<Digest, ChunkSet> found = new HashMap<>();
    for (Cid cid : hidden) {
      finder.in(histories.read(name, cid).payload()).forEach(set -> found.put(set.id(), set));
    }
    return found;
  }
}
