package dev.pleach.test.model;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The undos and redos that have inserted one character again. Separates the merge rules for such
 * copies (docs/explanation/conflicts.md#merge-rules) from the known fault.
 */
final class CharacterCopies {
  private final Expectation expected;
  private final Rights rights;
  private final Set<Edit> deleters;

  /** The target of each edit has deleted the character. */
  private final List<Edit> copies;

  CharacterCopies(Expectation expected, Rights rights, Edit insertion, Set<Edit> deleters) {
    this.expected = expected;
    this.rights = rights;
    this.deleters = deleters;
    copies =
        Stream.concat(
                expected.undosOf(insertion).stream().filter(CharacterCopies::repeatsOrigin),
                deleters.stream()
                    .flatMap(one -> expected.undosOf(one).stream())
                    .filter(one -> !repeatsOrigin(one)))
            .toList();
  }

  private static boolean repeatsOrigin(Edit edit) {
    return edit.target.map(target -> !repeatsOrigin(target)).orElse(true);
  }

  /** Rule: if concurrent deletions of different writes are undone, each undo inserts a copy. */
  long countMax() {
    return Math.max(
        1,
        copies.stream()
            .filter(one -> copies.stream().anyMatch(other -> restoreIndependently(one, other)))
            .map(Edit::origin)
            .distinct()
            .count());
  }

  private static boolean restoreIndependently(Edit one, Edit other) {
    return !one.origin().equals(other.origin())
        && one.target.orElseThrow().isConcurrentWith(other.target.orElseThrow());
  }

  /** Rule: a deletion removes one copy, and only a copy that its author had received. */
  boolean maySurviveDeletion() {
    List<Edit> effective = deleters.stream().filter(expected::isInEffect).toList();
    return countMax() > 1
        || copies.stream()
            .filter(expected::isInEffect)
            .anyMatch(copy -> effective.stream().anyMatch(one -> isConcurrent(one, copy)));
  }

  /** Returns true if a write or its redo is concurrent with another write, or its undo or redo. */
  private boolean isConcurrent(Edit write, Edit other) {
    return !write.equals(other.origin())
        && historyOf(write).anyMatch(one -> historyOf(other).anyMatch(one::isConcurrentWith));
  }

  private Stream<Edit> historyOf(Edit edit) {
    return Stream.concat(Stream.of(edit.origin()), expected.undosOf(edit.origin()).stream());
  }

  /** Explains a character that is repeated, or is visible although deleted. */
  Optional<Cause> causeOfSurplus() {
    return Cause.COPIED_CHARACTER.when(
        copies.stream()
            .flatMap(this::historyOf)
            .anyMatch(
                one -> rights.isContested(one) || historyOf(one).anyMatch(one::isConcurrentWith)));
  }
}
