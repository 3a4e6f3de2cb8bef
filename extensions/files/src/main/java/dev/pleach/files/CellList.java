package dev.pleach.files;

import java.util.ArrayList;
import java.util.List;

/** Lists the first cells of some kind for a message, and counts the others. Not thread-safe. */
final class CellList {
  private static final int CELLS_MAX = 10;
  private static final int CELL_CHARS_MAX = 60;

  private final List<String> locations = new ArrayList<>();
  private long omitted;

  void add(String cell, long line) {
    if (locations.size() == CELLS_MAX) {
      omitted++;
      return;
    }
    locations.add(locate(cell, line));
  }

  /** Returns the beginning of a cell and its line, for a message. */
  static String locate(String cell, long line) {
    String shown =
        cell.length() > CELL_CHARS_MAX ? cell.substring(0, CELL_CHARS_MAX) + "..." : cell;
    return "'" + shown + "' in line " + line;
  }

  boolean isEmpty() {
    return locations.isEmpty();
  }

  String describe() {
    return String.join(", ", locations) + (omitted > 0 ? " and " + omitted + " more" : "");
  }
}
