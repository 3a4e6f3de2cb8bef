package dev.pleach.docdb.internal.text;

import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.limit.QueryCancellation;
import dev.pleach.re2j.Pattern;
import dev.pleach.re2j.PatternSyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Compiles the regular expressions of {@code $regex}. The syntax is that of RE2, so a search takes
 * time proportional to the length of the input and to the size of the pattern, regardless of their
 * contents.
 */
public final class TextPattern {
  public static final int CHARS_MAX = 1_024;

  /**
   * The maximum number of states in a pattern. Repetitions are expanded, so <code>(a{10}){10}
   * </code> has about 100 states.
   */
  public static final int STATES_MAX = 2_000;

  private static final Map<Integer, Integer> FLAGS =
      Map.of(
          (int) 'i', Pattern.CASE_INSENSITIVE,
          (int) 'm', Pattern.MULTILINE,
          (int) 's', Pattern.DOTALL,
          (int) 'x', 0,
          (int) 'u', 0); // Strings are always Unicode, so u has no effect.

  private TextPattern() {}

  /**
   * Compiles a pattern.
   *
   * @param path the path of the filtered field, for error messages
   * @param options any of the option characters {@code imsx}
   */
  public static Predicate<Value> of(String path, String pattern, String options) {
    return toPredicate(compile(path, pattern, options));
  }

  /**
   * One match of a pattern.
   *
   * @param start the position of the match in UTF-16 code units
   * @param captures the string of each group, or null for a group that did not match
   */
  public record Match(int start, String text, List<Value> captures) {}

  /** Finds the matches of one pattern. Thread-safe. */
  public interface Searcher {
    /** Passes each match to a visitor, until the visitor returns false. */
    void search(String text, Predicate<Match> visitor);
  }

  /** Compiles a pattern like {@link #of}, for a caller that needs the matched strings. */
  public static Searcher searcher(String path, String pattern, String options) {
    Pattern compiled = compile(path, pattern, options);
    return (text, visitor) -> {
      var matcher = compiled.matcher(CancellableText.of(text));
      boolean wantsMore = true;
      int from = 0;
      while (wantsMore && matcher.find(from)) {
        List<Value> captures = new ArrayList<>();
        for (int group = 1; group <= matcher.groupCount(); group++) {
          String captured = matcher.group(group);
          captures.add(captured == null ? Value.NULL : Value.of(captured));
        }
        from = matcher.end();
        if (from == matcher.start() && from < text.length()) {
          from = text.offsetByCodePoints(from, 1);
        }
        wantsMore =
            visitor.test(new Match(matcher.start(), matcher.group(), captures))
                && from < text.length();
      }
    };
  }

  private static Pattern compile(String path, String pattern, String options) {
    int flags = 0;
    for (int option : options.chars().toArray()) {
      Integer flag = FLAGS.get(option);
      if (flag == null) {
        throw invalidPattern(path, "$options takes characters from imsx, got '" + options + "'");
      }
      flags |= flag;
    }
    requireLength(path, pattern);
    String stripped = options.indexOf('x') < 0 ? pattern : PatternTokens.withoutSpace(pattern);
    requireStatesWithinLimit(path, stripped);
    boolean isMultiline = (flags & Pattern.MULTILINE) != 0;
    return compile(
        path, isMultiline ? stripped : PatternTokens.withMongoEndAnchors(stripped), flags);
  }

  /**
   * Compiles a JSON Schema pattern, in which {@code $} matches only at the very end of the string.
   */
  public static Predicate<Value> ofSchema(String path, String pattern) {
    requireLength(path, pattern);
    requireStatesWithinLimit(path, pattern);
    return toPredicate(compile(path, pattern, 0));
  }

  private static Predicate<Value> toPredicate(Pattern pattern) {
    return value ->
        value instanceof Value.Text text
            && pattern.matcher(CancellableText.of(text.value())).find();
  }

  private static void requireStatesWithinLimit(String path, String pattern) {
    if (PatternTokens.estimateStates(pattern) > STATES_MAX) {
      throw invalidPattern(path, "the pattern has too many repetitions; lower the counts in {...}");
    }
  }

  /**
   * Compiles a pattern in its Extended JSON form: {@code {"$regularExpression": {"pattern": "^a",
   * "options": "i"}}}. The predicate accepts matching strings, and also a value that equals the
   * pattern itself.
   *
   * @return empty if the value is not such a pattern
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
      throw invalidPattern(
          path, "a pattern has at most " + CHARS_MAX + " characters, got " + pattern.length());
    }
  }

  private static Pattern compile(String path, String pattern, int flags) {
    QueryCancellation.check();
    try {
      return Pattern.compile(pattern, flags);
    } catch (PatternSyntaxException e) {
      throw invalidPattern(
          path,
          "the pattern '"
              + pattern
              + "' is invalid: "
              + e.getDescription()
              + " '"
              + e.getPattern()
              + "'. Patterns use the RE2 syntax, which has no lookahead or lookbehind (?=...),"
              + " no back references \\1 and no possessive a++; use $and and $not to combine"
              + " several $regex");
    }
  }

  private static InvalidQueryException invalidPattern(String path, String message) {
    return new InvalidQueryException("at '" + path + "': " + message);
  }
}
