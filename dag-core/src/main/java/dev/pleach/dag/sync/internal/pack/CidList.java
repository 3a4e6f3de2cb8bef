package dev.pleach.dag.sync.internal.pack;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.sync.internal.PackedItems;
import java.util.Arrays;

/**
 * A compact list of block CIDs in one array, which takes 32 bytes for each CID instead of about 100
 * for an object.
 */
public final class CidList {
  private static final int BYTES = PackedItems.DIGEST_BYTES;

  private byte[] digests = new byte[16 * BYTES];
  private int size;

  public void add(Cid cid) {
    if (size * BYTES == digests.length) {
      digests = Arrays.copyOf(digests, Math.multiplyExact(digests.length, 2));
    }
    System.arraycopy(cid.digest().bytes(), 0, digests, size * BYTES, BYTES);
    size++;
  }

  public int size() {
    return size;
  }

  public Cid get(int index) {
    if (index >= size) {
      throw new IndexOutOfBoundsException("block " + index + " of " + size);
    }
    return Cid.ofBlock(Digest.of(Arrays.copyOfRange(digests, index * BYTES, (index + 1) * BYTES)));
  }
}
