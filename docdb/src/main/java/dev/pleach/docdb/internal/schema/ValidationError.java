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
 * @param actual the actual value, or empty if the value is missing
 */
public record ValidationError(String path, String expected, Optional<Value> actual) {
  private static final int MAX_REPORTED = 3;
  private static final int EXPECTED_CHARS_MAX = 300;
  private static final int PATH_CHARS_MAX = 300;
  private static final Pattern INDEX = Pattern.compile("(?<=^|\\.)[0-9]+(?=\\.|$)");

  static ValidationError of(String expected, Value actual) {
    return new ValidationError("", expected, Optional.of(actual));
  }

  static ValidationError missing(String field, String expected) {
    return new ValidationError(field, expected, Optional.empty());
  }

  /** Returns this error with its path made relative to the map or list that contains the value. */
  ValidationError withPathPrefix(String name) {
    return new ValidationError(path.isEmpty() ? name : name + "." + path, expected, actual);
  }

  /**
   * Returns the errors in {@code after} that were not in {@code before}. An error is not new if
   * only its list element has moved, or if something else has changed inside a map or list that is
   * invalid as a whole.
   */
  static List<ValidationError> added(List<ValidationError> before, List<ValidationError> after) {
    Set<ValidationError> known = new HashSet<>();
    before.forEach(error -> known.add(error.normalized()));
    return after.stream().filter(error -> !known.contains(error.normalized())).toList();
  }

  private ValidationError normalized() {
    boolean isScalar = actual.filter(SchemaTypes::isScalar).isPresent();
    return new ValidationError(
        INDEX.matcher(path).replaceAll("0"), expected, isScalar ? actual : Optional.empty());
  }

  /** Formats the first few errors, followed by the number of remaining errors. */
  public static String summarize(List<ValidationError> errors) {
    String first =
        errors.stream()
            .limit(MAX_REPORTED)
            .map(ValidationError::toString)
            .collect(Collectors.joining("; "));
    int more = errors.size() - MAX_REPORTED;
    return more > 0 ? first + "; and " + more + " more" : first;
  }

  private static String truncate(String text, int charsMax) {
    return text.length() <= charsMax ? text : text.substring(0, charsMax - 3) + "...";
  }

  /** Formats this error, for example as {@code 'age': expected at least 0, got -3}. */
  @Override
  public String toString() {
    return (path.isEmpty() ? "the document" : "'" + truncate(path, PATH_CHARS_MAX) + "'")
        + ": expected "
        + truncate(expected, EXPECTED_CHARS_MAX)
        + ", got "
        + actual.map(JsonText::abbreviated).orElse("nothing");
  }
}
