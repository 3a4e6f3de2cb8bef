package dev.pleach.docdb.internal.filter;

import dev.pleach.docdb.InvalidJsonException;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.internal.expression.SortOrder;
import dev.pleach.docdb.internal.mapping.JsonReader;
import java.io.IOException;

/** Parses a sort from JSON, preserving the order in which the paths are written. */
public final class SortReader {
  private SortReader() {}

  public static Sort read(JsonReader reader) throws IOException {
    if (!reader.isArray()) {
      return appendPaths(reader, Sort.BY_ID);
    }
    Sort sort = Sort.BY_ID;
    while (reader.next()) {
      sort = appendPaths(reader, sort);
    }
    return sort;
  }

  private static Sort appendPaths(JsonReader reader, Sort earlier) throws IOException {
    if (!reader.isObject()) {
      throw new InvalidJsonException(
          "a sort must be a JSON object that maps paths to 1 or -1, or a list of such objects, as in [{\"age\": -1}, {\"name\": 1}]");
    }
    Sort sort = earlier;
    while (reader.next()) {
      String path = reader.name();
      if (reader.next() && reader.isObject() && SortOrder.isScore(reader.value(0))) {
        sort = sort.thenByTextScore();
        continue;
      }
      sort = direction(reader, path) > 0 ? sort.thenAscending(path) : sort.thenDescending(path);
    }
    return sort;
  }

  private static int direction(JsonReader reader, String path) throws IOException {
    boolean isInt = reader.isInteger();
    String text = reader.text();
    if (!isInt || !(text.equals("1") || text.equals("-1"))) {
      throw new InvalidJsonException("at '" + path + "': a direction must be 1 or -1, got " + text);
    }
    return Integer.parseInt(text);
  }
}
