package dev.pleach.replica;

import java.time.Duration;

/**
 * The resource limits and retry delays of a replica.
 *
 * @param documentsHotMax the maximum number of documents whose merged state is cached in memory;
 *     the least recently used document is evicted first
 * @param documentsHotBytesMax the maximum estimated memory of the cached documents, in bytes
 * @param pendingBytesMax the maximum total size of the buffered blocks whose parents are missing,
 *     in bytes
 * @param pendingPeerBytesMax the maximum size of such blocks from one peer, in bytes
 * @param pendingPeerBlocksMax the maximum number of such blocks from one peer
 * @param rejectedMax the maximum number of cached rejections of invalid blocks
 * @param groupCommitMax the maximum number of local edits that share one disk sync
 * @param editsQueuedMax the maximum number of queued local edits; further edits are rejected
 * @param redialFirst the delay after the first failed dial
 * @param redialMax the maximum delay between two dials of a peer that does not respond. The delay
 *     ends early when the network changes, the peer is discovered, or a local write happens
 */
public record ReplicaOptions(
    int documentsHotMax,
    long documentsHotBytesMax,
    long pendingBytesMax,
    long pendingPeerBytesMax,
    int pendingPeerBlocksMax,
    int rejectedMax,
    int groupCommitMax,
    int editsQueuedMax,
    Duration redialFirst,
    Duration redialMax) {

  private static final long MIB = 1L << 20;

  /** Returns the defaults. The document cache may use a quarter of the heap, but at most 1 GiB. */
  public static ReplicaOptions defaults() {
    return new ReplicaOptions(
        4_096,
        Math.min(1_024 * MIB, Math.max(16 * MIB, Runtime.getRuntime().maxMemory() / 4)),
        64 * MIB,
        16 * MIB,
        1_024,
        65_536,
        256,
        65_536,
        Duration.ofMillis(500),
        Duration.ofMinutes(5));
  }

  /** Checks that every limit is positive. */
  public ReplicaOptions {
    if (documentsHotMax < 1
        || documentsHotBytesMax < 1
        || pendingBytesMax < 1
        || pendingPeerBytesMax < 1
        || pendingPeerBlocksMax < 1
        || rejectedMax < 1
        || groupCommitMax < 1
        || editsQueuedMax < 1) {
      throw new IllegalArgumentException("limits must be positive");
    }
    if (redialFirst.isNegative() || redialFirst.isZero() || redialMax.compareTo(redialFirst) < 0) {
      throw new IllegalArgumentException("redialFirst must be positive and at most redialMax");
    }
  }
}
