package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.SignedBlock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The size limits of packs, and the rule for the signatures that a pack retains. */
public final class PackRules {
  /**
   * The maximum size of a pack. A pack is read as a unit, and is lost entirely if it is corrupt.
   */
  public static final int BLOCKS_MAX = 4_096;

  public static final int BYTES_MAX = 1 << 20;

  /**
   * The approximate size of the ids and numbers in a block. They need almost no space in the
   * columnar format.
   */
  private static final int FIELDS_BYTES = 128;

  /**
   * The maximum number of blocks of a chain that one signature covers. Peers ingest this many
   * blocks at a time.
   */
  private static final int SIGNED_EVERY = 256;

  private PackRules() {}

  /** Returns the approximate size of a block in the columnar format, before compression. */
  public static int packedSize(SignedBlock signed) {
    return Math.max(0, signed.block().length() - FIELDS_BYTES);
  }

  /** Returns the fraction of a pack that blocks fill, by count or by size, whichever is greater. */
  public static double fullness(long blocks, long bytes) {
    return Math.max((double) blocks / BLOCKS_MAX, (double) bytes / BYTES_MAX);
  }

  /**
   * Returns the first consecutive packs from an ordinal on that fit into one pack, or an empty
   * list. The merge must at least double the first pack, so that a block is rewritten only a few
   * times.
   */
  public static List<PackIndex.Extent> nextGroupToMerge(List<PackIndex.Extent> packs, long from) {
    for (int start = 0; start < packs.size(); start++) {
      PackIndex.Extent first = packs.get(start);
      if (first.firstOrdinal() < from) {
        continue;
      }
      long blocks = 0;
      long bytes = 0;
      int end = start;
      for (; end < packs.size(); end++) {
        PackIndex.Extent next = packs.get(end);
        if (next.firstOrdinal() != first.firstOrdinal() + blocks
            || fullness(blocks + next.blocks(), bytes + next.bytes()) > 1) {
          break;
        }
        blocks += next.blocks();
        bytes += next.bytes();
      }
      if (fullness(blocks, bytes) >= 2 * fullness(first.blocks(), first.bytes())) {
        return packs.subList(start, end);
      }
    }
    return List.of();
  }

  /** The number and size of the blocks between a retained signature and the next one below it. */
  private record Covered(int blocks, int bytes) {
    Covered plus(SignedBlock signed) {
      return new Covered(blocks + 1, bytes + signed.block().length());
    }

    boolean isFull() {
      return blocks >= SIGNED_EVERY || bytes >= SignedBlock.UNSIGNED_BYTES_MAX;
    }
  }

  /**
   * Removes the signatures that a later signature of the same chain covers. Some are retained at
   * intervals, so that peers need not buffer many blocks before they can authenticate them.
   */
  public static List<SignedBlock> removeRedundantSignatures(List<SignedBlock> blocks) {
    Map<Cid, Covered> covered = new HashMap<>();
    List<SignedBlock> kept = new ArrayList<>(blocks);
    for (int i = blocks.size() - 1; i >= 0; i--) {
      SignedBlock signed = blocks.get(i);
      Optional<Covered> above = Optional.ofNullable(covered.get(signed.block().cid()));
      boolean isCovered = above.isPresent() && !above.get().isFull();
      if (isCovered) {
        kept.set(i, new SignedBlock(signed.block(), Optional.empty()));
      }
      Optional<Covered> below =
          !isCovered && signed.signature().isPresent() ? Optional.of(new Covered(0, 0)) : above;
      signed
          .block()
          .back()
          .ifPresent(back -> below.ifPresent(run -> covered.put(back, run.plus(signed))));
    }
    return kept;
  }
}
