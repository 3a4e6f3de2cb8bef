package dev.pleach.dag.sync.internal;

import dev.pleach.dag.block.Tip;
import java.nio.ByteBuffer;

/**
 * A tip identified by id prefixes, which takes 20 bytes on the wire. An item is only a hint, and no
 * final decision depends on it. Items are ordered by their encoded bytes.
 *
 * @param author8 the first 8 bytes of the author's key
 * @param seq the sequence number in the author's chain; 0 with id8 = 0 means that the sender has no
 *     block of the author
 * @param id8 the first 8 bytes of the block's digest
 */
public record TipItem(long author8, long seq, long id8) implements Comparable<TipItem> {
  /** Checks the range of the sequence number. */
  public TipItem {
    if (seq < 0 || seq > 0xffff_ffffL) {
      throw new IllegalArgumentException("seq is " + seq + ", must be 0..2^32-1");
    }
  }

  /** Returns the item of a tip. */
  public static TipItem of(Tip tip) {
    return new TipItem(tip.author().prefix64(), tip.seq(), tip.cid().digest().prefix64());
  }

  /** Returns the item that means that the sender has no block of the author. */
  public static TipItem none(long author8) {
    return new TipItem(author8, 0, 0);
  }

  void write(ByteBuffer out) {
    out.putLong(author8).putInt((int) seq).putLong(id8);
  }

  @Override
  public int compareTo(TipItem other) {
    int byAuthor = Long.compareUnsigned(author8, other.author8);
    int bySeq = byAuthor != 0 ? byAuthor : Long.compare(seq, other.seq);
    return bySeq != 0 ? bySeq : Long.compareUnsigned(id8, other.id8);
  }
}
