package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Decodes the concatenated digests with which stored records list blocks. */
public final class BlockDigests {
  private static final int DIGEST_BYTES = 32;

  private BlockDigests() {}

  /** Returns the blocks from an offset on. Ignores trailing bytes that are no whole digest. */
  public static List<Cid> decode(byte[] bytes, int offset) {
    List<Cid> blocks = new ArrayList<>();
    for (int at = offset; at + DIGEST_BYTES <= bytes.length; at += DIGEST_BYTES) {
      blocks.add(Cid.ofBlock(Digest.of(Arrays.copyOfRange(bytes, at, at + DIGEST_BYTES))));
    }
    return blocks;
  }
}
