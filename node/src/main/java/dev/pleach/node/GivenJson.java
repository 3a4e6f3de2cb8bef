package dev.pleach.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.pleach.docdb.Document;
import dev.pleach.node.internal.http.AdminServer;
import dev.pleach.node.internal.text.Failures;
import dev.pleach.node.internal.text.Json;
import dev.pleach.node.internal.text.TextDecoder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Parses the JSON arguments of {@code pleach client doc}. An argument is literal JSON, {@code -}
 * for standard input, or {@code @FILE} for a file. A filter can also be the plain {@code _id} of
 * one document.
 */
final class GivenJson {
  static final String HELP = "JSON, @FILE to read a file, or - to read standard input.";
  static final String ID_HELP = "The document's _id: a plain string, a number, or JSON.";
  static final String FILTER_HELP =
      "A filter as JSON, @FILE or -. Alternatively, the _id of one document.";

  private static final String FROM_FILE = "@";
  private static final Pattern OBJECT_ID = Pattern.compile("\\p{XDigit}{24}");
  private static final Pattern UUID =
      Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
  private static final Pattern WHOLE = Pattern.compile("0|-?[1-9]\\d{0,18}");

  private GivenJson() {}

  /**
   * Escapes the {@code @FILE} arguments of {@code doc}, so that picocli does not expand them as
   * argument files.
   */
  static String[] withOwnFiles(String[] arguments) {
    String[] kept = arguments.clone();
    int doc = Arrays.asList(arguments).indexOf("doc");
    for (int i = doc + 1; doc >= 0 && i < kept.length; i++) {
      if (kept[i].startsWith(FROM_FILE) && !kept[i].startsWith("@@")) {
        kept[i] = FROM_FILE + kept[i]; // picocli removes one @
      }
    }
    return kept;
  }

  static JsonNode read(String what, String given) {
    if (given.equals("-")) {
      return Json.parse(what, TextDecoder.standardInput(AdminServer.BODY_BYTES_MAX));
    }
    return given.startsWith(FROM_FILE)
        ? Json.parse("'" + given.substring(1) + "'", file(given.substring(1)))
        : Json.parse(what, given);
  }

  private static String file(String name) {
    Path file = TextDecoder.readable(name);
    try {
      if (Files.size(file) > AdminServer.BODY_BYTES_MAX) {
        throw new Failures.BadInputException(
            "'%s' is larger than %s bytes: use 'client doc import' for files of any size"
                .formatted(name, AdminServer.BODY_BYTES_MAX));
      }
      return TextDecoder.decode("'" + name + "'", Files.readAllBytes(file));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read '" + name + "': " + e.getMessage(), e);
    }
  }

  /**
   * Parses an {@code _id}. An argument that is not an integer and does not start like JSON is a
   * plain string.
   */
  static JsonNode id(String given) {
    if (given.isEmpty()) {
      throw new Failures.BadInputException("the _id is empty");
    }
    if (given.equals("-") || "\"{[".indexOf(given.charAt(0)) >= 0) {
      return read("the _id", given);
    }
    return wholeNumber(given).orElseGet(() -> TextNode.valueOf(given));
  }

  private static Optional<JsonNode> wholeNumber(String text) {
    try {
      return WHOLE.matcher(text).matches()
          ? Optional.of(LongNode.valueOf(Long.parseLong(text)))
          : Optional.empty();
    } catch (NumberFormatException e) { // the number exceeds 64 bits
      return Optional.empty();
    }
  }

  /** Parses a filter. The argument can also be the {@code _id} of one document. */
  static JsonNode filter(String given) {
    boolean isJson =
        given.isBlank()
            || given.equals("-")
            || given.startsWith(FROM_FILE)
            || given.stripLeading().startsWith("{");
    return isJson ? read("the filter", given) : byId(id(given));
  }

  private static ObjectNode byId(JsonNode id) {
    ObjectNode filter = Json.node();
    filter.set(Document.ID, id);
    return filter;
  }

  /** Returns the {@code _id} that a filter selects, or empty if the filter has no {@code _id}. */
  static Optional<JsonNode> idIn(JsonNode filter) {
    return Optional.ofNullable(filter.get(Document.ID));
  }

  /**
   * Returns the ids of other types that the user may have meant. A number is easily confused with
   * the string of its digits, and a string with the ObjectId or UUID that has the same digits.
   */
  static List<JsonNode> twins(JsonNode id) {
    if (id.isIntegralNumber()) {
      return List.of(TextNode.valueOf(id.asText()));
    }
    if (!id.isTextual()) {
      return List.of();
    }
    String text = id.asText();
    if (OBJECT_ID.matcher(text).matches()) {
      return List.of(Json.node("$oid", text));
    }
    return UUID.matcher(text).matches()
        ? List.of(Json.node("$uuid", text))
        : wholeNumber(text).stream().toList();
  }
}
