package dev.pleach.inspector.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.StringJoiner;

/**
 * Formats the JSON of document values as one human-readable line. Strings keep their quotes, so
 * that a reader can distinguish a string from a number or a date.
 */
final class ValueFormatter {
  private ValueFormatter() {}

  /** Formats a value. Dates, decimals, ids and links appear without their JSON wrapper. */
  static String format(JsonNode value) {
    if (value.isArray()) {
      StringJoiner items = new StringJoiner(", ", "[", "]");
      value.forEach(item -> items.add(format(item)));
      return items.toString();
    }
    return value.isObject() ? formatObject(value) : value.toString();
  }

  private static String formatObject(JsonNode object) {
    boolean hasOneString = object.size() == 1 && object.elements().next().isTextual();
    String type = hasOneString ? object.fieldNames().next() : "";
    return switch (type) {
      case "$date" -> object.path(type).asText().replace('T', ' ').replace("Z", " UTC");
      case "$numberDecimal", "$uuid", "$oid", "$link" -> object.path(type).asText();
      default -> object.has("$attachment") ? "(attachment)" : "{" + formatFields(object) + "}";
    };
  }

  /** Formats the fields of an object, without braces. */
  static String formatFields(JsonNode object) {
    StringJoiner fields = new StringJoiner(", ");
    object.properties().forEach(one -> fields.add(one.getKey() + ": " + format(one.getValue())));
    return fields.toString();
  }

  /** Truncates a string by code points, so that no surrogate pair is split. */
  static String truncate(String text, int codePointsMax) {
    return text.codePointCount(0, text.length()) > codePointsMax
        ? text.substring(0, text.offsetByCodePoints(0, codePointsMax)) + "…"
        : text;
  }
}
