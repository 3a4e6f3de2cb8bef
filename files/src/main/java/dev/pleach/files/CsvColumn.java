package dev.pleach.files;

import dev.pleach.docdb.Document;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A column of a table.
 *
 * @param name as the header has it
 * @param path the field it goes to: {@code address.city} is a field of a field
 * @param kind what its cells are
 * @param date how its dates are written, if they are dates
 */
record CsvColumn(String name, List<String> path, Kind kind, Optional<DateTimeFormatter> date) {
  /** What the cells of a column are. */
  enum Kind {
    /** Numbers, {@code true} and {@code false} in any form, or JSON, and nothing else. */
    VALUES,
    /** Texts beside these, so that {@code True} may be a name. */
    MIXED,
    /** Texts, whatever they look like. */
    TEXT
  }

  /**
   * Reads a header.
   *
   * @param what names the file in messages
   */
  static List<CsvColumn> of(String what, CsvRows.Row header, CsvOptions options) {
    List<CsvColumn> columns = new ArrayList<>();
    Map<List<String>, Integer> places = new HashMap<>();
    boolean hasId = header.cells().contains(Document.ID);
    for (String cell : header.cells()) {
      String given = Cells.readName(cell);
      int place = columns.size() + 1;
      String name = given.isBlank() ? "column" + place : given;
      List<String> path =
          !hasId && name.equalsIgnoreCase(Document.ID) ? List.of(Document.ID) : path(name);
      Integer other = places.putIfAbsent(path, place);
      if (other != null) {
        throw new InvalidFileException(
            ("%s: the columns %s and %s are both called '%s' in line %s; give one of them"
                    + " another name")
                .formatted(what, other, place, name, header.line()));
      }
      columns.add(new CsvColumn(name, path, Kind.VALUES, Optional.empty()));
    }
    options.dates().keySet().stream()
        .filter(name -> find(columns, name).isEmpty())
        .findFirst()
        .ifPresent(
            name -> {
              throw unknown(what, name, columns);
            });
    Set<CsvColumn> texts = new HashSet<>();
    for (String given : options.texts()) { // one name, which may have commas, or several
      boolean isOne = find(columns, given).isPresent();
      for (String name : isOne ? List.of(given) : List.of(given.split(","))) {
        texts.add(find(columns, name).orElseThrow(() -> unknown(what, name, columns)));
      }
    }
    return columns.stream()
        .map(one -> texts.contains(one) ? one.as(Kind.TEXT) : one.dated(options.dates()))
        .toList();
  }

  private static InvalidFileException unknown(String what, String name, List<CsvColumn> columns) {
    return new InvalidFileException(
        what + " has no column '" + name + "', only: " + names(columns));
  }

  /** Returns the column that is called so in the file, or as a field. */
  static Optional<CsvColumn> find(List<CsvColumn> columns, String name) {
    return columns.stream()
        .filter(column -> column.name().equals(name) || column.field().equals(name))
        .findFirst();
  }

  /** Returns the field as filters name it. */
  String field() {
    return String.join(".", path);
  }

  /** Returns true if no field can be called as the column is. */
  boolean isRenamed() {
    return !field().equals(name) && !field().equals(Document.ID);
  }

  CsvColumn as(Kind other) {
    return new CsvColumn(name, path, other, date);
  }

  /** Returns it with the form of its dates, if that is among these, and not looked at otherwise. */
  private CsvColumn dated(Map<String, DateTimeFormatter> dates) {
    return Optional.ofNullable(dates.getOrDefault(name, dates.get(field())))
        .map(form -> new CsvColumn(name, path, Kind.TEXT, Optional.of(form)))
        .orElse(this);
  }

  static String names(List<CsvColumn> columns) {
    return String.join(", ", columns.stream().map(CsvColumn::name).toList());
  }

  /** Dots part a path where it can be one; others go, since a stored name has none: "No.". */
  private static List<String> path(String name) {
    List<String> parts = List.of(name.split("\\.", -1));
    return parts.stream().allMatch(CsvColumn::isPart)
        ? parts
        : List.of(name.replace(".", "").replaceFirst("^\\$+ *(?=.)", ""));
  }

  /** True of a name that stands in a path as it is. */
  static boolean isPart(String name) {
    return !name.isEmpty()
        && name.indexOf('.') < 0
        && !name.startsWith("$")
        && name.equals(name.strip());
  }
}
