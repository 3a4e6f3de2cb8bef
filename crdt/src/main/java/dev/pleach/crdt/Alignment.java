package dev.pleach.crdt;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Computes the longest common subsequence of two sequences with the Myers diff algorithm (Myers: An
 * O(ND) Difference Algorithm and Its Variations).
 *
 * <p>If the sequences differ in more than {@value #EDITS_MAX} items, the items that occur exactly
 * once in each sequence are matched first, and the ranges between these items are compared
 * separately. All static methods are pure functions.
 */
public final class Alignment {
  /** The maximum number of differing items in one range. The limit bounds time and memory. */
  private static final int EDITS_MAX = 512;

  private final int[] left;
  private final int[] right;
  private final int[] matchIndexes;
  private final int distinctCount;

  private <T> Alignment(List<T> before, List<T> after) {
    Map<T, Integer> numbers = new HashMap<>();
    left = toItemIds(before, numbers);
    right = toItemIds(after, numbers);
    distinctCount = numbers.size();
    matchIndexes = noMatches(left.length);
  }

  /**
   * Returns, for each item of {@code before}, the index of the matching equal item in {@code
   * after}, or -1 if the item has no match. The matched indexes are in ascending order.
   */
  public static <T> int[] partners(List<T> before, List<T> after) {
    Alignment alignment = new Alignment(before, after);
    if (!alignment.compare(0, before.size(), 0, after.size())) {
      alignment.compareBetweenUniqueItems();
    }
    return alignment.matchIndexes;
  }

  /**
   * Splits a string into words whose concatenation is the original string. Each word includes its
   * leading spaces, because spaces as separate items would match everywhere.
   */
  public static List<String> words(String text) {
    List<String> words = new ArrayList<>();
    boolean continues = true;
    int start = 0;
    for (int i = 0; i < text.length(); i += Character.charCount(text.codePointAt(i))) {
      int codePoint = text.codePointAt(i);
      boolean isInWord =
          Character.isLetterOrDigit(codePoint) && !Character.isIdeographic(codePoint);
      if (i > 0 && (!continues || !(isInWord || text.charAt(i - 1) == ' '))) {
        words.add(text.substring(start, i));
        start = i;
      }
      continues = isInWord || codePoint == ' ';
    }
    if (!text.isEmpty()) {
      words.add(text.substring(start));
    }
    return words;
  }

  /**
   * Matches the code points of two strings, with the same result format as {@link #matchIndexes}.
   * Equal words are matched first, and then the common code points of the remaining words.
   */
  static int[] matchCodePoints(String before, String after) {
    List<String> left = words(before);
    List<String> right = words(after);
    int[] words = partners(left, right);
    int[] starts = starts(left);
    int[] startsAfter = starts(right);
    int[] old = before.codePoints().toArray();
    int[] changed = after.codePoints().toArray();
    int[] matches = noMatches(old.length);
    int x = 0;
    int y = 0;
    for (int i = 0; i <= words.length; i++) {
      int match = i < words.length ? words[i] : right.size();
      if (match >= 0) {
        matchRemainder(old, x, starts[i], changed, y, startsAfter[match], matches);
        x = starts[i];
        y = startsAfter[match];
        while (i < words.length && x < starts[i + 1]) {
          matches[x++] = y++;
        }
      }
    }
    return matches;
  }

  private static int[] starts(List<String> words) {
    int[] starts = new int[words.size() + 1];
    for (int i = 0; i < words.size(); i++) {
      starts[i + 1] = starts[i] + words.get(i).codePointCount(0, words.get(i).length());
    }
    return starts;
  }

  /**
   * Matches the common prefix and suffix of two ranges. The longer of the two has priority, so that
   * words stay intact. The part between them is matched only if characters were only inserted
   * there, or only deleted.
   */
  private static void matchRemainder(
      int[] old, int x, int xEnd, int[] changed, int y, int yEnd, int[] matches) {
    int shorter = Math.min(xEnd - x, yEnd - y);
    int first = 0;
    while (first < shorter && old[x + first] == changed[y + first]) {
      matches[x + first] = y + first;
      first++;
    }
    int last = 0;
    while (last < shorter && old[xEnd - 1 - last] == changed[yEnd - 1 - last]) {
      last++;
    }
    first = last > first ? Math.min(first, shorter - last) : first;
    last = Math.min(last, shorter - first);
    Arrays.fill(matches, x + first, xEnd, -1);
    int found = first + last;
    for (int i = x + first, j = y + first; i < xEnd - last && j < yEnd - last; ) {
      if (old[i] == changed[j]) {
        matches[i++] = j++;
        found++;
      } else if (xEnd - x > shorter) {
        i++;
      } else {
        j++;
      }
    }
    if (found < shorter) {
      Arrays.fill(matches, x + first, xEnd, -1);
    }
    for (int i = 1; i <= last; i++) {
      matches[xEnd - i] = yEnd - i;
    }
  }

  /**
   * Returns a copy of the matches that retains a longest increasing subsequence and has -1 for all
   * other items.
   */
  static int[] longestIncreasing(int[] matchIndexes) {
    int[] ends =
        new int[matchIndexes.length]; // the last item of the best subsequence of each length
    int[] before = new int[matchIndexes.length];
    int longest = 0;
    for (int i = 0; i < matchIndexes.length; i++) {
      if (matchIndexes[i] >= 0) {
        int low = 0;
        for (int high = longest; low < high; ) {
          int middle = (low + high) >>> 1;
          if (matchIndexes[ends[middle]] < matchIndexes[i]) {
            low = middle + 1;
          } else {
            high = middle;
          }
        }
        before[i] = low == 0 ? -1 : ends[low - 1];
        ends[low] = i;
        longest = Math.max(longest, low + 1);
      }
    }
    int[] kept = noMatches(matchIndexes.length);
    for (int i = longest == 0 ? -1 : ends[longest - 1]; i >= 0; i = before[i]) {
      kept[i] = matchIndexes[i];
    }
    return kept;
  }

  /**
   * Inverts the matches, so that the result is indexed by the other sequence, which has {@code
   * size} items.
   */
  static int[] inverse(int[] matchIndexes, int size) {
    int[] inverse = noMatches(size);
    for (int i = 0; i < matchIndexes.length; i++) {
      if (matchIndexes[i] >= 0) {
        inverse[matchIndexes[i]] = i;
      }
    }
    return inverse;
  }

  static int[] noMatches(int size) {
    int[] matchIndexes = new int[size];
    Arrays.fill(matchIndexes, -1);
    return matchIndexes;
  }

  private static <T> int[] toItemIds(List<T> items, Map<T, Integer> numbers) {
    return items.stream()
        .mapToInt(item -> numbers.computeIfAbsent(item, _ -> numbers.size()))
        .toArray();
  }

  private void compareBetweenUniqueItems() {
    int[] inLeft = uniquePositions(left);
    int[] inRight = uniquePositions(right);
    int[] anchors =
        longestIncreasing(
            Arrays.stream(left).map(kind -> inLeft[kind] < 0 ? -1 : inRight[kind]).toArray());
    Arrays.fill(matchIndexes, -1);
    int x = 0;
    int y = 0;
    for (int i = 0; i < left.length; i++) {
      if (anchors[i] >= 0) {
        compare(x, i, y, anchors[i]);
        matchIndexes[i] = anchors[i];
        x = i + 1;
        y = anchors[i] + 1;
      }
    }
    compare(x, left.length, y, right.length);
  }

  /**
   * Returns the index of each distinct item, or a negative number if the item does not occur
   * exactly once.
   */
  private int[] uniquePositions(int[] items) {
    int[] positions = noMatches(distinctCount);
    for (int i = 0; i < items.length; i++) {
      positions[items[i]] = positions[items[i]] == -1 ? i : -2;
    }
    return positions;
  }

  /**
   * Matches the items of two ranges. Returns false if the ranges differ too much, in which case
   * only their common prefix and suffix are matched.
   */
  private boolean compare(int leftStart, int leftEnd, int rightStart, int rightEnd) {
    int x = leftStart;
    int y = rightStart;
    while (x < leftEnd && y < rightEnd && left[x] == right[y]) {
      matchIndexes[x++] = y++;
    }
    int xEnd = leftEnd;
    int yEnd = rightEnd;
    while (xEnd > x && yEnd > y && left[xEnd - 1] == right[yEnd - 1]) {
      matchIndexes[--xEnd] = --yEnd;
    }
    return x == xEnd || y == yEnd || searchForward(x, xEnd, y - x, yEnd);
  }

  /**
   * Runs the forward search of the Myers algorithm. For each number of edits, the search records
   * how far the left sequence is matched on each diagonal (left position minus right position, 0 at
   * the start). Backtracking then records the matches.
   *
   * @param shift the start of the right range minus the start of the left range
   */
  private boolean searchForward(int first, int leftEnd, int shift, int rightEnd) {
    List<int[]> reached = new ArrayList<>();
    int diagonalOfEnd = leftEnd + shift - rightEnd;
    for (int edits = 0; edits <= EDITS_MAX; edits++) {
      int[] now = new int[2 * edits + 1];
      reached.add(now);
      for (int diagonal = -edits; diagonal <= edits; diagonal += 2) {
        int x = edits == 0 ? first : next(reached.get(edits - 1), edits, diagonal);
        int toRight = shift - diagonal;
        while (x < leftEnd && x + toRight < rightEnd && left[x] == right[x + toRight]) {
          x++;
        }
        now[diagonal + edits] = x;
        if (diagonal == diagonalOfEnd && x >= leftEnd) {
          backtrack(reached, diagonal, shift);
          return true;
        }
      }
    }
    return false;
  }

  private static boolean isInsertion(int[] last, int edits, int diagonal) {
    int at = diagonal + edits - 1; // the same diagonal in the array for one edit fewer
    return diagonal == -edits || (diagonal != edits && last[at - 1] < last[at + 1]);
  }

  private static int next(int[] last, int edits, int diagonal) {
    int at = diagonal + edits - 1;
    return isInsertion(last, edits, diagonal) ? last[at + 1] : last[at - 1] + 1;
  }

  private void backtrack(List<int[]> reached, int diagonalOfEnd, int shift) {
    int diagonal = diagonalOfEnd;
    for (int edits = reached.size() - 1; edits > 0; edits--) {
      int[] last = reached.get(edits - 1);
      for (int x = next(last, edits, diagonal); x < reached.get(edits)[diagonal + edits]; x++) {
        matchIndexes[x] = x + shift - diagonal;
      }
      diagonal += isInsertion(last, edits, diagonal) ? 1 : -1;
    }
  }
}
