package dev.pleach.docdb.internal.value;

import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidQueryException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * A dotted path to a field, such as {@code address.city} or {@code items.0.name}. Each part is a
 * map key or a zero-based list index.
 */
public record FieldPath(List<String> parts) {
  /** The name of the field that identifies a document within its collection. */
  public static final String ID = "_id";

  /** The field in which a mapping stores the name of the subtype of a sealed type. */
  public static final String SUBTYPE = "_subtype";

  /** The maximum number of parts in a path, which is the maximum nesting depth of a document. */
  public static final int PARTS_MAX = 60;

  static final int CHARS_MAX = 1_024;
  private static final int INDEX_DIGITS_MAX = 9;
  private static final Pattern DOT = Pattern.compile("\\.");
  private static final Pattern POSITION = Pattern.compile("\\$(\\[([a-z][A-Za-z0-9]*)?])?");

  public FieldPath {
    parts = List.copyOf(parts);
  }

  /**
   * Parses a path.
   *
   * @throws InvalidQueryException if the path is empty or too long, or if a part is empty or begins
   *     with $
   */
  public static FieldPath parse(String text) {
    return parse(text, _ -> false);
  }

  /**
   * Parses a path of an update. Unlike {@link #parse(String)}, this method accepts positional
   * operators such as {@code $[]}.
   */
  public static FieldPath parseForUpdate(String text) {
    return parse(text, part -> POSITION.matcher(part).matches());
  }

  private static FieldPath parse(String text, Predicate<String> isPosition) {
    if (text.isEmpty() || text.length() > CHARS_MAX) {
      throw new InvalidQueryException(
          "a path has 1 to " + CHARS_MAX + " characters, got " + text.length());
    }
    List<String> parts = List.of(DOT.split(WellFormedText.of(text), -1));
    if (parts.size() > PARTS_MAX) {
      throw new InvalidQueryException(
          "a path has at most " + PARTS_MAX + " parts, got " + parts.size());
    }
    for (int i = 0; i < parts.size(); i++) {
      String part = parts.get(i);
      if (part.isEmpty() || (part.startsWith("$") && (i == 0 || !isPosition.test(part)))) {
        throw new InvalidQueryException(
            "path '"
                + text
                + "': a part may neither be empty nor begin with $"
                + (text.startsWith("$") ? "; write the name of a field without the $" : ""));
      }
    }
    return new FieldPath(parts);
  }

  /** Verifies that no path occurs twice and that no path is a prefix of another path. */
  public static void requireDisjoint(
      List<FieldPath> paths, BiFunction<FieldPath, FieldPath, InvalidQueryException> failure) {
    Set<List<String>> allPaths = new HashSet<>();
    for (FieldPath path : paths) {
      if (!allPaths.add(path.parts())) {
        throw failure.apply(path, path);
      }
    }
    for (FieldPath path : paths) {
      for (int depth = 1; depth < path.parts().size(); depth++) {
        List<String> prefix = path.parts().subList(0, depth);
        if (allPaths.contains(prefix)) {
          throw failure.apply(new FieldPath(prefix), path);
        }
      }
    }
  }

  /** Returns true if a path part is a positional operator, which selects elements of a list. */
  public static boolean isPosition(String part) {
    return part.startsWith("$");
  }

  public boolean hasPositions() {
    return parts.stream().anyMatch(FieldPath::isPosition);
  }

  public String first() {
    return parts.get(0);
  }

  /** Parses a path part as a list index. Returns empty if the part is not an index. */
  public static Optional<Integer> index(String part) {
    boolean isIndex =
        part.length() <= INDEX_DIGITS_MAX
            && part.chars().allMatch(c -> c >= '0' && c <= '9')
            && (part.length() == 1 || part.charAt(0) != '0');
    return isIndex ? Optional.of(Integer.valueOf(part)) : Optional.empty();
  }

  /**
   * Returns the value at exactly this path. A list is accessed only by index, and its elements are
   * not searched.
   */
  public Optional<Value> valueIn(Value root) {
    Optional<Value> current = Optional.of(root);
    for (String part : parts) {
      current = current.flatMap(value -> child(value, part));
    }
    return current;
  }

  public static Optional<Value> child(Value value, String part) {
    if (value instanceof Value.MapValue map) {
      return Optional.ofNullable(map.entries().get(part));
    }
    if (value instanceof Value.ListValue list) {
      return index(part).filter(i -> i < list.values().size()).map(i -> list.values().get(i));
    }
    return Optional.empty();
  }

  @Override
  public String toString() {
    return String.join(".", parts);
  }

  /** Returns false if a path that was composed of other paths is too long to parse. */
  public boolean isWithinLimits() {
    return parts.size() <= PARTS_MAX && toString().length() <= CHARS_MAX;
  }
}
