package dev.pleach.docdb.internal.update;

import dev.pleach.crdt.StringDifference;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.TextChange;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Computes and rebases the changes between strings. */
public final class TextDifference {
  private TextDifference() {}

  /**
   * Returns the changes that turn {@code before} into {@code after}, ordered from the end of the
   * string to its beginning.
   */
  public static List<TextChange> between(String before, String after) {
    return StringDifference.between(before, after).stream()
        .map(
            change ->
                new TextChange(
                    change.index(),
                    before.substring(change.index(), change.end()),
                    change.inserted()))
        .collect(Collectors.toCollection(ArrayList::new));
  }

  /**
   * Rebases changes onto a text that others have changed concurrently. Insertions of both sides are
   * preserved, and deletions of both sides take effect. A change that the others have also made is
   * not repeated.
   */
  public static List<TextChange> rebase(List<TextChange> others, List<TextChange> changes) {
    List<TextChange> rebased = new ArrayList<>();
    for (TextChange change : changes) {
      if (others.contains(change)) {
        continue;
      }
      int end = ApiBridge.end(change);
      for (TextChange other : others) {
        if (other.at() < end && ApiBridge.end(other) >= change.at()) {
          addRebasedDeletion(
              change, Math.max(ApiBridge.end(other), change.at()), end, others, rebased);
          end = Math.max(other.at(), change.at());
        }
      }
      addRebasedDeletion(change, change.at(), end, others, rebased);
      if (!change.inserted().isEmpty()) {
        int at = TextChange.follow(change.at(), others);
        rebased.add(new TextChange(at, "", change.inserted()));
      }
    }
    return rebased;
  }

  private static void addRebasedDeletion(
      TextChange change, int from, int to, List<TextChange> others, List<TextChange> rebased) {
    if (from < to) {
      int shift =
          others.stream()
              .filter(other -> ApiBridge.end(other) <= from)
              .mapToInt(other -> ApiBridge.lengthDelta(other))
              .sum();
      String rest = change.deleted().substring(from - change.at(), to - change.at());
      rebased.add(new TextChange(from + shift, rest, ""));
    }
  }
}
