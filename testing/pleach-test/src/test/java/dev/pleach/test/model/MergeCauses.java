package dev.pleach.test.model;

import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds the known fault that explains why one edit of a document has a wrong effect. */
final class MergeCauses {
  /** Limits the search for the amounts that explain a wrong sum. */
  private static final int SUMS_MAX = 200_000;

  private final Expectation expected;
  private final Rights rights;
  private final Set<Edit> reverts;
  private final List<Edit> lateCopies;
  private final Map<Write, String> added;

  MergeCauses(Expectation expected, Run run) {
    this.reverts = run.model.reverts;
    this.added = run.model.added;
    this.expected = expected;
    this.lateCopies = expected.lateCopies(run).toList();
    this.rights = run.rights;
  }

  /** Explains a sum, if the difference consists of the amounts of edits that each have a cause. */
  Optional<Cause> ofSum(BigDecimal difference) {
    BigDecimal wanted = difference.stripTrailingZeros();
    Map<BigDecimal, Optional<Cause>> explained =
        new LinkedHashMap<>(Map.of(BigDecimal.ZERO, Optional.empty()));
    for (Edit edit : expected.edits) {
      Optional<Cause> cause = edit.write.flatMap(any -> of(edit));
      if (cause.isPresent() && explained.size() < SUMS_MAX && !explained.containsKey(wanted)) {
        for (BigDecimal sum : List.copyOf(explained.keySet())) {
          for (int times : List.of(1, -1, 2, -2)) {
            explained.putIfAbsent(
                sum.add(edit.write.orElseThrow().amount().multiply(BigDecimal.valueOf(times)))
                    .stripTrailingZeros(),
                cause);
          }
        }
      }
    }
    return explained.getOrDefault(wanted, Optional.empty());
  }

  /**
   * Explains a missing write. A copy cannot lose a write that the copy contains and that nobody has
   * undone.
   */
  Optional<Cause> ofMissing(Edit edit) {
    return of(edit)
        .filter(
            any ->
                !expected.undosOf(edit).isEmpty()
                    || lateCopies.stream().anyMatch(copy -> returnsBeside(copy, edit))
                    || expected.copies().anyMatch(restore -> mayOmit(restore, edit)))
        .or(
            () ->
                Cause.EVICTED_DELETE.when(
                    expected.edits.stream()
                        .anyMatch(later -> Expectation.deletedWhileEvicted(later).contains(edit))));
  }

  /** Explains content that is missing, doubled or visible although removed. */
  Optional<Cause> of(Edit edit) {
    return Cause.RESTORED_COPY.when(
        expected.copies().anyMatch(restore -> affects(restore, edit))
            || lateCopies.stream().anyMatch(copy -> affectsLate(copy, edit)));
  }

  /**
   * A late copy replaces the edits that were deleted at that time, and no undo matches its content.
   */
  private boolean affectsLate(Edit copy, Edit edit) {
    return copy.past.contains(edit)
        && (returnsBeside(copy, edit)
            || rights.isContested(edit)
            || !copy.past.containsAll(expected.undosOf(edit)));
  }

  /**
   * Returns true if an edit was deleted for a copy, and a concurrent edit has kept the document.
   */
  private boolean returnsBeside(Edit copy, Edit edit) {
    return copy.past.contains(edit)
        && !expected.seenBy(copy).contains(edit)
        && expected.edits.stream().anyMatch(copy::isConcurrentWith);
  }

  /**
   * Explains a missing character. A copied text conflicts with the original text, and the next edit
   * of the text replaces the value that has lost.
   */
  Optional<Cause> ofMissingCharacter(Edit insertion) {
    List<Edit> textEdits =
        expected.edits.stream()
            .filter(
                one ->
                    one.isCopy
                        || one.origin()
                            .write
                            .map(added::get)
                            .filter(item -> item.length() == 1)
                            .isPresent())
            .toList();
    return Cause.RESTORED_COPY.when(
        expected.copies().anyMatch(this::isBesideOtherEdit)
            && textEdits.stream().anyMatch(insertion::isConcurrentWith)
            && textEdits.stream().anyMatch(later -> later.past.contains(insertion)));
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

  private boolean affects(Edit restore, Edit edit) {
    boolean isCopied = restore.past.contains(edit);
    boolean isRevertedLater =
        expected.undosOf(edit).stream()
            .anyMatch(
                undo -> (reverts.contains(undo) || edit.isUpsert()) && undo.past.contains(restore));
    return (isCopied && isRevertedLater)
        || ((isCopied || mayOmit(restore, edit)) && isBesideOtherEdit(restore));
  }

  /**
   * Returns true if a deleted edit would return with the original document, but may not be in the
   * copy.
   */
  private boolean mayOmit(Edit restore, Edit edit) {
    return expected.ofKind(Edit.Kind.DELETE).anyMatch(delete -> delete.past.contains(edit))
        && (!restore.target.orElseThrow().past.contains(edit)
            || rights.isContested(edit)
            || rights.isContested(restore));
  }

  private boolean isBesideOtherEdit(Edit restore) {
    Edit delete = restore.target.orElseThrow();
    return rights.isContested(restore)
        || expected.edits.stream()
            .anyMatch(
                other ->
                    other.isConcurrentWith(restore)
                        || other.isConcurrentWith(delete)
                        || (restore.past.contains(other) && rights.isContested(other)));
  }
}
