package dev.pleach.replica.internal.kernel.ingest;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.replica.internal.kernel.store.SignatureChainFinder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Buffers the blocks of one document from one peer that wait for a signature, or that depend on
 * such blocks. A block is examined only when it arrives, when it is authenticated, and when a block
 * that it depends on is released. The buffer is never scanned as a whole, however many packs
 * arrive.
 */
public final class UnsignedDocumentBuffer {
  /**
   * The maximum number of bytes of a chain that one signature releases. The released blocks are
   * passed on together and need buffer capacity in the next stage.
   */
  static final long MAX_RELEASED_CHAIN_BYTES = SignatureChainFinder.BYTES_MAX;

  private final Map<Cid, SignedBlock> waiting = new LinkedHashMap<>();
  private final Set<Cid> authenticated = new HashSet<>();
  private final Map<Cid, Set<Cid>> dependents = new TreeMap<>();
  private final Map<Cid, Set<Cid>> successors = new HashMap<>();
  private long bytes;

  long bytes() {
    return bytes;
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /**
   * Adds blocks, and returns the blocks that do not need to wait, ancestors first.
   *
   * @param capacity the number of bytes that may be added to the buffer
   */
  List<SignedBlock> offer(
      List<SignedBlock> blocks, Set<Cid> authentic, long capacity, Predicate<Block> isStored) {
    List<SignedBlock> released = new ArrayList<>();
    long bytesMax = bytes + capacity;
    for (SignedBlock signed : blocks) {
      Cid cid = signed.block().cid();
      boolean isAuthenticated = authentic.contains(cid);
      if (isAuthenticated) {
        signed
            .block()
            .back()
            .ifPresent(back -> authenticateChain(signed.block(), back, released, authentic));
      }
      boolean hasWaited = waiting.containsKey(cid);
      boolean waits = mustWait(signed, isStored, isAuthenticated, released, authentic);
      if (hasWaited && !waiting.containsKey(cid)) {
        continue; // checking its links has already released the block
      }
      if (!waits) {
        drop(cid);
        released.add(signed);
        release(cid, released, authentic);
      } else if (waiting.containsKey(cid)) {
        if (isAuthenticated) {
          authenticated.add(cid);
        }
      } else if (bytes + signed.block().length() <= bytesMax) {
        add(signed, isAuthenticated);
      }
    }
    return released;
  }

  private boolean mustWait(
      SignedBlock signed,
      Predicate<Block> isStored,
      boolean isAuthenticated,
      List<SignedBlock> released,
      Set<Cid> authentic) {
    boolean isUnsigned = !isAuthenticated && signed.signature().isEmpty();
    if (!isAuthenticated && !isUnsigned) {
      return false; // an invalid signature is rejected immediately
    }
    boolean hasWaitingLink = false;
    for (Cid link : signed.block().links()) {
      hasWaitingLink |= isWaiting(link, isStored, released, authentic);
    }
    return (isUnsigned || hasWaitingLink) && !isStored.test(signed.block());
  }

  /**
   * Returns true if a linked block is buffered. Releases the block if it has been stored from
   * another source in the meantime.
   */
  private boolean isWaiting(
      Cid link, Predicate<Block> isStored, List<SignedBlock> released, Set<Cid> authentic) {
    SignedBlock linked = waiting.get(link);
    if (linked == null) {
      return false;
    }
    if (!isStored.test(linked.block())) {
      return true;
    }
    drop(link);
    release(link, released, authentic);
    return false;
  }

  private void add(SignedBlock signed, boolean isAuthenticated) {
    Cid cid = signed.block().cid();
    waiting.put(cid, signed);
    signed.block().back().ifPresent(back -> link(successors, back, cid));
    bytes += signed.block().length();
    if (isAuthenticated) {
      authenticated.add(cid);
    }
    for (Cid link : signed.block().links()) {
      if (waiting.containsKey(link)) {
        link(dependents, link, cid);
      }
    }
  }

  private static void link(Map<Cid, Set<Cid>> links, Cid predecessor, Cid cid) {
    links.computeIfAbsent(predecessor, _ -> new LinkedHashSet<>()).add(cid);
  }

  private static void unlink(Map<Cid, Set<Cid>> links, Cid predecessor, Cid cid) {
    Set<Cid> all = links.get(predecessor);
    if (all != null && all.remove(cid) && all.isEmpty()) {
      links.remove(predecessor);
    }
  }

  private void drop(Cid cid) {
    SignedBlock removed = waiting.remove(cid);
    if (removed != null) {
      bytes -= removed.block().length();
      authenticated.remove(cid);
      removed.block().back().ifPresent(back -> unlink(successors, back, cid));
      removed.block().links().forEach(link -> unlink(dependents, link, cid));
    }
  }

  /** Returns the buffered authentic blocks whose {@code back} is the given block. */
  List<SignedBlock> authenticSuccessors(Cid back) {
    return successors.getOrDefault(back, Set.of()).stream()
        .filter(authenticated::contains)
        .flatMap(cid -> Optional.ofNullable(waiting.get(cid)).stream())
        .toList();
  }

  /** Authenticates the buffered blocks that precede an authentic block in its author chain. */
  private void authenticateChain(
      Block descendant, Cid first, List<SignedBlock> released, Set<Cid> authentic) {
    ArrayDeque<Cid> found = new ArrayDeque<>();
    Optional<Cid> next = Optional.of(first);
    long length = descendant.length();
    while (next.isPresent() && length <= MAX_RELEASED_CHAIN_BYTES) {
      SignedBlock predecessor = waiting.get(next.get());
      boolean isNewlyAuthenticated =
          predecessor != null
              && predecessor.block().author().equals(descendant.author())
              && authenticated.add(predecessor.block().cid());
      if (!isNewlyAuthenticated) {
        break;
      }
      found.push(next.get());
      length += Objects.requireNonNull(predecessor).block().length();
      next = predecessor.block().back();
    }
    if (length > MAX_RELEASED_CHAIN_BYTES) {
      found.forEach(this::drop);
      return;
    }
    found.forEach(cid -> releaseIfReady(cid, released, authentic));
  }

  private void releaseIfReady(Cid cid, List<SignedBlock> released, Set<Cid> authentic) {
    if (takeIfReady(cid, released, authentic)) {
      release(cid, released, authentic);
    }
  }

  private boolean takeIfReady(Cid cid, List<SignedBlock> released, Set<Cid> authentic) {
    SignedBlock signed = waiting.get(cid);
    boolean isReady =
        signed != null
            && authenticated.contains(cid)
            && signed.block().links().stream().noneMatch(waiting::containsKey);
    if (isReady) {
      drop(cid);
      released.add(signed);
      authentic.add(cid);
    }
    return isReady;
  }

  /** Releases the blocks that were waiting only for the given block, transitively. */
  private void release(Cid first, List<SignedBlock> released, Set<Cid> authentic) {
    ArrayDeque<Cid> removed = new ArrayDeque<>(List.of(first));
    while (!removed.isEmpty()) {
      for (Cid cid : Optional.ofNullable(dependents.remove(removed.remove())).orElse(Set.of())) {
        if (takeIfReady(cid, released, authentic)) {
          removed.add(cid);
        }
      }
    }
  }
}
