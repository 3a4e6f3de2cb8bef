package dev.pleach.crdt.internal.graph;

import dev.pleach.dag.Cid;

/**
 * The names of blocks by number, and the way back. Names are indexed when one is first looked up: a
 * history that is read from its beginning to its end never asks.
 */
public final class CidIndex {
  /** So many names are passed by in the time that it takes to index one. */
  private static final int STEPS = 32;

  private Pages<Cid> names = new Pages<>();

  /** Open addressing; a number and 1, and above it the hash, which spares most comparisons. */
  private long[] slots = new long[8];

  private int indexed;

  /** How many names {@link #findLink} has passed by. */
  private long passedBy;

  public CidIndex copy() {
    CidIndex copy = new CidIndex();
    copy.names = names.copy();
    return copy;
  }

  public void add(Cid name) {
    names.add(name);
  }

  public Cid get(int number) {
    return names.get(number);
  }

  /**
   * Returns what {@link #find} does. Most links are the very object that is one of the last names,
   * so they are searched from the end, as long as that has cost less than an index.
   */
  @SuppressWarnings("ReferenceEquality")
  public int findLink(Cid name) {
    long allowed = (long) STEPS * names.size() - passedBy;
    int least = (int) Math.max(indexed, names.size() - allowed);
    int number = names.size() - 1;
    while (number >= least && names.get(number) != name) {
      number--;
    }
    passedBy += names.size() - 1 - number;
    return number >= least ? number : find(name);
  }

  /** Returns the number of the name, or -1. */
  public int find(Cid name) {
    index();
    int hash = name.hashCode();
    for (int slot = hash & (slots.length - 1); slots[slot] != 0; slot = next(slot)) {
      int number = (int) slots[slot] - 1;
      if ((int) (slots[slot] >>> 32) == hash && names.get(number).equals(name)) {
        return number;
      }
    }
    return -1;
  }

  private void index() {
    if (2 * names.size() > slots.length) {
      slots = new long[4 * Integer.highestOneBit(names.size())];
      indexed = 0;
    }
    for (; indexed < names.size(); indexed++) {
      int hash = names.get(indexed).hashCode();
      int slot = hash & (slots.length - 1);
      while (slots[slot] != 0) {
        slot = next(slot);
      }
      slots[slot] = ((long) hash << 32) | (indexed + 1);
    }
  }

  private int next(int slot) {
    return (slot + 1) & (slots.length - 1);
  }
}
