package dev.pleach.docdb.internal.mapping;

import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidDocumentException;
import java.util.Map;
import java.util.regex.Pattern;

/** Converts a {@link Pattern} to the source and the options of a MongoDB regular expression. */
public final class JavaPatterns {
  /** Matching always folds Unicode case, and only a line feed ends a line. */
  private static final int SUPPORTED_FLAGS =
      Pattern.CASE_INSENSITIVE
          | Pattern.MULTILINE
          | Pattern.DOTALL
          | Pattern.COMMENTS
          | Pattern.LITERAL
          | Pattern.UNICODE_CASE
          | Pattern.UNIX_LINES;

  private JavaPatterns() {}

  public static String source(Pattern pattern) {
    return has(pattern, Pattern.LITERAL) ? Pattern.quote(pattern.toString()) : pattern.toString();
  }

  /**
   * Returns the option letters in alphabetical order.
   *
   * @throws InvalidDocumentException if a flag has no counterpart
   */
  public static String options(Pattern pattern) {
    if ((pattern.flags() & ~SUPPORTED_FLAGS) != 0) {
      throw new InvalidDocumentException(
          "the pattern '"
              + pattern
              + "' has the flag CANON_EQ or UNICODE_CHARACTER_CLASS, which is not supported; remove"
              + " the flag, and write \\pL for a letter of any language");
    }
    return (has(pattern, Pattern.CASE_INSENSITIVE) ? "i" : "")
        + (has(pattern, Pattern.MULTILINE) ? "m" : "")
        + (has(pattern, Pattern.DOTALL) ? "s" : "")
        + (has(pattern, Pattern.COMMENTS) && !has(pattern, Pattern.LITERAL) ? "x" : "");
  }

  static Value toValue(Pattern pattern) {
    return ValueConverter.of(
        Map.of(
            "$regularExpression", Map.of("pattern", source(pattern), "options", options(pattern))));
  }

  private static boolean has(Pattern pattern, int flag) {
    return (pattern.flags() & flag) != 0;
  }
}
