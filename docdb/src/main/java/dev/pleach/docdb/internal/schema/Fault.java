package dev.pleach.docdb.internal.schema;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.value.JsonText;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * One violation of a schema rule by a value.
 *
 * @param path the location of the violation, relative to the validated value; empty for that value
 *     itself
 * @param expected a description of what the schema requires
 * @param got the actual value, or empty if the value is missing
 */
public record Fault(String path, String expected, Optional<Value> got) {
  private static final int TOLD_MAX = 3;
  private static final int EXPECTED_CHARS_MAX = 300;
  private static final int PATH_CHARS_MAX = 300;
  private static final Pattern INDEX = Pattern.compile("(?<=^|\\.)[0-9]+(?=\\.|$)");

  static Fault of(String expected, Value got) {
    return new Fault("", expected, Optional.of(got));
  }

  static Fault missing(String field, String expected) {
    return new Fault(field, expected, Optional.empty());
  }

  /** Returns this error with its path made relative to the map or list that contains the value. */
  Fault under(String name) {
    return new Fault(path.isEmpty() ? name : name + "." + path, expected, got);
  }

  /**
   * Returns the errors in {@code after} that were not in {@code before}. An error is not new if
   * only its list element has moved, or if something else has changed inside a map or list that is
   * invalid as a whole.
   */
  static List<Fault> added(List<Fault> before, List<Fault> after) {
    Set<Fault> known = new HashSet<>();
    before.forEach(fault -> known.add(fault.anywhere()));
    return after.stream().filter(fault -> !known.contains(fault.anywhere())).toList();
  }

  private Fault anywhere() {
    boolean isWhole = got.filter(SchemaTypes::isScalar).isPresent();
    return new Fault(
        INDEX.matcher(path).replaceAll("0"), expected, isWhole ? got : Optional.empty());
  }

  /** Formats the first few errors, followed by the number of remaining errors. */
  public static String tell(List<Fault> faults) {
    String first =
        faults.stream().limit(TOLD_MAX).map(Fault::toString).collect(Collectors.joining("; "));
    int more = faults.size() - TOLD_MAX;
    return more > 0 ? first + "; and " + more + " more" : first;
  }

  private static String cut(String text, int charsMax) {
    return text.length() <= charsMax ? text : text.substring(0, charsMax - 3) + "...";
  }

  /** Formats this error, for example as {@code 'age': expected at least 0, got -3}. */
  @Override
  public String toString() {
    return (path.isEmpty() ? "the document" : "'" + cut(path, PATH_CHARS_MAX) + "'")
        + ": expected "
        + cut(expected, EXPECTED_CHARS_MAX)
        + ", got "
        + got.map(JsonText::shown).orElse("nothing");
  }
}
