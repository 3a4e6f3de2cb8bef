package dev.pleach.docdb.internal.store;

import dev.pleach.docdb.internal.value.KeyRange;
import dev.pleach.docdb.internal.value.OrderedKey;
import java.util.List;

/**
 * A list of wildcard patterns for collection names. A {@code *} matches any sequence of characters,
 * including the empty sequence. Every other character matches itself.
 *
 * @param patterns the patterns, each with the same length limit as a name
 */
public record CollectionPatterns(List<String> patterns) {
  /** The maximum number of patterns for one database. */
  static final int PATTERNS_MAX = 256;

  public static final CollectionPatterns ALL = new CollectionPatterns(List.of("*"));

  /** A prefix of at most this many characters is never truncated in a key. */
  private static final int PREFIX_CHARS_MAX = 64;

  public CollectionPatterns {
    patterns = patterns.stream().distinct().toList();
    if (patterns.size() > PATTERNS_MAX) {
      throw new IllegalArgumentException(
          patterns.size()
              + " patterns, at most "
              + PATTERNS_MAX
              + " are allowed: combine some of them with a *");
    }
    patterns.forEach(CollectionName::require);
  }

  public boolean matches(String name) {
    for (String pattern : patterns) {
      if (matches(pattern, name)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Matches one pattern. After a mismatch, only the last star consumes another character, because
   * backtracking to an earlier star cannot produce a match that the last star misses.
   */
  private static boolean matches(String pattern, String name) {
    int patternIndex = 0;
    int star = -1;
    int afterStar = 0;
    for (int i = 0; i < name.length(); ) {
      if (patternIndex < pattern.length() && pattern.charAt(patternIndex) == '*') {
        star = patternIndex++;
        afterStar = i;
      } else if (patternIndex < pattern.length()
          && pattern.charAt(patternIndex) == name.charAt(i)) {
        patternIndex++;
        i++;
      } else if (star >= 0) {
        patternIndex = star + 1;
        i = ++afterStar;
      } else {
        return false;
      }
    }
    while (patternIndex < pattern.length() && pattern.charAt(patternIndex) == '*') {
      patternIndex++;
    }
    return patternIndex == pattern.length();
  }

  /**
   * Returns key ranges of the catalogue that contain all matching names. The ranges may overlap.
   */
  public List<KeyRange> ranges() {
    return patterns.stream()
        .map(CollectionPatterns::prefix)
        .distinct()
        .map(OrderedKey::startingWith)
        .toList();
  }

  private static String prefix(String pattern) {
    int star = pattern.indexOf('*');
    int end = Math.min(star < 0 ? pattern.length() : star, PREFIX_CHARS_MAX);
    boolean splitsSurrogatePair = end > 0 && Character.isHighSurrogate(pattern.charAt(end - 1));
    return pattern.substring(0, splitsSurrogatePair ? end - 1 : end);
  }
}
