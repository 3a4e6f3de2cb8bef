package dev.pleach.crdt.internal.graph;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A growable list of the CIDs of blocks. After {@link #compact}, an older CID takes the 32 bytes of
 * its digest, instead of 76 bytes as an object.
 */
final class CidList {
  private static final int DIGEST_BYTES = 32;
  private static final int PAGE_LENGTH = PagedList.PAGE_LENGTH;

  /** The digests of the first CIDs, in full pages that never change. */
  private final List<byte[]> digestPages;

  /** The CIDs as objects, without the pages that are compacted. */
  private final PagedList<Cid> objects;

  private int compactedEnd;

  CidList() {
    this(new ArrayList<>(), new PagedList<>());
  }

  private CidList(List<byte[]> digestPages, PagedList<Cid> objects) {
    this.digestPages = digestPages;
    this.objects = objects;
    this.compactedEnd = digestPages.size() * PAGE_LENGTH;
  }

  /** Returns an independent copy. */
  CidList copy() {
    return new CidList(new ArrayList<>(digestPages), objects.copy());
  }

  int size() {
    return objects.size();
  }

  /** Returns the first index at which {@link #get} returns the object that was added. */
  int compactedEnd() {
    return compactedEnd;
  }

  void add(Cid cid) {
    objects.add(cid);
  }

  Cid get(int index) {
    return index >= compactedEnd ? objects.get(index) : fromDigest(index);
  }

  /** Returns true if the list contains the given object at an index, and not only an equal CID. */
  boolean isSame(int index, Cid cid) {
    return index >= compactedEnd && objects.isSame(index, cid);
  }

  private Cid fromDigest(int index) {
    byte[] page = digestPages.get(index / PAGE_LENGTH);
    int offset = index % PAGE_LENGTH * DIGEST_BYTES;
    return Cid.ofBlock(Digest.of(Arrays.copyOfRange(page, offset, offset + DIGEST_BYTES)));
  }

  /** Replaces the objects of all pages but the last by their digests. */
  void compact() {
    for (; compactedEnd + PAGE_LENGTH < size(); compactedEnd += PAGE_LENGTH) {
      byte[] page = new byte[PAGE_LENGTH * DIGEST_BYTES];
      for (int i = 0; i < PAGE_LENGTH; i++) {
        byte[] cid = objects.get(compactedEnd + i).bytes();
        System.arraycopy(cid, Cid.BLOCK_BYTES - DIGEST_BYTES, page, i * DIGEST_BYTES, DIGEST_BYTES);
      }
      objects.releasePage(digestPages.size());
      digestPages.add(page);
    }
  }

  void setLast(Cid cid) {
    objects.setLast(cid);
  }
}
