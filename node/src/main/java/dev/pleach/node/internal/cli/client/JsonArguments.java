package dev.pleach.node.internal.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.pleach.docdb.Document;
import dev.pleach.inspector.internal.http.AdminServer;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.inspector.internal.text.Texts;
import dev.pleach.node.internal.text.CommandInput;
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
public final class JsonArguments {
  static final String HELP = "JSON, @FILE to read a file, or - to read standard input.";
  static final String ID_HELP = "The document's _id: a plain string, a number, or JSON.";
  static final String FILTER_HELP =
      "A filter as JSON, @FILE or -. Alternatively, the _id of one document.";

  private static final String FILE_PREFIX = "@";
  private static final Pattern OBJECT_ID = Pattern.compile("\\p{XDigit}{24}");
  private static final Pattern UUID =
      Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
  private static final Pattern INTEGER = Pattern.compile("0|-?[1-9]\\d{0,18}");

  private JsonArguments() {}

  /**
   * Escapes the {@code @FILE} arguments of {@code doc} and {@code subscription}, so that picocli
   * does not expand them as argument files.
   */
  public static String[] escapeFileArguments(String[] arguments) {
    String[] escaped = arguments.clone();
    List<String> all = Arrays.asList(arguments);
    int doc = all.indexOf(all.contains("doc") ? "doc" : "subscription");
    for (int i = doc + 1; doc >= 0 && i < escaped.length; i++) {
      if (escaped[i].startsWith(FILE_PREFIX) && !escaped[i].startsWith("@@")) {
        escaped[i] = FILE_PREFIX + escaped[i]; // picocli removes one @
      }
    }
    return escaped;
  }

  static JsonNode read(String description, String argument) {
    if (argument.equals("-")) {
      return Json.parse(description, CommandInput.standardInput(AdminServer.BODY_BYTES_MAX));
    }
    return argument.startsWith(FILE_PREFIX)
        ? Json.parse("'" + argument.substring(1) + "'", readFile(argument.substring(1)))
        : Json.parse(description, argument);
  }

  private static String readFile(String name) {
    Path file = CommandInput.readable(name);
    try {
      if (Files.size(file) > AdminServer.BODY_BYTES_MAX) {
        throw new Failures.BadInputException(
            "'%s' is larger than %s bytes: use 'client doc import' for files of any size"
                .formatted(name, AdminServer.BODY_BYTES_MAX));
      }
      return Texts.decode("'" + name + "'", Files.readAllBytes(file));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read '" + name + "': " + e.getMessage(), e);
    }
  }

  /**
   * Parses an {@code _id}. An argument that is not an integer and does not start like JSON is a
   * plain string.
   */
  static JsonNode id(String argument) {
    if (argument.isEmpty()) {
      throw new Failures.BadInputException("the _id is empty");
    }
    if (argument.equals("-") || "\"{[".indexOf(argument.charAt(0)) >= 0) {
      return read("the _id", argument);
    }
    return parseInteger(argument).orElseGet(() -> TextNode.valueOf(argument));
  }

  private static Optional<JsonNode> parseInteger(String text) {
    try {
      return INTEGER.matcher(text).matches()
          ? Optional.of(LongNode.valueOf(Long.parseLong(text)))
          : Optional.empty();
    } catch (NumberFormatException _) { // the number exceeds 64 bits
      return Optional.empty();
    }
  }

  /** Parses a filter. The argument can also be the {@code _id} of one document. */
  static JsonNode filter(String argument) {
    boolean isJson =
        argument.isBlank()
            || argument.equals("-")
            || argument.startsWith(FILE_PREFIX)
            || argument.stripLeading().startsWith("{");
    return isJson ? read("the filter", argument) : byId(id(argument));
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
  static List<JsonNode> similarIds(JsonNode id) {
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
        : parseInteger(text).stream().toList();
  }
}
