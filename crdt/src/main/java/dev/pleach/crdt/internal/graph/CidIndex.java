package dev.pleach.crdt.internal.graph;

import dev.pleach.dag.Cid;

/**
 * Maps event numbers to the CIDs of their blocks and back. The reverse index is built on the first
 * lookup, because a history that is read from start to end never needs it.
 */
public final class CidIndex {
  /** The number of CIDs that a linear scan checks in the time that it takes to index one CID. */
  private static final int SCAN_STEPS_PER_ENTRY = 32;

  private CidList cids = new CidList();

  /**
   * The open-addressing hash table. The low bits of a slot, as many as an index of the table has,
   * are the number plus 1. The other bits are those of the hash, which avoids most comparisons.
   */
  private int[] slots = new int[8];

  private int indexed;

  /** The total number of CIDs that {@link #findLink} has scanned. */
  private long scanned;

  public CidIndex copy() {
    CidIndex copy = new CidIndex();
    copy.cids = cids.copy();
    return copy;
  }

  public void add(Cid cid) {
    cids.add(cid);
  }

  /** Reduces the memory of the older CIDs, which makes reading them slower. */
  public void compact() {
    cids.compact();
  }

  public Cid get(int number) {
    return cids.get(number);
  }

  /** Returns true if the CID with the given number equals {@code cid}. */
  public boolean matches(int number, Cid cid) {
    return cids.isSame(number, cid) || cids.get(number).equals(cid);
  }

  /**
   * Returns the same result as {@link #find}, but is optimized for links. Most links are the same
   * object as one of the last CIDs, so the method scans backward by identity, as long as the total
   * cost of the scans is below the cost of an index.
   */
  public int findLink(Cid cid) {
    long allowed = (long) SCAN_STEPS_PER_ENTRY * cids.size() - scanned;
    int lowest = (int) Math.max(Math.max(indexed, cids.compactedEnd()), cids.size() - allowed);
    int number = cids.size() - 1;
    while (number >= lowest && !cids.isSame(number, cid)) {
      number--;
    }
    scanned += cids.size() - 1 - number;
    return number >= lowest ? number : find(cid);
  }

  /** Returns the number of the CID, or -1. */
  public int find(Cid cid) {
    index();
    int hash = cid.hashCode();
    int mask = slots.length - 1;
    for (int slot = hash & mask; slots[slot] != 0; slot = next(slot)) {
      int number = (slots[slot] & mask) - 1;
      if (((slots[slot] ^ hash) & ~mask) == 0 && cids.get(number).equals(cid)) {
        return number;
      }
    }
    return -1;
  }

  private void index() {
    if (2 * cids.size() > slots.length) {
      slots = new int[4 * Integer.highestOneBit(cids.size())];
      indexed = 0;
    }
    for (; indexed < cids.size(); indexed++) {
      int hash = cids.get(indexed).hashCode();
      int slot = hash & (slots.length - 1);
      while (slots[slot] != 0) {
        slot = next(slot);
      }
      slots[slot] = (hash & ~(slots.length - 1)) | (indexed + 1);
    }
  }

  private int next(int slot) {
    return (slot + 1) & (slots.length - 1);
  }

  public void replaceLast(Cid cid) {
    int last = cids.size() - 1;
    if (indexed > last) {
      // No entry was added later, so no search needs to pass this slot.
      int slot = cids.get(last).hashCode() & (slots.length - 1);
      while ((slots[slot] & (slots.length - 1)) != indexed) {
        slot = next(slot);
      }
      slots[slot] = 0;
      indexed--;
    }
    cids.setLast(cid);
  }
}
