package dev.pleach.replica.internal.intake;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.replica.internal.store.Vouchers;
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
public final class WaitingBlocks {
  /**
   * The maximum number of bytes of a chain that one signature releases. The released blocks are
   * passed on together and need buffer capacity in the next stage.
   */
  static final long STRETCH_BYTES_MAX = Vouchers.BYTES_MAX;

  private final Predicate<Cid> isStored;
  private final Map<Cid, SignedBlock> waiting = new LinkedHashMap<>();
  private final Set<Cid> proven = new HashSet<>();
  private final Map<Cid, Set<Cid>> standing = new TreeMap<>();
  private final Map<Cid, Set<Cid>> above = new HashMap<>();
  private long bytes;

  WaitingBlocks(Predicate<Cid> isStored) {
    this.isStored = isStored;
  }

  long bytes() {
    return bytes;
  }

  boolean contains(Cid cid) {
    return waiting.containsKey(cid);
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /**
   * Adds blocks, and returns the blocks that do not need to wait, ancestors first.
   *
   * @param room the number of bytes that may be added to the buffer
   */
  List<SignedBlock> pass(List<SignedBlock> blocks, Set<Cid> authentic, long room) {
    List<SignedBlock> passed = new ArrayList<>();
    long bytesMax = bytes + room;
    for (SignedBlock signed : blocks) {
      Cid cid = signed.block().cid();
      boolean isProven = authentic.contains(cid);
      if (isProven) {
        signed.block().back().ifPresent(back -> vouch(signed.block(), back, passed, authentic));
      }
      boolean hasWaited = waiting.containsKey(cid);
      boolean waits = mustWait(signed, isProven, passed, authentic);
      if (hasWaited && !waiting.containsKey(cid)) {
        continue; // checking its links has already released the block
      }
      if (!waits) {
        drop(cid);
        passed.add(signed);
        release(cid, passed, authentic);
      } else if (waiting.containsKey(cid)) {
        if (isProven) {
          proven.add(cid);
        }
      } else if (bytes + signed.block().length() <= bytesMax) {
        add(signed, isProven);
      }
    }
    return passed;
  }

  private boolean mustWait(
      SignedBlock signed, boolean isProven, List<SignedBlock> passed, Set<Cid> authentic) {
    boolean isOpen = !isProven && signed.signature().isEmpty();
    if (!isProven && !isOpen) {
      return false; // an invalid signature is rejected immediately
    }
    boolean stands = false;
    for (Cid link : signed.block().links()) {
      stands |= isWaiting(link, passed, authentic);
    }
    return (isOpen || stands) && !isStored.test(signed.block().cid());
  }

  /**
   * Returns true if a linked block is buffered. Releases the block if it has been stored from
   * another source in the meantime.
   */
  private boolean isWaiting(Cid link, List<SignedBlock> passed, Set<Cid> authentic) {
    if (!waiting.containsKey(link)) {
      return false;
    }
    if (!isStored.test(link)) {
      return true;
    }
    drop(link);
    release(link, passed, authentic);
    return false;
  }

  private void add(SignedBlock signed, boolean isProven) {
    Cid cid = signed.block().cid();
    waiting.put(cid, signed);
    signed.block().back().ifPresent(back -> link(above, back, cid));
    bytes += signed.block().length();
    if (isProven) {
      proven.add(cid);
    }
    for (Cid link : signed.block().links()) {
      if (waiting.containsKey(link)) {
        link(standing, link, cid);
      }
    }
  }

  private static void link(Map<Cid, Set<Cid>> links, Cid below, Cid cid) {
    links.computeIfAbsent(below, any -> new LinkedHashSet<>()).add(cid);
  }

  private static void unlink(Map<Cid, Set<Cid>> links, Cid below, Cid cid) {
    Set<Cid> all = links.get(below);
    if (all != null && all.remove(cid) && all.isEmpty()) {
      links.remove(below);
    }
  }

  private void drop(Cid cid) {
    SignedBlock gone = waiting.remove(cid);
    if (gone != null) {
      bytes -= gone.block().length();
      proven.remove(cid);
      gone.block().back().ifPresent(back -> unlink(above, back, cid));
      gone.block().links().forEach(link -> unlink(standing, link, cid));
    }
  }

  /** Returns the buffered authentic blocks whose {@code back} is the given block. */
  List<SignedBlock> above(Cid back) {
    return above.getOrDefault(back, Set.of()).stream()
        .filter(proven::contains)
        .flatMap(cid -> Optional.ofNullable(waiting.get(cid)).stream())
        .toList();
  }

  /** Authenticates the buffered blocks that precede an authentic block in its author chain. */
  private void vouch(Block by, Cid first, List<SignedBlock> passed, Set<Cid> authentic) {
    ArrayDeque<Cid> found = new ArrayDeque<>();
    Optional<Cid> next = Optional.of(first);
    long length = by.length();
    while (next.isPresent() && length <= STRETCH_BYTES_MAX) {
      SignedBlock below = waiting.get(next.get());
      boolean isNews =
          below != null
              && below.block().author().equals(by.author())
              && proven.add(below.block().cid());
      if (!isNews) {
        break;
      }
      found.push(next.get());
      length += Objects.requireNonNull(below).block().length();
      next = below.block().back();
    }
    if (length > STRETCH_BYTES_MAX) {
      found.forEach(this::drop);
      return;
    }
    found.forEach(cid -> releaseIfReady(cid, passed, authentic));
  }

  private void releaseIfReady(Cid cid, List<SignedBlock> passed, Set<Cid> authentic) {
    if (takeIfReady(cid, passed, authentic)) {
      release(cid, passed, authentic);
    }
  }

  private boolean takeIfReady(Cid cid, List<SignedBlock> passed, Set<Cid> authentic) {
    SignedBlock signed = waiting.get(cid);
    boolean isReady =
        signed != null
            && proven.contains(cid)
            && signed.block().links().stream().noneMatch(waiting::containsKey);
    if (isReady) {
      drop(cid);
      passed.add(signed);
      authentic.add(cid);
    }
    return isReady;
  }

  /** Releases the blocks that were waiting only for the given block, transitively. */
  private void release(Cid first, List<SignedBlock> passed, Set<Cid> authentic) {
    ArrayDeque<Cid> gone = new ArrayDeque<>(List.of(first));
    while (!gone.isEmpty()) {
      for (Cid cid : Optional.ofNullable(standing.remove(gone.remove())).orElse(Set.of())) {
        if (takeIfReady(cid, passed, authentic)) {
          gone.add(cid);
        }
      }
    }
  }
}
