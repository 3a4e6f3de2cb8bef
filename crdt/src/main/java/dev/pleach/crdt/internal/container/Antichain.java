package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.internal.codec.StateCodec;
import dev.pleach.crdt.internal.graph.Causality;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;

/**
 * A set of mutually concurrent ops, each with an associated value. Adding an op removes all ops
 * that the new op dominates. The size is the number of concurrent writers, which is usually 1.
 */
class Antichain<T> {
  private final List<T> contents = new ArrayList<>(1);
  private long[] ops = new long[1];

  Antichain<T> copy() {
    return copy(content -> content);
  }

  /** Returns a copy whose values are copied with the given function. */
  Antichain<T> copy(UnaryOperator<T> copyOf) {
    Antichain<T> copy = new Antichain<>();
    copyInto(copy, copyOf);
    return copy;
  }

  /** Copies all entries into an empty antichain. */
  final void copyInto(Antichain<T> copy, UnaryOperator<T> copyOf) {
    contents.forEach(content -> copy.contents.add(copyOf.apply(content)));
    copy.ops = ops.clone();
  }

  boolean isEmpty() {
    return contents.isEmpty();
  }

  int size() {
    return contents.size();
  }

  long op(int index) {
    return ops[index];
  }

  T content(int index) {
    return contents.get(index);
  }

  /**
   * Adds an op and removes the ops that it dominates. No existing op may dominate the new op, which
   * is guaranteed because ops arrive in causal order.
   */
  public void add(long op, T content, Causality causality) {
    int last = contents.size() - 1;
    if (last >= 0 && Causality.event(ops[last]) == Causality.event(op)) {
      // The previous op of the same block has already removed all other ops that this op dominates.
      ops[last] = op;
      contents.set(last, content);
      return;
    }
    if (last == 0 && causality.isPast(ops[0], op)) {
      ops[0] = op;
      contents.set(0, content);
      return;
    }
    removePast(op, causality);
    append(op, content);
  }

  /**
   * Adds an op whose causal past contains the already added op {@code before}, and no added op that
   * is concurrent with {@code before}. Reuses the value of the last entry.
   */
  final void addSuccessor(long before, long op, Causality causality) {
    int last = contents.size() - 1;
    if (ops[last] == before) {
      ops[last] = op;
    } else {
      add(op, contents.get(last), causality);
    }
  }

  /** Appends an op without removing any existing op. */
  final void append(long op, T content) {
    if (contents.size() == ops.length) {
      ops = Arrays.copyOf(ops, 2 * ops.length);
    }
    ops[contents.size()] = op;
    contents.add(content);
  }

  /** Removes the ops that the given op dominates, and returns true if any op was removed. */
  final boolean removePast(long op, Causality causality) {
    return removePast(op, causality, other -> true);
  }

  /** Removes the ops that match the filter and that the given op dominates. */
  final boolean removePast(long op, Causality causality, LongPredicate filter) {
    int size = contents.size();
    int event = Causality.event(op);
    // With many concurrent writers, most entries are newer than all parents of the op and need no
    // ancestry check.
    int newest = size > 2 ? causality.lastParent(event) : Integer.MAX_VALUE;
    int kept = 0;
    for (int i = 0; i < size; i++) {
      int other = Causality.event(ops[i]);
      boolean mayBePast = other <= newest || other == event;
      if (!mayBePast || !filter.test(ops[i]) || !causality.isPast(ops[i], op)) {
        if (kept < i) {
          ops[kept] = ops[i];
          contents.set(kept, contents.get(i));
        }
        kept++;
      }
    }
    for (int i = size - 1; i >= kept; i--) {
      contents.remove(i);
    }
    return kept < size;
  }

  /** Returns true if some op in this set has both given ops in its causal past. */
  boolean anyDominatesBoth(long one, long other, Causality causality) {
    return Arrays.stream(ops, 0, size())
        .anyMatch(op -> causality.isPast(one, op) && causality.isPast(other, op));
  }

  /** Returns the index of the op with the greatest order key, or -1 if the set is empty. */
  int greatest(Causality causality) {
    return greatest(causality, index -> true);
  }

  /** Returns the included index whose op has the greatest order key, or -1 if there is none. */
  int greatest(Causality causality, IntPredicate isIncluded) {
    int greatest = -1;
    for (int i = 0; i < contents.size(); i++) {
      if (isIncluded.test(i) && (greatest < 0 || causality.compare(ops[i], ops[greatest]) > 0)) {
        greatest = i;
      }
    }
    return greatest;
  }

  /** Returns the indexes of the ops in descending order of their order keys. */
  List<Integer> ranked(Causality causality) {
    List<Integer> indexes = new ArrayList<>();
    for (int i = 0; i < contents.size(); i++) {
      indexes.add(i);
    }
    indexes.sort((left, right) -> causality.compare(ops[right], ops[left]));
    return indexes;
  }

  /** Transfers the ops and their values. */
  Antichain<T> transfer(StateCodec codec, T blank, UnaryOperator<T> content) {
    long[] used = codec.transfer(Arrays.copyOf(ops, size()));
    ops = used.length == 0 ? ops : used;
    codec.each(contents, () -> blank, content);
    return this;
  }

  /** Transfers ops that have no values. */
  static Antichain<Boolean> transferOps(StateCodec codec, Antichain<Boolean> all) {
    return all.transfer(codec, true, same -> same);
  }
}
