package dev.pleach.crdt.internal.sequence;

import dev.pleach.crdt.internal.graph.IntList;
import java.util.Arrays;

/**
 * A version of a sequence at which indexes are resolved (the prepare version of Eg-walker). The
 * object stores how many log entries of each chain the version contains, and the state and subtree
 * sums of each record. {@link RecordTree} maintains the sums, and {@link SequenceWalker} moves the
 * version.
 */
final class PreparedVersion {
  /** The state of a record that has not been inserted in this version. */
  static final int ABSENT = 0;

  /**
   * The state of a record that is inserted and not deleted. Each delete in the version adds one to
   * the state.
   */
  static final int PRESENT = 1;

  int[] states;
  int[] presentSum;
  int[] knownSum;

  /**
   * The entries in the causal past of this version that are excluded, because the author of {@link
   * #event} excluded them.
   */
  IntList left;

  /** The event to whose parents the version was moved, or -1 initially. */
  int event = -1;

  /** The number of entry groups that were reverted to reach the current position. */
  int revertedGroups;

  /** The number of entries of each chain that the version contains, by chain index. */
  private int[] entryCounts;

  PreparedVersion(int capacity) {
    states = new int[capacity];
    presentSum = new int[capacity];
    knownSum = new int[capacity];
    left = new IntList();
    entryCounts = new int[4];
  }

  PreparedVersion(PreparedVersion original) {
    states = original.states.clone();
    presentSum = original.presentSum.clone();
    knownSum = original.knownSum.clone();
    left = original.left.copy();
    event = original.event;
    revertedGroups = original.revertedGroups;
    entryCounts = original.entryCounts.clone();
  }

  void grow(int capacity) {
    states = Arrays.copyOf(states, capacity);
    presentSum = Arrays.copyOf(presentSum, capacity);
    knownSum = Arrays.copyOf(knownSum, capacity);
  }

  int entryCount(int chainIndex) {
    return chainIndex < entryCounts.length ? entryCounts[chainIndex] : 0;
  }

  void setEntryCount(int chainIndex, int count) {
    if (chainIndex >= entryCounts.length) {
      entryCounts = Arrays.copyOf(entryCounts, 2 * chainIndex);
    }
    entryCounts[chainIndex] = count;
  }

  void sum(int record, int left, int right, int length) {
    int state = states[record];
    presentSum[record] = presentSum[left] + presentSum[right] + (state == PRESENT ? length : 0);
    knownSum[record] = knownSum[left] + knownSum[right] + (state != ABSENT ? length : 0);
  }
}
