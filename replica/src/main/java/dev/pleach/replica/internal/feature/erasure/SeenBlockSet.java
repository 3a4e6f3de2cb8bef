package dev.pleach.replica.internal.feature.erasure;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Tip;
import dev.pleach.dag.internal.Backports;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A compact encoding of the set of blocks of a document that a device had. For each author chain it
 * contains the first 4 bytes of the author, the sequence number of the tip (4), a count (1), and
 * for that many blocks, from the tip backwards, the first 4 bytes of the block's digest. Sequence
 * numbers alone are not sufficient, because a device that was restored from a backup writes
 * different blocks with the same numbers.
 *
 * @param bytes the encoding; if bytes from an untrusted peer are truncated, only the complete
 *     chains are used
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record SeenBlockSet(byte[] bytes) {
  /**
   * The maximum number of listed blocks per chain. Earlier blocks are treated as seen based on
   * their sequence number.
   */
  static final int MAX_LISTED_PER_CHAIN = 255;

  private static final int HEADER_BYTES = 2 * Integer.BYTES + 1;

  /** The number of zero bytes after the tips of an erasure that no earlier release has received. */
  static final int SUFFIX_BYTES = 2;

  public static final SeenBlockSet NONE = new SeenBlockSet(new byte[0]);

  /**
   * Encodes the tips and the blocks that precede them in their chains.
   *
   * @param history the blocks that may be listed; empty if the tips are sufficient
   */
  public static SeenBlockSet of(List<Tip> tips, List<Block> history) {
    Map<Cid, Cid> backs = new HashMap<>();
    history.forEach(block -> block.back().ifPresent(back -> backs.put(block.cid(), back)));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (Tip tip : tips) {
      List<Cid> chain = new ArrayList<>();
      for (Cid at = tip.cid();
          at != null && chain.size() < MAX_LISTED_PER_CHAIN;
          at = backs.get(at)) {
        chain.add(at);
      }
      ByteBuffer encoded = ByteBuffer.allocate(HEADER_BYTES + Integer.BYTES * chain.size());
      encoded
          .putInt(first4(tip.author().prefix64()))
          .putInt((int) tip.seq())
          .put((byte) chain.size());
      chain.forEach(cid -> encoded.putInt(first4(cid.digest().prefix64())));
      Backports.writeBytes(out, encoded.array());
    }
    return new SeenBlockSet(out.toByteArray());
  }

  private static int first4(long prefix) {
    return (int) (prefix >>> Integer.SIZE);
  }

  /** Returns true if a set that lists only tips ends with the {@link #SUFFIX_BYTES}. */
  boolean hasSuffix() {
    return bytes.length % (HEADER_BYTES + Integer.BYTES) == SUFFIX_BYTES;
  }

  /** Returns true if the block is in this set. */
  boolean contains(Tip block) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    int at = 0;
    while (at + HEADER_BYTES <= bytes.length) {
      int count = bytes[at + HEADER_BYTES - 1] & 0xff;
      int end = at + HEADER_BYTES + Integer.BYTES * count;
      long back = (in.getInt(at + Integer.BYTES) & 0xffff_ffffL) - block.seq();
      if (end <= bytes.length && in.getInt(at) == first4(block.author().prefix64()) && back >= 0) {
        int offset = at + HEADER_BYTES + Integer.BYTES * (int) Math.min(back, count);
        if (back >= count || in.getInt(offset) == first4(block.cid().digest().prefix64())) {
          return true;
        }
      }
      at = end;
    }
    return false;
  }

  /** Returns true if a chain of an author in this set reaches a sequence number. */
  public boolean reaches(AuthorId author, long seq) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    for (int at = 0;
        at + HEADER_BYTES <= bytes.length;
        at += HEADER_BYTES + Integer.BYTES * (bytes[at + HEADER_BYTES - 1] & 0xff)) {
      if (in.getInt(at) == first4(author.prefix64())
          && (in.getInt(at + Integer.BYTES) & 0xffff_ffffL) >= seq) {
        return true;
      }
    }
    return false;
  }

  /** Returns true if some tips reach the end of every chain of this set. */
  boolean isCoveredBy(List<Tip> tips) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    for (int at = 0;
        at + HEADER_BYTES <= bytes.length;
        at += HEADER_BYTES + Integer.BYTES * (bytes[at + HEADER_BYTES - 1] & 0xff)) {
      int author = in.getInt(at);
      long seq = in.getInt(at + Integer.BYTES) & 0xffff_ffffL;
      if (tips.stream()
          .noneMatch(tip -> first4(tip.author().prefix64()) == author && tip.seq() >= seq)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns the given blocks that are not in this set. The blocks must be given in causal order.
   */
  public Set<Cid> unseen(List<Block> blocks) {
    Set<Cid> seen = new HashSet<>();
    Set<Cid> unseen = new HashSet<>();
    for (int i = blocks.size() - 1; i >= 0; i--) {
      Block block = blocks.get(i);
      if (seen.contains(block.cid()) || contains(block.tip())) {
        seen.addAll(block.links());
      } else {
        unseen.add(block.cid());
      }
    }
    return unseen;
  }
}
