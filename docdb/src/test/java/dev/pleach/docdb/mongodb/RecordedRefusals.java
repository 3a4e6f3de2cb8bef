package dev.pleach.docdb.mongodb;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toCollection;

import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The format of the file that lists the builder calls that only Pleach refuses. A line has the
 * arguments, and then the builders that refuse those arguments: {@code ("v", NaN) Filter.eq
 * Filter.ne}.
 */
final class RecordedRefusals {
  private static final String HEADER =
      "# The calls that MongoDB's driver accepts and Pleach refuses. DriverTwinTest writes this file.\n";

  private RecordedRefusals() {}

  static String format(List<BuilderCall> calls) {
    return calls.stream()
        .collect(
            groupingBy(
                BuilderCall::arguments, TreeMap::new, mapping(BuilderCall::builder, joining(" "))))
        .entrySet()
        .stream()
        .map(entry -> "(" + entry.getKey() + ") " + entry.getValue() + "\n")
        .collect(joining("", HEADER, ""));
  }

  /** Returns the calls in the form of {@link BuilderCall#toString}. */
  static Set<String> parse(String text) {
    return text.lines()
        .filter(line -> !line.startsWith("#"))
        .flatMap(RecordedRefusals::parseLine)
        .collect(toCollection(TreeSet::new));
  }

  private static Stream<String> parseLine(String line) {
    int end = line.lastIndexOf(')') + 1;
    return Stream.of(line.substring(end + 1).split(" "))
        .map(builder -> builder + line.substring(0, end));
  }
}
