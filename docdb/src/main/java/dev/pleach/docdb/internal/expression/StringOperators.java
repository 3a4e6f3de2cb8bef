package dev.pleach.docdb.internal.expression;

import static dev.pleach.docdb.internal.expression.OperatorTable.ANY;
import static dev.pleach.docdb.internal.expression.OperatorTable.nullIfAnyNull;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.limit.HeapSize;
import dev.pleach.docdb.internal.value.DocumentOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** Implements the string operators, which ignore the collation. */
final class StringOperators {
  /** The characters that MongoDB trims by default. */
  private static final String WHITESPACE =
      "\0 \t\n\013\f\r\u00a0\u1680\u2000\u2001\u2002\u2003\u2004\u2005\u2006\u2007\u2008\u2009\u200a";

  private StringOperators() {}

  static void register(OperatorTable table) {
    table.positional("$concat", 0, ANY, StringOperators::concat);
    table.positional("$toLower", 1, 1, in -> changeCase(in.get(0), 'A', 'a'));
    table.positional("$toUpper", 1, 1, in -> changeCase(in.get(0), 'a', 'A'));
    table.positional("$strcasecmp", 2, 2, StringOperators::compareIgnoringCase);
    table.positional("$strLenCP", 1, 1, in -> Value.of((long) length(in.get(0).text())));
    table.positional("$strLenBytes", 1, 1, in -> Value.of((long) utf8(in.get(0).text()).length));
    table.positional("$substrCP", 3, 3, StringOperators::substring);
    table.positional("$substrBytes", 3, 3, StringOperators::substringOfBytes);
    table.positional("$substr", 3, 3, StringOperators::substringOfBytes);
    table.positional("$indexOfCP", 2, 4, in -> indexOf(in, text -> text));
    table.positional(
        "$indexOfBytes",
        2,
        4,
        in -> indexOf(in, text -> new String(utf8(text), StandardCharsets.ISO_8859_1)));
    table.positional("$split", 2, 2, nullIfAnyNull(StringOperators::split));
    table.named("$trim", "input chars?", nullIfAnyNull(in -> trim(in, true, true)));
    table.named("$ltrim", "input chars?", nullIfAnyNull(in -> trim(in, true, false)));
    table.named("$rtrim", "input chars?", nullIfAnyNull(in -> trim(in, false, true)));
    table.named("$replaceOne", "input find replacement", nullIfAnyNull(in -> replace(in, 1)));
    table.named("$replaceAll", "input find replacement", nullIfAnyNull(in -> replace(in, ANY)));
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static int length(String text) {
    return text.codePointCount(0, text.length());
  }

  /** Converts an index in code points to an index in the string, which is at most its length. */
  private static int offset(String text, long codePoints) {
    return text.offsetByCodePoints(0, (int) Math.min(codePoints, length(text)));
  }

  private static Value concat(Arguments in) {
    List<String> parts = new ArrayList<>();
    for (int i = 0; i < in.size(); i++) {
      if (in.get(i).isNull()) {
        return Value.NULL;
      }
      parts.add(in.get(i).text());
    }
    return Value.of(String.join("", parts));
  }

  /** Changes only ASCII letters, as MongoDB does. */
  private static Value changeCase(Argument input, char fromA, char toA) {
    char[] characters = input.coercedText().toCharArray();
    for (int i = 0; i < characters.length; i++) {
      int letter = characters[i] - fromA;
      if (letter >= 0 && letter <= 'z' - 'a') {
        characters[i] = (char) (toA + letter);
      }
    }
    return Value.of(new String(characters));
  }

  private static Value compareIgnoringCase(Arguments in) {
    int order =
        DocumentOrder.INSTANCE.compare(
            changeCase(in.get(0), 'a', 'A'), changeCase(in.get(1), 'a', 'A'));
    return Value.of((long) Integer.signum(order));
  }

  private static Value substring(Arguments in) {
    String text = in.get(0).coercedText();
    long start = in.get(1).atLeast(0);
    return Value.of(
        text.substring(offset(text, start), offset(text, start + in.get(2).atLeast(0))));
  }

  private static Value substringOfBytes(Arguments in) {
    byte[] bytes = utf8(in.get(0).coercedText());
    int start = Math.min(bytes.length, (int) Numbers.toDouble(in.get(1).number()));
    int count = (int) Numbers.toDouble(in.get(2).number());
    if (start < 0) {
      throw in.get(1).invalid("a start of at least 0");
    }
    int end = count < 0 ? bytes.length : start + Math.min(count, bytes.length - start);
    if (isInsideCharacter(bytes, start) || isInsideCharacter(bytes, end)) {
      throw in.evaluation()
          .error(
              in.operator()
                  + " would split a character of "
                  + Operand.describe(in.get(0).value())
                  + "; use $substrCP");
    }
    return Value.of(new String(bytes, start, end - start, StandardCharsets.UTF_8));
  }

  private static boolean isInsideCharacter(byte[] utf8, int index) {
    return index < utf8.length && (utf8[index] & 0xc0) == 0x80;
  }

  /** Searches a string after a conversion that gives each counted unit one code point. */
  private static Value indexOf(Arguments in, UnaryOperator<String> toUnits) {
    if (in.get(0).isNull()) {
      return Value.NULL;
    }
    String text = toUnits.apply(in.get(0).text());
    String sought = toUnits.apply(in.get(1).text());
    int start = in.size() > 2 ? in.get(2).atLeast(0) : 0;
    String range = in.size() > 3 ? text.substring(0, offset(text, in.get(3).atLeast(0))) : text;
    spendOnSearch(in, range, sought);
    int found = start > length(range) ? -1 : range.indexOf(sought, offset(range, start));
    return Value.of(found < 0 ? -1L : range.codePointCount(0, found));
  }

  /** Spends the steps for the worst case of a search. */
  private static void spendOnSearch(Arguments in, String text, String sought) {
    in.evaluation().spend((long) text.length() * sought.length() / Evaluation.BYTES_PER_STEP);
  }

  private static Value split(Arguments in) {
    if (in.get(1).text().isEmpty()) {
      throw in.get(1).invalid("a separator that is not empty");
    }
    return Value.of(
        split(in, in.get(0).text(), in.get(1).text(), ANY).stream().map(Value::of).toList());
  }

  /** Splits at the first occurrences of a separator. An empty separator occurs at each position. */
  private static List<String> split(Arguments in, String text, String separator, int occurrences) {
    spendOnSearch(in, text, separator);
    List<String> parts = new ArrayList<>();
    int start = 0;
    int found = text.indexOf(separator);
    while (found >= 0 && parts.size() < occurrences && parts.size() <= Evaluation.SIZE_MAX) {
      in.evaluation().memory().allocate(HeapSize.STRING + 2L * HeapSize.SLOT);
      parts.add(text.substring(start, found));
      start = found + separator.length();
      if (separator.isEmpty()) {
        found = start < text.length() ? text.offsetByCodePoints(start, 1) : -1;
      } else {
        found = text.indexOf(separator, start);
      }
    }
    in.evaluation().reserve(parts.size());
    parts.add(text.substring(start));
    return parts;
  }

  private static Value replace(Arguments in, int occurrences) {
    String replacement = in.get("replacement").text();
    List<String> parts = split(in, in.get("input").text(), in.get("find").text(), occurrences);
    in.evaluation().reserve((parts.size() - 1L) * replacement.length() / Evaluation.BYTES_PER_STEP);
    in.evaluation().memory().allocate(2 * (parts.size() - 1L) * replacement.length());
    return Value.of(String.join(replacement, parts));
  }

  private static Value trim(Arguments in, boolean trimsStart, boolean trimsEnd) {
    String text = in.get("input").text();
    String characters = in.has("chars") ? in.get("chars").text() : WHITESPACE;
    spendOnSearch(in, text, characters);
    int start = 0;
    int end = text.length();
    while (trimsStart && start < end && characters.indexOf(text.codePointAt(start)) >= 0) {
      start += Character.charCount(text.codePointAt(start));
    }
    while (trimsEnd && start < end && characters.indexOf(text.codePointBefore(end)) >= 0) {
      end -= Character.charCount(text.codePointBefore(end));
    }
    return Value.of(text.substring(start, end));
  }
}
