package dev.pleach.docdb;

import dev.pleach.docdb.internal.update.TextDifference;
import java.util.List;

/**
 * One replacement in a text. Positions and lengths count UTF-16 units, as {@link String} does.
 *
 * <p>A list of changes goes from the end of the text to its beginning. So every position holds both
 * in the text before all changes and in the one that the changes before it in the list have left:
 * apply them one by one.
 *
 * @param at where the replaced text begins
 * @param deleted what stood there; may be empty
 * @param inserted what takes its place; may be empty
 */
public record TextChange(int at, String deleted, String inserted) {
  /**
   * Returns what turns one text into another: whole words where words differ, and of those only
   * what differs. Where the texts have little in common, one large change.
   */
  public static List<TextChange> between(String before, String after) {
    return TextDifference.between(before, after);
  }

  /** Returns the text after the changes. */
  public static String apply(String text, List<TextChange> changes) {
    StringBuilder changed = new StringBuilder(text);
    changes.forEach(change -> changed.replace(change.at, change.end(), change.inserted));
    return changed.toString();
  }

  /**
   * Returns where a cursor stands after the changes: before the same letter, and before what was
   * inserted right at it.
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
    return Math.max(cursor, end()) + growth();
  }

  int end() {
    return at + deleted.length();
  }

  /** How much longer the text is afterwards. */
  int growth() {
    return inserted.length() - deleted.length();
  }
}
