package dev.pleach.files;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Json;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Predicate;

/**
 * Replaces the numbers in JSON text that must not become floats with their Extended JSON form,
 * because {@link Json#parse} rounds a fraction to the nearest float.
 *
 * @param isDecimalField tests whether the user requested decimals for a dotted path.
 */
record JsonNumberRewriter(NumberConverter numbers, Predicate<String> isDecimalField) {
  /**
   * Returns the rewritten text. Invalid JSON is returned unchanged.
   *
   * @param column the CSV column that contains the text, or an empty string for a whole document
   */
  String rewrite(String json, String column, long line) {
    String text = json.startsWith("\ufeff") ? json.substring(1) : json;
    StringBuilder result = new StringBuilder();
    int copied = 0;
    try (JsonParser parser = JsonFault.MAPPER.createParser(text.toCharArray())) {
      for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
        if (token.isNumeric() && !isInTypedValue(parser.getParsingContext())) {
          int start = (int) parser.currentTokenLocation().getCharOffset();
          String number = parser.getText();
          result.append(text, copied, start);
          result.append(
              rewriteNumber(number, token, path(parser.getParsingContext()), column, line));
          copied = start + number.length();
        }
      }
    } catch (IOException _) {
      return json; // the caller parses the text, and reports the error
    }
    return copied == 0 ? json : result.append(text, copied, text.length()).toString();
  }

  private String rewriteNumber(
      String number, JsonToken token, String path, String column, long line) {
    String field = column.isEmpty() ? path : column;
    boolean isDecimal = isDecimalField.test(field);
    if (!isDecimal && token == JsonToken.VALUE_NUMBER_INT) {
      return number;
    }
    Value value = numbers.convert(number, isDecimal, field, line).orElse(Value.of(number));
    return value instanceof Value.Float64 ? number : Json.write(value);
  }

  /** Returns true if a position is a part of a typed value, such as a date. */
  private static boolean isInTypedValue(JsonStreamContext position) {
    for (JsonStreamContext context = position; !context.inRoot(); context = context.getParent()) {
      if (context.inObject() && ApiBridge.isTypeName(context.getCurrentName())) {
        return true;
      }
    }
    return false;
  }

  /** Returns the dotted path of a position, without the indexes of arrays. */
  private static String path(JsonStreamContext position) {
    Deque<String> names = new ArrayDeque<>();
    for (JsonStreamContext context = position; !context.inRoot(); context = context.getParent()) {
      if (context.inObject()) {
        names.addFirst(context.getCurrentName());
      }
    }
    return String.join(".", names);
  }
}
