package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.internal.graph.Causality;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;

/**
 * Ops of which none is in another's past, each with what it carries: what is left when an op takes
 * the place of everything it dominates. As wide as there are concurrent writers, usually 1.
 */
class Antichain<T> {
  private final List<T> contents = new ArrayList<>(1);
  private long[] ops = new long[1];

  Antichain<T> copy() {
    return copy(content -> content);
  }

  /** Copies the contents too, by this function. */
  Antichain<T> copy(UnaryOperator<T> copyOf) {
    Antichain<T> copy = new Antichain<>();
    fill(copy, copyOf);
    return copy;
  }

  /** Puts a copy of all into an empty one. */
  final void fill(Antichain<T> copy, UnaryOperator<T> copyOf) {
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

  /** Adds an op that no op in here dominates: it arrives after its past. */
  public void add(long op, T content, Causality causality) {
    int last = contents.size() - 1;
    if (last >= 0 && Causality.event(ops[last]) == Causality.event(op)) {
      // The op before it in the same block has removed everything else it dominates.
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

  /** Adds an op that stands on an added one alone, with what the last one carries. */
  final void goOn(long before, long op, Causality causality) {
    int last = contents.size() - 1;
    if (ops[last] == before) {
      ops[last] = op;
    } else {
      add(op, contents.get(last), causality);
    }
  }

  /** Adds an op, whatever is here. */
  final void append(long op, T content) {
    if (contents.size() == ops.length) {
      ops = Arrays.copyOf(ops, 2 * ops.length);
    }
    ops[contents.size()] = op;
    contents.add(content);
  }

  /** Removes what the op dominates; true if that was anything. */
  final boolean removePast(long op, Causality causality) {
    return removePast(op, causality, other -> true);
  }

  /** Removes those of these ops that the op dominates. */
  final boolean removePast(long op, Causality causality, LongPredicate ofThese) {
    int size = contents.size();
    int event = Causality.event(op);
    // Where a crowd writes apart, nearly all have come after everything that the op stands on.
    int newest = size > 2 ? causality.lastParent(event) : Integer.MAX_VALUE;
    int kept = 0;
    for (int i = 0; i < size; i++) {
      int other = Causality.event(ops[i]);
      boolean mayBePast = other <= newest || other == event;
      if (!mayBePast || !ofThese.test(ops[i]) || !causality.isPast(ops[i], op)) {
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

  /** True if an op has both of these in its past. */
  boolean anyAfter(long one, long other, Causality causality) {
    return Arrays.stream(ops, 0, size())
        .anyMatch(op -> causality.isPast(one, op) && causality.isPast(other, op));
  }

  /** Index of the op with the greatest order key; -1 if there is none. */
  int greatest(Causality causality) {
    int greatest = -1;
    for (int i = 0; i < contents.size(); i++) {
      if (greatest < 0 || causality.compare(ops[i], ops[greatest]) > 0) {
        greatest = i;
      }
    }
    return greatest;
  }

  /** Indexes by order key, greatest first. */
  List<Integer> ranked(Causality causality) {
    List<Integer> indexes = new ArrayList<>();
    for (int i = 0; i < contents.size(); i++) {
      indexes.add(i);
    }
    indexes.sort((left, right) -> causality.compare(ops[right], ops[left]));
    return indexes;
  }
}
