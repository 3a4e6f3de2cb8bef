package dev.pleach.replica.internal.feature.attachment.hosting;

import dev.pleach.dag.Digest;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * Caches in memory the hash of the range in which a host has last listed an attachment as complete.
 * A subscriber cannot compute the hash of a range, because the range includes the attachments of
 * other documents. An entry is a fact about the hash, and so never becomes false: any host that
 * answers with the same hash has the attachment. Must be used only on the engine thread.
 */
public final class ListedRanges {
  /** Limits the cache to about 2 MB. */
  private static final int ATTACHMENTS_MAX = 16_384;

  private final Map<Digest, Digest> rangeHashes = new HashMap<>();

  void put(Digest id, Digest rangeHash) {
    if (rangeHashes.size() == ATTACHMENTS_MAX && !rangeHashes.containsKey(id)) {
      rangeHashes.clear();
    }
    rangeHashes.put(id, rangeHash);
  }

  /** Returns true if a range is known to list all the attachments as complete. */
  boolean containsAll(Digest rangeHash, Collection<Digest> ids) {
    return ids.stream().allMatch(id -> rangeHash.equals(rangeHashes.get(id)));
  }
}
