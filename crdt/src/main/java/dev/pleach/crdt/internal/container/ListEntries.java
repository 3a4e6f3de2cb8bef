package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.internal.graph.IntList;
import dev.pleach.crdt.internal.sequence.PersistentList;
import dev.pleach.crdt.internal.sequence.SequenceWalker;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Updates the last snapshot of a list, as long as updating is cheaper than building a new snapshot.
 */
final class ListEntries implements SequenceWalker.Effect {
  private static final int CHANGES_MIN = 8;

  /** Null if the next snapshot must be built from all elements. */
  private @Nullable PersistentList<ListEntry> entries;

  /** The walker ids whose entries are outdated. */
  private IntList changedIds = new IntList();

  ListEntries copy() {
    ListEntries copy = new ListEntries();
    copy.entries = entries;
    copy.changedIds = changedIds.copy();
    return copy;
  }

  /** Continues from a new snapshot, or stops updating if the argument is null. */
  void reset(@Nullable PersistentList<ListEntry> snapshot) {
    entries = snapshot;
    changedIds.clear();
  }

  void markChanged(int id) {
    if (entries != null && changedIds.size() > CHANGES_MIN + entries.size() / 4) {
      reset(null);
    }
    if (entries != null && (changedIds.size() == 0 || changedIds.last() != id)) {
      changedIds.add(id);
    }
  }

  @Override
  public void inserted(int index, int id, int length) {
    for (int i = 0; i < length && entries != null; i++) {
      markChanged(id + i);
    }
    if (entries != null) {
      entries =
          entries.splice(index, index, Collections.nCopies(length, ListEntry.MOVED_OR_DELETED));
    }
  }

  @Override
  public void deleted(int index, int id, int length) {
    if (entries != null) {
      entries = entries.splice(index, index + length, List.of());
    }
  }

  /** Returns the current entries, or null if the caller must build them. */
  @Nullable PersistentList<ListEntry> update(
      SequenceWalker walker, IntFunction<ListEntry> entryOf) {
    while (entries != null && changedIds.size() > 0) {
      int id = changedIds.removeLast();
      int position = walker.visibleBefore(id, false);
      if (position < walker.visibleBefore(id, true)) {
        entries = entries.with(position, entryOf.apply(id));
      }
    }
    return entries;
  }
}
