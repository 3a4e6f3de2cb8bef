package dev.pleach.crdt;

import dev.pleach.dag.InternalApi;
import java.util.ArrayList;
import java.util.List;

/**
 * Computes the changes between two strings. The strings are first compared word by word ({@link
 * Alignment}). Then the prefix and suffix that a replaced range shares with its replacement are
 * trimmed. Words are compared instead of characters, because characters that match by coincidence
 * would interleave the edits of different people.
 *
 * @hidden
 */
@InternalApi
public final class StringDifference {
  private StringDifference() {}

  /**
   * Returns the changes that turn {@code before} into {@code after}, ordered from the end of the
   * string to its beginning. The indexes count UTF-16 code units.
   */
  public static List<Patch.SpliceText> between(String before, String after) {
    if (before.equals(after)) {
      return List.of();
    }
    if (before.isEmpty() || after.isEmpty()) {
      return List.of(trimmed(0, before, after));
    }
    int shorter = Math.min(before.length(), after.length());
    int prefix = 0;
    while (prefix < shorter && before.charAt(prefix) == after.charAt(prefix)) {
      prefix++;
    }
    int suffix = 0;
    while (prefix + suffix < shorter
        && before.charAt(before.length() - 1 - suffix)
            == after.charAt(after.length() - 1 - suffix)) {
      suffix++;
    }
    // Splitting a long text into words takes much longer than comparing its characters.
    int start = Math.max(0, prefix - 1);
    while (start > 0 && !startsWord(before, start)) {
      start--;
    }
    int rest = Math.max(0, suffix - 1);
    while (rest > 0 && !startsWord(before, before.length() - rest)) {
      rest--;
    }
    return compareWords(
        start,
        before.substring(start, before.length() - rest),
        after.substring(start, after.length() - rest));
  }

  /**
   * Returns true for those starts of {@link Alignment#words} that depend only on two characters.
   */
  private static boolean startsWord(String text, int index) {
    char previous = text.charAt(index - 1);
    return previous == '\n'
        || Character.isIdeographic(previous)
        || (previous != ' ' && text.charAt(index) == ' ');
  }

  private static List<Patch.SpliceText> compareWords(int offset, String before, String after) {
    List<String> left = Alignment.words(before);
    List<String> right = Alignment.words(after);
    int[] matches = Alignment.partners(left, right);
    List<Patch.SpliceText> changes = new ArrayList<>();
    int at = offset + before.length();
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
  private static Patch.SpliceText trimmed(int at, String deleted, String inserted) {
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
    return new Patch.SpliceText(
        Path.ROOT, at + first, left - first, inserted.substring(first, right));
  }
}
