package dev.pleach.replica.internal.kernel.ingest;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.PeerId;
import dev.pleach.replica.ReplicaOptions;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * Buffers the blocks of running exchanges that no signature covers yet, and the blocks that depend
 * on them. A later pack of the same exchange may contain the signed block that authenticates them.
 * A store may retain few signatures, so with many authors thousands of blocks can wait here
 * although no block is missing.
 *
 * <p>The buffer is bounded per peer and in total. If a peer's capacity is exhausted, its oldest
 * other documents are evicted. If the total capacity is exhausted, the documents of the peer with
 * the most buffered bytes are evicted. After that, the newest blocks are dropped. All dropped
 * blocks are requested again.
 *
 * <p>Must be used only on the engine thread.
 */
public final class UnsignedBlockBuffer {
  private final long bytesMax;
  private final long peerBytesMax;
  private final BiPredicate<DocumentId, Cid> isStored;
  private final Map<PeerId, PeerBuffer> byPeer = new HashMap<>();
  private long bytes;

  /** The buffered blocks of one peer. */
  private static final class PeerBuffer {
    private final LinkedHashMap<DocumentId, UnsignedDocumentBuffer> documents =
        new LinkedHashMap<>();
    private long bytes;
  }

  public UnsignedBlockBuffer(ReplicaOptions options, BiPredicate<DocumentId, Cid> isStored) {
    this(options.pendingBytesMax(), options.pendingPeerBytesMax(), isStored);
  }

  private UnsignedBlockBuffer(
      long bytesMax, long peerBytesMax, BiPredicate<DocumentId, Cid> isStored) {
    this.bytesMax = bytesMax;
    this.peerBytesMax = peerBytesMax;
    this.isStored = isStored;
  }

  /**
   * Creates a buffer that gives its entire capacity to a single source that the user has chosen.
   */
  public static UnsignedBlockBuffer forSingleSource(
      ReplicaOptions options, BiPredicate<DocumentId, Cid> isStored) {
    return new UnsignedBlockBuffer(options.pendingBytesMax(), options.pendingBytesMax(), isStored);
  }

  /**
   * Adds blocks, and returns the blocks that do not, or no longer, need to wait.
   *
   * @param blocks the blocks as received, ancestors first
   * @param authentic the CIDs of the given blocks that a signature covers; this method adds the
   *     CIDs of the buffered blocks that it returns
   */
  public List<SignedBlock> offer(
      PeerId peer, DocumentId document, List<SignedBlock> blocks, Set<Cid> authentic) {
    return offer(peer, document, blocks, authentic, _ -> true);
  }

  /** Adds blocks, and looks up only those blocks in the store that {@code mayBeStored} accepts. */
  List<SignedBlock> offer(
      PeerId peer,
      DocumentId document,
      List<SignedBlock> blocks,
      Set<Cid> authentic,
      Predicate<Block> mayBeStored) {
    PeerBuffer peerBuffer = byPeer.computeIfAbsent(peer, _ -> new PeerBuffer());
    UnsignedDocumentBuffer waiting =
        peerBuffer.documents.computeIfAbsent(document, _ -> new UnsignedDocumentBuffer());
    long capacity = freeCapacityFor(peerBuffer, document, blocks);
    long before = waiting.bytes();
    List<SignedBlock> released =
        waiting.offer(
            blocks,
            authentic,
            capacity,
            block -> mayBeStored.test(block) && isStored.test(document, block.cid()));
    adjustBytes(peerBuffer, waiting.bytes() - before);
    if (waiting.isEmpty()) {
      peerBuffer.documents.remove(document);
    }
    if (peerBuffer.documents.isEmpty()) {
      byPeer.remove(peer);
    }
    return released;
  }

  /** Returns the buffered authentic blocks of a peer whose {@code back} is the given block. */
  List<SignedBlock> authenticSuccessors(PeerId peer, DocumentId document, Cid back) {
    return Optional.ofNullable(byPeer.get(peer))
        .flatMap(peerBuffer -> Optional.ofNullable(peerBuffer.documents.get(document)))
        .map(waiting -> waiting.authenticSuccessors(back))
        .orElse(List.of());
  }

  private void adjustBytes(PeerBuffer peerBuffer, long delta) {
    peerBuffer.bytes += delta;
    bytes += delta;
  }

  private long freeCapacityFor(
      PeerBuffer peerBuffer, DocumentId document, List<SignedBlock> received) {
    long neededBytes = received.stream().mapToLong(signed -> signed.block().length()).sum();
    Iterator<Map.Entry<DocumentId, UnsignedDocumentBuffer>> oldest =
        peerBuffer.documents.entrySet().iterator();
    while (peerBuffer.bytes + neededBytes > peerBytesMax && oldest.hasNext()) {
      Map.Entry<DocumentId, UnsignedDocumentBuffer> entry = oldest.next();
      if (!entry.getKey().equals(document)) {
        adjustBytes(peerBuffer, -entry.getValue().bytes());
        oldest.remove();
      }
    }
    boolean isDropped = true;
    while (isDropped && bytes + neededBytes > bytesMax) {
      isDropped = evictFromLargestPeer(peerBuffer.bytes + neededBytes);
    }
    return Math.min(peerBytesMax - peerBuffer.bytes, bytesMax - bytes);
  }

  /**
   * Evicts the oldest document of the peer with the most buffered bytes, if that peer has more than
   * the requesting peer would have. Otherwise a few peers that fill the buffer and never send a
   * signature could keep all other peers from using it.
   */
  private boolean evictFromLargestPeer(long requesterBytes) {
    PeerBuffer largest =
        Collections.max(byPeer.values(), Comparator.comparingLong(peerBuffer -> peerBuffer.bytes));
    Iterator<UnsignedDocumentBuffer> oldest = largest.documents.values().iterator();
    if (largest.bytes <= requesterBytes || !oldest.hasNext()) {
      return false;
    }
    adjustBytes(largest, -oldest.next().bytes());
    oldest.remove();
    return true;
  }

  void removePeer(PeerId peer) {
    PeerBuffer peerBuffer = byPeer.remove(peer);
    if (peerBuffer != null) {
      bytes -= peerBuffer.bytes;
    }
  }

  /** Returns the buffered bytes of one peer. */
  long bytes(PeerId peer) {
    PeerBuffer peerBuffer = byPeer.get(peer);
    return peerBuffer == null ? 0 : peerBuffer.bytes;
  }

  /** Returns the buffered bytes of all peers. */
  long bytes() {
    return bytes;
  }
}
