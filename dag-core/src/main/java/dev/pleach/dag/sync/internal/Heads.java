package dev.pleach.dag.sync.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.block.Frontier;
import java.util.ArrayList;
import java.util.List;

/**
 * The heads that a peer announces, as sorted digests. Above {@link #LISTED_MAX} heads, a single
 * SHA-256 hash of all heads replaces the digests and can only be used to test for equality.
 *
 * @param count the number of heads
 * @param digests the digests of the heads, or the single hash
 */
public record Heads(long count, PackedItems digests) {
  /** The maximum number of heads that are listed individually. */
  public static final int LISTED_MAX = 1_024;

  /** Checks that the count and the digests are consistent. */
  public Heads {
    long expected = count > LISTED_MAX ? 1 : count;
    if (digests.width() != PackedItems.DIGEST_BYTES || digests.size() != expected) {
      throw new IllegalArgumentException(digests + " for " + count + " heads");
    }
    if (count <= LISTED_MAX && !digests.isAscending()) {
      throw new IllegalArgumentException("heads must be sorted and without doubles");
    }
  }

  /** Returns the heads that a replica with this frontier announces. */
  public static Heads of(Frontier frontier) {
    int count = frontier.heads().size();
    byte[] digests = count > LISTED_MAX ? frontier.stateDigest().bytes() : frontier.digests();
    return new Heads(count, PackedItems.own(PackedItems.DIGEST_BYTES, digests));
  }

  /** Returns true if the heads are listed individually. */
  public boolean isListed() {
    return count <= LISTED_MAX;
  }

  /** Returns the SHA-256 hash of all heads. */
  public Digest state() {
    return isListed() ? Digest.sha256(digests.raw()) : digests.digest(0);
  }

  /** Returns the heads, or an empty list if they are not listed individually. */
  public List<Cid> listed() {
    List<Cid> heads = new ArrayList<>();
    for (int i = 0; isListed() && i < digests.size(); i++) {
      heads.add(Cid.ofBlock(digests.digest(i)));
    }
    return heads;
  }

  /** Returns true if a replica with this frontier would announce these heads. */
  public boolean areOf(Frontier frontier) {
    return count == frontier.heads().size() && equals(of(frontier));
  }
}
