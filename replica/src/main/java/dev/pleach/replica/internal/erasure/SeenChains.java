package dev.pleach.replica.internal.erasure;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Tip;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The blocks of a document that somebody had. For each chain: the first 4 bytes of its author, the
 * number of its tip (4), a count (1), and so many times the first 4 bytes of a block's digest, from
 * the tip back. Numbers alone would not do: a device that was restored from a backup has other
 * blocks under the same ones.
 *
 * @param bytes as above; a stranger's that end early say what stands before that
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record SeenChains(byte[] bytes) {
  /** Most blocks of a chain that are named. Those before them count as seen by their number. */
  static final int NAMED_MAX = 255;

  private static final int HEAD = 2 * Integer.BYTES + 1;

  static final SeenChains NONE = new SeenChains(new byte[0]);

  /**
   * Names the tips, and what stands before them.
   *
   * @param history blocks that may be named; none, if the tips are enough
   */
  static SeenChains of(List<Tip> tips, List<Block> history) {
    Map<Cid, Cid> backs = new HashMap<>();
    history.forEach(block -> block.back().ifPresent(back -> backs.put(block.cid(), back)));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (Tip tip : tips) {
      List<Cid> chain = new ArrayList<>();
      for (Cid at = tip.cid(); at != null && chain.size() < NAMED_MAX; at = backs.get(at)) {
        chain.add(at);
      }
      ByteBuffer one = ByteBuffer.allocate(HEAD + Integer.BYTES * chain.size());
      one.putInt(first4(tip.author().prefix64())).putInt((int) tip.seq()).put((byte) chain.size());
      chain.forEach(cid -> one.putInt(first4(cid.digest().prefix64())));
      out.writeBytes(one.array());
    }
    return new SeenChains(out.toByteArray());
  }

  private static int first4(long prefix) {
    return (int) (prefix >>> Integer.SIZE);
  }

  /** True if the block was among them. */
  boolean has(Tip block) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    int at = 0;
    while (at + HEAD <= bytes.length) {
      int count = bytes[at + HEAD - 1] & 0xff;
      int end = at + HEAD + Integer.BYTES * count;
      long back = (in.getInt(at + Integer.BYTES) & 0xffff_ffffL) - block.seq();
      if (end <= bytes.length && in.getInt(at) == first4(block.author().prefix64()) && back >= 0) {
        int place = at + HEAD + Integer.BYTES * (int) Math.min(back, count);
        if (back >= count || in.getInt(place) == first4(block.cid().digest().prefix64())) {
          return true;
        }
      }
      at = end;
    }
    return false;
  }

  /** Returns those of these blocks, given in causal order, that were not among them. */
  Set<Cid> unseen(List<Block> blocks) {
    Set<Cid> seen = new HashSet<>();
    Set<Cid> unseen = new HashSet<>();
    for (int i = blocks.size() - 1; i >= 0; i--) {
      Block block = blocks.get(i);
      if (seen.contains(block.cid()) || has(block.tip())) {
        seen.addAll(block.links());
      } else {
        unseen.add(block.cid());
      }
    }
    return unseen;
  }
}
