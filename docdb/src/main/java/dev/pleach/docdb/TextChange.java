package dev.pleach.docdb;

import dev.pleach.docdb.internal.update.TextDifference;
import java.util.List;

/**
 * A replacement of one range in a string. Positions and lengths are in UTF-16 code units, as in
 * {@link String}.
 *
 * <p>A list of changes is ordered from the end of the string to its start. Each position is
 * therefore valid both in the original string and after the preceding changes have been applied, so
 * the changes can be applied one by one.
 *
 * @param at the start position of the replaced range
 * @param deleted the removed characters; may be empty
 * @param inserted the characters that replace the removed characters; may be empty
 */
public record TextChange(int at, String deleted, String inserted) {
  /**
   * Returns the changes that transform one string into another. The strings are compared word by
   * word, and each change is then narrowed to the characters that differ. If the strings have
   * little in common, the result is one large change.
   */
  public static List<TextChange> between(String before, String after) {
    return TextDifference.between(before, after);
  }

  /** Applies changes to a string, and returns the resulting string. */
  public static String apply(String text, List<TextChange> changes) {
    StringBuilder changed = new StringBuilder(text);
    changes.forEach(change -> changed.replace(change.at, change.end(), change.inserted));
    return changed.toString();
  }

  /**
   * Returns the position of a cursor after the changes have been applied. The cursor stays before
   * the same character. If characters are inserted exactly at the cursor, the cursor stays before
   * the inserted characters.
   */
  public static int follow(int cursor, List<TextChange> changes) {
    int at = cursor;
    for (TextChange change : changes) {
      at = change.follow(at);
    }
    return at;
  }

  private int follow(int cursor) {
    if (cursor <= at) {
      return cursor;
    }
    return Math.max(cursor, end()) + lengthDelta();
  }

  int end() {
    return at + deleted.length();
  }

  /** Returns the amount by which this change increases the length of the string. */
  int lengthDelta() {
    return inserted.length() - deleted.length();
  }
}
