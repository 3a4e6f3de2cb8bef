package dev.pleach.docdb.mongodb;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Builder calls that succeed in both databases with different effects, on purpose.
 *
 * @param calls the calls in the form of {@link BuilderCall#toString}
 */
record AcceptedDifference(String reason, List<String> calls) {
  /** The labels of the strings that are valid paths. */
  private static final List<String> PATHS =
      List.of("\"a\"", "\"v\"", "JSON text", "emoji", "cut emoji");

  static final List<AcceptedDifference> ALL =
      List.of(
          new AcceptedDifference(
              "A UUID is a type of its own, whereas MongoDB compares a UUID as bytes.",
              List.of("Filter.gt(\"v\", byte[])", "Filter.gte(\"v\", byte[])")),
          new AcceptedDifference(
              "The string of an accumulator is a path, whereas the driver takes a constant.",
              Stream.of("first", "last", "max", "min", "push")
                  .flatMap(
                      name ->
                          PATHS.stream()
                              .map(path -> "Accumulator." + name + "(\"out\", " + path + ")"))
                  .toList()),
          new AcceptedDifference(
              "The string is a path to numbers, whereas the driver takes a constant that is no number.",
              List.of("Accumulator.avg(\"out\", \"v\")", "Accumulator.sum(\"out\", \"v\")")),
          new AcceptedDifference(
              "The key of a group is a path or a list of paths, whereas the driver takes a constant.",
              Stream.concat(PATHS.stream(), Stream.of("List", "empty List", "List of paths"))
                  .map(key -> "Stage.group(" + key + ")")
                  .toList()),
          new AcceptedDifference(
              "A stored pattern omits the option u, which has no effect on a query in either database.",
              storingCalls("UNICODE_CASE")),
          new AcceptedDifference(
              "A literal pattern is stored in quoted form, because no query accepts the driver's option t.",
              storingCalls("LITERAL")));

  /** Returns the updates that store their operand. */
  private static List<String> storingCalls(String operand) {
    List<String> calls = new ArrayList<>();
    for (String path : BuilderKind.UPDATE.paths()) {
      String arguments = "(\"" + path + "\", " + operand + ")";
      Stream.of("set", "setOnInsert", "min", "max")
          .forEach(name -> calls.add("Update." + name + arguments));
      if (!path.equals("n")) { // Both databases refuse to append to a number.
        Stream.of("push", "addToSet").forEach(name -> calls.add("Update." + name + arguments));
      }
    }
    return calls;
  }
}
