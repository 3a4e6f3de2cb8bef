package dev.pleach.test.model;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds the known fault that explains why one edit of a document has a wrong effect. */
final class MergeCauses {
  private final Expectation expected;
  private final Map<Write, String> added;

  MergeCauses(Expectation expected, Run run) {
    this.added = run.model.added;
    this.expected = expected;
  }

  /** Explains a missing write. */
  Optional<Cause> ofMissing(Edit edit) {
    return Cause.EVICTED_DELETE.when(
        expected.edits.stream()
            .anyMatch(later -> Expectation.deletedWhileEvicted(later).contains(edit)));
  }

  /**
   * Explains a missing tree node, whose parent may have been removed beside the node's deletion.
   */
  Optional<Cause> ofMissingNode(Edit insertion, Set<Edit> deleters) {
    return Cause.ORPHANED_NODE.when(
        insertion.past.stream()
            .filter(
                earlier -> earlier.write.map(added::get).filter(id -> id.length() > 1).isPresent())
            .filter(earlier -> !expected.isInEffect(earlier))
            .flatMap(earlier -> expected.undosOf(earlier).stream())
            .anyMatch(undo -> deleters.stream().anyMatch(undo::isConcurrentWith)));
  }
}
