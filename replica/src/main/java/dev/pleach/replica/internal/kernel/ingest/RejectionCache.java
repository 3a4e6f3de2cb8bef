package dev.pleach.replica.internal.kernel.ingest;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Rejection;
import dev.pleach.dag.internal.BoundedFifoMap;
import java.util.Map;
import java.util.Optional;

/**
 * Caches permanent block rejections by CID, and evicts the oldest first. An eviction only causes
 * the block to be validated again.
 */
public final class RejectionCache {
  private final Map<Cid, Rejection> rejections;

  public RejectionCache(int max) {
    rejections = new BoundedFifoMap<>(max);
  }

  void add(Cid cid, Rejection rejection) {
    if (rejection.isLasting()) {
      rejections.put(cid, rejection);
    }
  }

  Optional<Rejection> find(Cid cid) {
    return Optional.ofNullable(rejections.get(cid));
  }
}
