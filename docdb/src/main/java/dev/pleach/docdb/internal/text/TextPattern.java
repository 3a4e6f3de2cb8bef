package dev.pleach.docdb.internal.text;

import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.re2j.Pattern;
import dev.pleach.re2j.PatternSyntaxException;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The patterns of {@code $regex}. They are those of RE2: a search takes time in proportion to the
 * length of the text and to the size of the pattern, whatever either holds.
 */
public final class TextPattern {
  public static final int CHARS_MAX = 1_024;

  /** Repetitions count as often as they repeat: {@code (a{10}){10}} has about a hundred. */
  public static final int STATES_MAX = 2_000;

  private static final Map<Integer, Integer> FLAGS =
      Map.of(
          (int) 'i', Pattern.CASE_INSENSITIVE,
          (int) 'm', Pattern.MULTILINE,
          (int) 's', Pattern.DOTALL,
          (int) 'x', 0,
          (int) 'u', 0); // texts are Unicode with and without it

  private TextPattern() {}

  /**
   * Reads a pattern.
   *
   * @param path where it is asked for, for messages
   * @param options letters of {@code imsx}
   */
  public static Predicate<Value> of(String path, String pattern, String options) {
    int flags = 0;
    for (int letter : options.chars().toArray()) {
      Integer flag = FLAGS.get(letter);
      if (flag == null) {
        throw wrong(path, "$options takes letters of imsx, got '" + options + "'");
      }
      flags |= flag;
    }
    requireLength(path, pattern);
    String plain = options.indexOf('x') < 0 ? pattern : PatternTokens.withoutSpace(pattern);
    requireFewStates(path, plain);
    boolean isOfLines = (flags & Pattern.MULTILINE) != 0;
    return found(
        compile(path, isOfLines ? plain : PatternTokens.withEndBeforeLastBreak(plain), flags));
  }

  /** Reads a pattern of JSON Schema, where {@code $} is the end of the text alone. */
  public static Predicate<Value> ofSchema(String path, String pattern) {
    requireLength(path, pattern);
    requireFewStates(path, pattern);
    return found(compile(path, pattern, 0));
  }

  private static Predicate<Value> found(Pattern pattern) {
    return value -> value instanceof Value.Text text && pattern.matcher(text.value()).find();
  }

  private static void requireFewStates(String path, String pattern) {
    if (PatternTokens.states(pattern) > STATES_MAX) {
      throw wrong(path, "the pattern repeats too much; lower the numbers in {...}");
    }
  }

  /**
   * Reads a pattern as Extended JSON writes it: {@code {"$regularExpression": {"pattern": "^a",
   * "options": "i"}}}. It matches texts, and a value that is this pattern.
   *
   * @return empty if the value is none
   */
  public static Optional<Predicate<Value>> literal(String path, Value value) {
    return value instanceof Value.MapValue map
            && map.entries().get("$regularExpression") instanceof Value.MapValue parts
            && parts.entries().get("pattern") instanceof Value.Text pattern
            && parts.entries().get("options") instanceof Value.Text options
        ? Optional.of(of(path, pattern.value(), options.value()).or(value::equals))
        : Optional.empty();
  }

  private static void requireLength(String path, String pattern) {
    if (pattern.length() > CHARS_MAX) {
      throw wrong(
          path, "a pattern has at most " + CHARS_MAX + " characters, got " + pattern.length());
    }
  }

  private static Pattern compile(String path, String pattern, int flags) {
    try {
      return Pattern.compile(pattern, flags);
    } catch (PatternSyntaxException e) {
      throw wrong(
          path,
          "the pattern '"
              + pattern
              + "' cannot be read: "
              + e.getDescription()
              + " '"
              + e.getPattern()
              + "'. Patterns are those of RE2, which has no lookahead or lookbehind (?=...), no"
              + " back references \\1 and no possessive a++; $and and $not join several $regex");
    }
  }

  private static InvalidQueryException wrong(String path, String what) {
    return new InvalidQueryException("at '" + path + "': " + what);
  }
}
