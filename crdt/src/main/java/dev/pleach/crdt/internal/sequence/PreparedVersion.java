package dev.pleach.crdt.internal.sequence;

import dev.pleach.crdt.internal.graph.Ints;
import java.util.Arrays;

/**
 * A version at which indexes are read: how much of each line it holds, and by record of the tree
 * the state there and the sums below. {@link RecordTree} keeps the sums, {@link SequenceWalker}
 * moves the version.
 */
final class PreparedVersion {
  /** State: never heard of. */
  static final int ABSENT = 0;

  /** State: there; every delete that the version holds adds one. */
  static final int PRESENT = 1;

  int[] states;
  int[] presentSum;
  int[] knownSum;

  /** Entries in its past that it goes without, as the author of {@link #event} did. */
  Ints left;

  /** The event whose parents it was moved to; -1 at the start. */
  int event = -1;

  /** How many streaks were taken back to get to where it is. */
  int takenBack;

  /** How many entries of each line it holds. */
  private int[] known;

  PreparedVersion(int capacity) {
    states = new int[capacity];
    presentSum = new int[capacity];
    knownSum = new int[capacity];
    left = new Ints();
    known = new int[4];
  }

  PreparedVersion(PreparedVersion original) {
    states = original.states.clone();
    presentSum = original.presentSum.clone();
    knownSum = original.knownSum.clone();
    left = original.left.copy();
    event = original.event;
    takenBack = original.takenBack;
    known = original.known.clone();
  }

  void grow(int capacity) {
    states = Arrays.copyOf(states, capacity);
    presentSum = Arrays.copyOf(presentSum, capacity);
    knownSum = Arrays.copyOf(knownSum, capacity);
  }

  int known(int line) {
    return line < known.length ? known[line] : 0;
  }

  void setKnown(int line, int count) {
    if (line >= known.length) {
      known = Arrays.copyOf(known, 2 * line);
    }
    known[line] = count;
  }

  void sum(int record, int left, int right, int length) {
    int state = states[record];
    presentSum[record] = presentSum[left] + presentSum[right] + (state == PRESENT ? length : 0);
    knownSum[record] = knownSum[left] + knownSum[right] + (state != ABSENT ? length : 0);
  }
}
