package dev.pleach.replica.internal.intake;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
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
public final class AwaitingSignature {
  private final long bytesMax;
  private final long peerBytesMax;
  private final BiPredicate<DocumentId, Cid> isStored;
  private final Map<PeerId, Own> held = new HashMap<>();
  private long bytes;

  /** The buffered blocks of one peer. */
  private static final class Own {
    private final LinkedHashMap<DocumentId, WaitingBlocks> documents = new LinkedHashMap<>();
    private long bytes;
  }

  public AwaitingSignature(ReplicaOptions options, BiPredicate<DocumentId, Cid> isStored) {
    this(options.pendingBytesMax(), options.pendingPeerBytesMax(), isStored);
  }

  private AwaitingSignature(
      long bytesMax, long peerBytesMax, BiPredicate<DocumentId, Cid> isStored) {
    this.bytesMax = bytesMax;
    this.peerBytesMax = peerBytesMax;
    this.isStored = isStored;
  }

  /**
   * Creates a buffer that gives its entire capacity to a single source that the user has chosen.
   */
  public static AwaitingSignature ofOneSource(
      ReplicaOptions options, BiPredicate<DocumentId, Cid> isStored) {
    return new AwaitingSignature(options.pendingBytesMax(), options.pendingBytesMax(), isStored);
  }

  /**
   * Adds blocks, and returns the blocks that do not, or no longer, need to wait.
   *
   * @param blocks the blocks as received, ancestors first
   * @param authentic the CIDs of the given blocks that a signature covers; this method adds the
   *     CIDs of the buffered blocks that it returns
   */
  public List<SignedBlock> pass(
      PeerId peer, DocumentId document, List<SignedBlock> blocks, Set<Cid> authentic) {
    Own own = held.computeIfAbsent(peer, key -> new Own());
    WaitingBlocks waiting =
        own.documents.computeIfAbsent(
            document, key -> new WaitingBlocks(cid -> isStored.test(document, cid)));
    long most = roomFor(own, document, blocks);
    long before = waiting.bytes();
    List<SignedBlock> passed = waiting.pass(blocks, authentic, most);
    count(own, waiting.bytes() - before);
    if (waiting.isEmpty()) {
      own.documents.remove(document);
    }
    if (own.documents.isEmpty()) {
      held.remove(peer);
    }
    return passed;
  }

  /** Returns true if a block of a peer is buffered. */
  boolean contains(PeerId peer, Cid cid) {
    Own own = held.get(peer);
    return own != null && own.documents.values().stream().anyMatch(all -> all.contains(cid));
  }

  /** Returns the buffered authentic blocks of a peer whose {@code back} is the given block. */
  List<SignedBlock> above(PeerId peer, DocumentId document, Cid back) {
    return Optional.ofNullable(held.get(peer))
        .flatMap(own -> Optional.ofNullable(own.documents.get(document)))
        .map(waiting -> waiting.above(back))
        .orElse(List.of());
  }

  private void count(Own own, long delta) {
    own.bytes += delta;
    bytes += delta;
  }

  private long roomFor(Own own, DocumentId document, List<SignedBlock> news) {
    long wanted = news.stream().mapToLong(signed -> signed.block().length()).sum();
    Iterator<Map.Entry<DocumentId, WaitingBlocks>> oldest = own.documents.entrySet().iterator();
    while (own.bytes + wanted > peerBytesMax && oldest.hasNext()) {
      Map.Entry<DocumentId, WaitingBlocks> entry = oldest.next();
      if (!entry.getKey().equals(document)) {
        count(own, -entry.getValue().bytes());
        oldest.remove();
      }
    }
    boolean isDropped = true;
    while (isDropped && bytes + wanted > bytesMax) {
      isDropped = dropOfGreatest(own.bytes + wanted);
    }
    return Math.min(peerBytesMax - own.bytes, bytesMax - bytes);
  }

  /**
   * Evicts the oldest document of the peer with the most buffered bytes, if that peer has more than
   * the requesting peer would have. Otherwise a few peers that fill the buffer and never send a
   * signature could keep all other peers from using it.
   */
  private boolean dropOfGreatest(long bytesFair) {
    Own greatest = Collections.max(held.values(), Comparator.comparingLong(own -> own.bytes));
    Iterator<WaitingBlocks> oldest = greatest.documents.values().iterator();
    if (greatest.bytes <= bytesFair || !oldest.hasNext()) {
      return false;
    }
    count(greatest, -oldest.next().bytes());
    oldest.remove();
    return true;
  }

  void forget(PeerId peer) {
    Own own = held.remove(peer);
    if (own != null) {
      bytes -= own.bytes;
    }
  }

  /** Returns the buffered bytes of one peer. */
  long bytes(PeerId peer) {
    Own own = held.get(peer);
    return own == null ? 0 : own.bytes;
  }

  /** Returns the buffered bytes of all peers. */
  long bytes() {
    return bytes;
  }
}
