package dev.pleach.crdt;

import dev.pleach.crdt.OpWriter.Target;
import dev.pleach.crdt.internal.container.ListEntry;
import dev.pleach.crdt.internal.container.Node;
import dev.pleach.crdt.internal.graph.IntList;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Collects changes whose positions all refer to one snapshot of a list, and writes them with the
 * positions that ops need.
 */
final class ListWriter {
  /**
   * Moves the element at {@code source}, or inserts copies if that is -1, before the position
   * {@code gap}.
   *
   * @param undo the undo that the only copy cancels, or -1
   */
  private record Placement(
      int gap, int source, List<ListEntry> copies, boolean isUnique, long undo) {}

  /** The target for all ops on the list and in its elements. */
  final Target list;

  private final OpWriter out;
  private final SnapshotWriter copier;
  private final List<Runnable> cancellations = new ArrayList<>();
  private final List<Placement> placements = new ArrayList<>();
  private final Set<Integer> deletions = new TreeSet<>();

  /**
   * The ascending positions that the ops so far have vacated. The next field has the gap of each
   * placed element.
   */
  private final List<Integer> vacated = new ArrayList<>();

  private final IntList filled = new IntList();

  ListWriter(Target target, Node.OfList current, OpWriter out, SnapshotWriter copier) {
    this.out = out;
    this.copier = copier;
    // An op would otherwise combine the arrays that are in conflict.
    list =
        target.withPreparation(
            () -> {
              int losing =
                  current.losers().isEmpty() ? 0 : current.entries().weight(ListEntry.LOSING);
              for (int i = 0; i < losing; i++) {
                writeDeletion(target, current.entries().indexAt(ListEntry.LOSING, i));
              }
            });
  }

  void delete(int position) {
    deletions.add(position);
  }

  void move(int position, int gap) {
    placements.add(new Placement(gap, position, List.of(), false, -1));
  }

  void undoInsertion(long target, long element) {
    cancellations.add(() -> out.emitReferences(list, OpKind.UNDO_INSERT, List.of(target, element)));
  }

  void redoWithoutCopy(long undo) {
    cancellations.add(() -> out.emitReferences(list, OpKind.REDO_INSERT, List.of(undo)));
  }

  /** Inserts a copy, and cancels an undo unless {@code undo} is -1. */
  void insert(ListEntry original, boolean isUnique, int gap, long undo) {
    Placement last = placements.isEmpty() ? null : placements.get(placements.size() - 1);
    if (last == null
        || last.gap != gap
        || last.source >= 0
        || last.isUnique != isUnique
        || last.undo != undo) {
      last = new Placement(gap, -1, new ArrayList<>(), isUnique, undo);
      placements.add(last);
    }
    last.copies.add(original);
  }

  void write() {
    if (!deletions.isEmpty() || !placements.isEmpty()) {
      list.prepare();
    }
    deletions.forEach(position -> writeDeletion(list, position));
    placements.sort(Comparator.comparingInt(Placement::gap));
    for (Placement placement : placements) {
      if (placement.undo >= 0) {
        copier.redoInsertion(
            list,
            shift(placement.gap),
            placement.copies.get(0),
            placement.isUnique,
            placement.undo);
        filled.add(placement.gap);
      } else if (placement.source < 0) {
        copier.insertCopies(list, shift(placement.gap), placement.copies, placement.isUnique);
        placement.copies.forEach(_ -> filled.add(placement.gap));
      } else {
        int from = vacate(placement.source);
        int to = shift(placement.gap);
        list.emit(ref -> Op.move(ref, from, to));
        filled.add(placement.gap);
      }
    }
    cancellations.forEach(Runnable::run);
  }

  private void writeDeletion(Target target, int position) {
    if (Collections.binarySearch(vacated, position) < 0) {
      int shifted = vacate(position);
      target.emit(ref -> Op.delete(OpKind.DELETE, ref, shifted, 1));
    }
  }

  private int vacate(int position) {
    vacated.add(vacatedBefore(position), position);
    return shift(position);
  }

  private int shift(int position) {
    return position - vacatedBefore(position) + filled.countBelow(position + 1);
  }

  private int vacatedBefore(int position) {
    int found = Collections.binarySearch(vacated, position);
    return found < 0 ? -found - 1 : found;
  }
}
