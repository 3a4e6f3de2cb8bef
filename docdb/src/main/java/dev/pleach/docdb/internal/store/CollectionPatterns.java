package dev.pleach.docdb.internal.store;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.value.KeyRange;
import dev.pleach.docdb.internal.value.OrderedKey;
import java.util.Arrays;
import java.util.List;

/**
 * Patterns for names of collections: {@code *} stands for any characters, also none, and every
 * other character for itself.
 *
 * @param texts each as long as a name may be
 */
public record CollectionPatterns(List<String> texts) {
  /** Most patterns of a database. */
  static final int PATTERNS_MAX = 256;

  public static final CollectionPatterns ALL = new CollectionPatterns(List.of("*"));

  /** So many characters are never cut in a key. */
  private static final int PREFIX_CHARS_MAX = 64;

  public CollectionPatterns {
    texts = texts.stream().distinct().toList();
    if (texts.size() > PATTERNS_MAX) {
      throw new IllegalArgumentException(
          texts.size() + " patterns, at most " + PATTERNS_MAX + " are kept: join some by a *");
    }
    texts.forEach(CollectionName::require);
  }

  public boolean matches(String name) {
    for (String pattern : texts) {
      if (matches(pattern, name)) {
        return true;
      }
    }
    return false;
  }

  /** After a mismatch only the last star takes more: the earlier ones can do no better. */
  private static boolean matches(String pattern, String name) {
    int at = 0;
    int star = -1;
    int behindStar = 0;
    for (int i = 0; i < name.length(); ) {
      if (at < pattern.length() && pattern.charAt(at) == '*') {
        star = at++;
        behindStar = i;
      } else if (at < pattern.length() && pattern.charAt(at) == name.charAt(i)) {
        at++;
        i++;
      } else if (star >= 0) {
        at = star + 1;
        i = ++behindStar;
      } else {
        return false;
      }
    }
    while (at < pattern.length() && pattern.charAt(at) == '*') {
      at++;
    }
    return at == pattern.length();
  }

  /** Returns ranges of the catalogue that hold all names that match; they may overlap. */
  public List<KeyRange> ranges() {
    return texts.stream()
        .map(CollectionPatterns::prefix)
        .distinct()
        .map(prefix -> OrderedKey.of(Value.of(prefix)))
        .map(whole -> KeyRange.of(Arrays.copyOf(whole, whole.length - 1))) // without its end
        .toList();
  }

  private static String prefix(String pattern) {
    int star = pattern.indexOf('*');
    int end = Math.min(star < 0 ? pattern.length() : star, PREFIX_CHARS_MAX);
    boolean isInPair = end > 0 && Character.isHighSurrogate(pattern.charAt(end - 1));
    return pattern.substring(0, isInPair ? end - 1 : end);
  }
}
