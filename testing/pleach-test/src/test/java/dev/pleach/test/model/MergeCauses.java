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

  MergeCauses(Expectation expected, Run run) {
    this.reverts = run.model.reverts;
    this.expected = expected;
    this.rights = run.rights;
  }

  /** Explains a sum, if the difference consists of the amounts of edits that each have a cause. */
  Optional<Cause> ofSum(BigDecimal difference) {
    Map<BigDecimal, Optional<Cause>> explained =
        new LinkedHashMap<>(Map.of(BigDecimal.ZERO, Optional.empty()));
    for (Edit edit : expected.edits) {
      Optional<Cause> cause = edit.write.flatMap(any -> of(edit));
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

  /** Explains content that is missing, doubled or visible although removed. */
  Optional<Cause> of(Edit edit) {
    List<Edit> undos = expected.undosOf(edit);
    boolean isRedone = undos.stream().anyMatch(one -> !one.target.equals(Optional.of(edit)));
    boolean isDisturbed =
        rights.isContested(edit)
            || undos.stream()
                .anyMatch(
                    one ->
                        rights.isContested(one) || undos.stream().anyMatch(one::isConcurrentWith));
    return Cause.RESTORED_COPY
        .when(
            expected
                .ofKind(Edit.Kind.RESTORE)
                .anyMatch(
                    restore ->
                        isBesideOtherEdit(restore)
                            || (restore.past.contains(edit)
                                && undos.stream()
                                    .anyMatch(
                                        undo ->
                                            (reverts.contains(undo) || edit.isUpsert())
                                                && undo.past.contains(restore)))))
        .or(() -> Cause.REDONE_COPY.when(isRedone && isDisturbed));
  }

  /**
   * Explains a deleted character that is visible, because an undo or a redo has inserted a copy.
   */
  Optional<Cause> ofReturnedCharacter(Edit insertion, Set<Edit> deleters) {
    boolean isRestored =
        deleters.stream()
            .anyMatch(
                one ->
                    !expected.undosOf(one).isEmpty()
                        && deleters.stream().anyMatch(one::isConcurrentWith));
    boolean isRedone =
        expected.undosOf(insertion).stream()
            .filter(one -> !one.target.equals(Optional.of(insertion)))
            .anyMatch(redo -> deleters.stream().anyMatch(one -> !one.past.contains(redo)));
    return Cause.RESTORED_COPY.when(isRestored).or(() -> Cause.REDONE_COPY.when(isRedone));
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
