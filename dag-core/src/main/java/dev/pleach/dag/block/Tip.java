package dev.pleach.dag.block;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;

/**
 * The newest block of an author in a document, which no other block has as its {@code back}. Tips
 * are ordered by author, then sequence number and CID.
 *
 * @param author the author whose chain ends with the block
 * @param seq the sequence number in that chain, 1..2^32-1
 * @param cid the CID of the block
 */
public record Tip(AuthorId author, long seq, Cid cid) implements Comparable<Tip> {
  @Override
  public int compareTo(Tip other) {
    int byAuthor = author.compareTo(other.author);
    int bySeq = byAuthor != 0 ? byAuthor : Long.compare(seq, other.seq);
    return bySeq != 0 ? bySeq : cid.compareTo(other.cid);
  }
}
