package dev.pleach.test.model;

import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds the known fault that explains why one edit of a document has a wrong effect. */
final class MergeCauses {
  /** Limits the search for the amounts that explain a wrong sum. */
  private static final int SUMS_MAX = 200_000;

  private final Expectation expected;
  private final Rights rights;

  MergeCauses(Expectation expected, Rights rights) {
    this.expected = expected;
    this.rights = rights;
  }

  /** Explains content that is visible although the edit was deleted, undone or revoked. */
  Optional<Cause> ofSurplus(Edit edit) {
    return overriddenDelete(edit).or(() -> ofUndo(edit));
  }

  /** Explains content that is missing although the edit is in effect. */
  Optional<Cause> ofLoss(Edit edit) {
    return ofUndo(edit)
        .or(() -> ofCreatedField(edit))
        .or(() -> ofEarlierDelete(edit))
        .or(
            () ->
                expected.undosOf(edit).stream()
                    .flatMap(undo -> overriddenDelete(undo).stream())
                    .findFirst());
  }

  /** Explains a sum, if the difference consists of the amounts of edits that each have a cause. */
  Optional<Cause> ofSum(BigDecimal difference) {
    Map<BigDecimal, Optional<Cause>> explained =
        new LinkedHashMap<>(Map.of(BigDecimal.ZERO, Optional.empty()));
    for (Edit edit : expected.edits) {
      Optional<Cause> cause = edit.write.flatMap(any -> ofAmount(edit));
      if (cause.isPresent() && explained.size() < SUMS_MAX) {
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
    return explained.getOrDefault(difference.stripTrailingZeros(), Optional.empty());
  }

  private Optional<Cause> ofAmount(Edit edit) {
    boolean isDeleted =
        expected.ofKind(Edit.Kind.DELETE).anyMatch(delete -> delete.past.contains(edit));
    return ofUndo(edit)
        .or(() -> ofCreatedField(edit))
        .or(() -> Cause.UNDONE_AND_DELETED.when(isDeleted && !expected.undosOf(edit).isEmpty()))
        .or(() -> ofEarlierDelete(edit));
  }

  private Optional<Cause> overriddenDelete(Edit edit) {
    return expected
        .ofKind(Edit.Kind.DELETE)
        .filter(delete -> delete.past.contains(edit))
        .filter(
            delete ->
                expected.edits.stream()
                    .anyMatch(
                        other ->
                            other.kind != Edit.Kind.DELETE
                                && other.isConcurrentWith(delete)
                                && (other.kind == Edit.Kind.CREATE
                                    || !expected.haveSameDocument(other, delete))))
        .map(
            delete ->
                delete.origin().kind == Edit.Kind.CREATE
                    ? Cause.UNDONE_CREATION
                    : Cause.BLIND_WRITE)
        .findFirst();
  }

  private Optional<Cause> ofEarlierDelete(Edit edit) {
    List<Edit> deletes =
        expected
            .ofKind(Edit.Kind.DELETE)
            .filter(delete -> expected.seenBy(delete).contains(edit))
            .toList();
    return Cause.EARLIER_DELETE.when(
        deletes.stream().anyMatch(later -> deletes.stream().anyMatch(later.past::contains)));
  }

  private Optional<Cause> ofUndo(Edit edit) {
    List<Edit> undos = expected.undosOf(edit);
    return Cause.UNDONE_TWICE
        .when(undos.stream().anyMatch(one -> undos.stream().anyMatch(one::isConcurrentWith)))
        .or(
            () ->
                Cause.UNDONE_AND_REVOKED.when(
                    !undos.isEmpty()
                        && (rights.isContested(edit)
                            || undos.stream().anyMatch(rights::isContested))))
        .or(
            () ->
                Cause.RESTORED_COPY.when(
                    expected.ofKind(Edit.Kind.RESTORE).anyMatch(this::isBesideOtherEdit)));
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

  private Optional<Cause> ofCreatedField(Edit edit) {
    List<Edit> undos =
        expected.ofKind(Edit.Kind.UPDATE).filter(undo -> undo.target.isPresent()).toList();
    boolean wasHidden =
        undos.stream()
            .anyMatch(
                undo ->
                    undo.past.contains(edit)
                        && (rights.isContested(edit) || !expected.seenBy(undo).contains(edit)));
    boolean isBesideRedo =
        undos.stream()
            .filter(undo -> undo.origin().write.flatMap(Write::replaced).isEmpty())
            .anyMatch(undo -> meetsRedo(undo, edit));
    return Cause.UNDO_OF_CREATED_FIELD
        .when(wasHidden)
        .or(() -> Cause.REDO_OF_CREATED_FIELD.when(isBesideRedo));
  }

  /**
   * Returns true if an undo or redo of a first write is concurrent with an edit, and one side has a
   * redo.
   */
  private boolean meetsRedo(Edit undo, Edit edit) {
    List<Edit> own = expected.undosOf(edit);
    if (own.contains(undo)) {
      return own.size() > 1 && expected.edits.stream().anyMatch(undo::isConcurrentWith);
    }
    return (own.size() > 1 || expected.undosOf(undo.origin()).size() > 1)
        && (undo.isConcurrentWith(edit)
            || undo.origin().isConcurrentWith(edit)
            || own.stream().anyMatch(undo::isConcurrentWith));
  }
}
