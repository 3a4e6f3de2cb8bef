package dev.pleach.crdt.internal.sequence;

import dev.pleach.crdt.internal.codec.StateCodec;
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

  /** For each chain index, the results of {@link #groupCount} and {@link #endEntry}. */
  private int[] prefixes;

  PreparedVersion(int capacity) {
    states = new int[capacity];
    presentSum = new int[capacity];
    knownSum = new int[capacity];
    left = new IntList();
    prefixes = new int[8];
  }

  PreparedVersion(PreparedVersion original) {
    states = original.states.clone();
    presentSum = original.presentSum.clone();
    knownSum = original.knownSum.clone();
    left = original.left.copy();
    event = original.event;
    revertedGroups = original.revertedGroups;
    prefixes = original.prefixes.clone();
  }

  void grow(int capacity) {
    states = Arrays.copyOf(states, capacity);
    presentSum = Arrays.copyOf(presentSum, capacity);
    knownSum = Arrays.copyOf(knownSum, capacity);
  }

  /** Returns the number of groups of a chain that the version contains entirely or in part. */
  int groupCount(int chainIndex) {
    return 2 * chainIndex < prefixes.length ? prefixes[2 * chainIndex] : 0;
  }

  /** Returns the entry after the last entry of a chain in the version, or 0 if there is none. */
  int endEntry(int chainIndex) {
    return 2 * chainIndex < prefixes.length ? prefixes[2 * chainIndex + 1] : 0;
  }

  void setPrefix(int chainIndex, int groupCount, int endEntry) {
    if (2 * chainIndex >= prefixes.length) {
      prefixes = Arrays.copyOf(prefixes, 4 * chainIndex);
    }
    prefixes[2 * chainIndex] = groupCount;
    prefixes[2 * chainIndex + 1] = endEntry;
  }

  void sum(int record, int left, int right, int length) {
    int state = states[record];
    presentSum[record] = presentSum[left] + presentSum[right] + (state == PRESENT ? length : 0);
    knownSum[record] = knownSum[left] + knownSum[right] + (state != ABSENT ? length : 0);
  }

  /** Transfers the states of the first records. */
  void transfer(StateCodec codec, int records) {
    states = codec.transferUsed(states, records);
    prefixes = codec.transfer(prefixes, 2);
    left.transfer(codec);
    event = codec.transfer(event);
    revertedGroups = codec.transfer(revertedGroups);
    presentSum = codec.transferUsed(presentSum, records);
    knownSum = codec.transferUsed(knownSum, records);
  }
}
