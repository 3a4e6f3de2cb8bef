package dev.pleach.node.internal.replay;

import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Splits a sequential trace into groups of patches with a maximum number of ops. A single patch
 * that exceeds the maximum forms its own group.
 */
final class PatchGroups {
  private final Trace trace;
  private final int opsMax;

  PatchGroups(Trace trace, int opsMax) {
    this.trace = trace;
    this.opsMax = opsMax;
  }

  /** Passes every group to the consumer in order, and returns the number of groups. */
  long forEach(Consumer<List<Trace.Patch>> consumer) {
    List<Trace.Patch> group = new ArrayList<>();
    int ops = 0;
    long groups = 0;
    for (Trace.Transaction transaction : trace.transactions()) {
      for (Trace.Patch patch : transaction.patches()) {
        int more = patch.opCount();
        if (ops > 0 && ops + more > opsMax) {
          consumer.accept(List.copyOf(group));
          groups++;
          group.clear();
          ops = 0;
        }
        group.add(patch);
        ops += more;
      }
    }
    if (!group.isEmpty()) {
      consumer.accept(List.copyOf(group));
      groups++;
    }
    return groups;
  }

  /** Applies the patches to a text in order. */
  static void apply(DocumentEditor editor, Path text, List<Trace.Patch> patches) {
    for (Trace.Patch patch : patches) {
      if (patch.deleted() > 0) {
        editor.deleteText(text, patch.position(), patch.deleted());
      }
      if (!patch.inserted().isEmpty()) {
        editor.insertText(text, patch.position(), patch.inserted());
      }
    }
  }
}
