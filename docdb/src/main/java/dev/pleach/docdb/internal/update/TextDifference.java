package dev.pleach.docdb.internal.update;

import dev.pleach.crdt.Alignment;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.TextChange;
import java.util.ArrayList;
import java.util.List;

/**
 * Computes the changes between two strings. The strings are first compared word by word ({@link
 * Alignment}). Then the prefix and suffix that a replaced range shares with its replacement are
 * trimmed. Words are compared instead of characters, because characters that match by coincidence
 * would interleave the edits of different people.
 */
public final class TextDifference {
  private TextDifference() {}

  /**
   * Returns the changes that turn {@code before} into {@code after}, ordered from the end of the
   * string to its beginning.
   */
  public static List<TextChange> between(String before, String after) {
    if (before.equals(after)) {
      return List.of();
    }
    List<String> left = Alignment.words(before);
    List<String> right = Alignment.words(after);
    int[] matches = Alignment.partners(left, right);
    List<TextChange> changes = new ArrayList<>();
    int at = before.length();
    int leftEnd = left.size();
    int rightEnd = right.size();
    for (int i = left.size() - 1; i >= -1; i--) {
      if (i < 0 || matches[i] >= 0) {
        int match = i < 0 ? -1 : matches[i];
        if (i + 1 < leftEnd || match + 1 < rightEnd) {
          String deleted = String.join("", left.subList(i + 1, leftEnd));
          at -= deleted.length();
          changes.add(trimmed(at, deleted, String.join("", right.subList(match + 1, rightEnd))));
        }
        at -= i < 0 ? 0 : left.get(i).length();
        leftEnd = i;
        rightEnd = match;
      }
    }
    return changes;
  }

  /**
   * Returns a change without the common prefix and suffix of the deleted and the inserted string.
   * Surrogate pairs are not split.
   */
  private static TextChange trimmed(int at, String deleted, String inserted) {
    int shorter = Math.min(deleted.length(), inserted.length());
    int first = 0;
    while (first < shorter && deleted.charAt(first) == inserted.charAt(first)) {
      first++;
    }
    if (first > 0 && Character.isHighSurrogate(deleted.charAt(first - 1))) {
      first--;
    }
    int left = deleted.length();
    int right = inserted.length();
    while (left > first
        && right > first
        && deleted.charAt(left - 1) == inserted.charAt(right - 1)) {
      left--;
      right--;
    }
    if (left < deleted.length() && Character.isLowSurrogate(deleted.charAt(left))) {
      left++;
      right++;
    }
    return new TextChange(
        at + first, deleted.substring(first, left), inserted.substring(first, right));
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
