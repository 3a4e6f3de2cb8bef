package dev.pleach.docdb.internal.mapping;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidJsonException;
import dev.pleach.docdb.Json;
import dev.pleach.docdb.internal.value.ExtendedJson;
import dev.pleach.docdb.internal.value.Fields;
import dev.pleach.docdb.internal.value.TypedValue;
import dev.pleach.docdb.internal.value.WellFormedText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Parses JSON text into values, within the limits that {@link Json} documents. */
public final class JsonReader {
  /** The limit up to which a double represents every integer exactly. */
  private static final double MAX_EXACT_DOUBLE_INTEGER = 0x1p53;

  private static final JsonFactory FACTORY =
      new JsonFactoryBuilder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .disable(StreamReadFeature.INCLUDE_SOURCE_IN_LOCATION)
          .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(Document.NESTING_MAX + 8)
                  .maxStringLength(Json.CHARS_MAX)
                  .build())
          .build();

  private final JsonParser tokens;

  private JsonReader(JsonParser tokens) {
    this.tokens = tokens;
  }

  /** Advances to the next token, and returns false if that token ends an object or an array. */
  public boolean next() throws IOException {
    JsonToken token = tokens.nextToken();
    return token != JsonToken.END_OBJECT && token != JsonToken.END_ARRAY;
  }

  public boolean isObject() {
    return tokens.currentToken() == JsonToken.START_OBJECT;
  }

  public boolean isArray() {
    return tokens.currentToken() == JsonToken.START_ARRAY;
  }

  public boolean isInteger() {
    return tokens.currentToken() == JsonToken.VALUE_NUMBER_INT;
  }

  /** Returns the name of the current field. */
  public String name() throws IOException {
    return tokens.currentName();
  }

  /** Returns the current token as text. */
  public String text() throws IOException {
    return tokens.getText();
  }

  /** Reads the value that starts at the current token, which has the given nesting depth. */
  public Value value(int depth) throws IOException {
    return value(tokens, depth);
  }

  /** Reads a result from a reader that is positioned at its first token. */
  public interface ReadFunction<T> {
    T read(JsonReader reader) throws IOException;
  }

  /**
   * Reads the entire JSON text with a custom function. All parse errors are reported in the same
   * way, as an {@link InvalidJsonException}.
   */
  public static <T> T read(String json, ReadFunction<T> function) {
    if (json.length() > Json.CHARS_MAX) {
      throw new InvalidJsonException(
          "JSON of "
              + json.length()
              + " characters exceeds the limit of "
              + Json.CHARS_MAX
              + " characters");
    }
    // A file that was read as text may still begin with a byte order mark.
    String text = json.startsWith("\ufeff") ? json.substring(1) : json;
    try (JsonParser parser = FACTORY.createParser(WellFormedText.ofJson(text))) {
      if (parser.nextToken() == null) {
        throw new InvalidJsonException("a JSON value is expected, got nothing");
      }
      T result = function.read(new JsonReader(parser));
      if (parser.nextToken() != null) {
        throw invalidJson(parser, "there is text after the value");
      }
      return result;
    } catch (JsonProcessingException e) {
      throw new InvalidJsonException(e.getOriginalMessage() + formatLocation(e.getLocation()));
    } catch (IOException e) {
      throw new UncheckedIOException("reading from memory failed", e);
    }
  }

  private static String formatLocation(com.fasterxml.jackson.core.JsonLocation at) {
    return at == null ? "" : " (line " + at.getLineNr() + ", column " + at.getColumnNr() + ")";
  }

  private static InvalidJsonException invalidJson(JsonParser parser, String message) {
    return new InvalidJsonException(message + formatLocation(parser.currentTokenLocation()));
  }

  private static Value value(JsonParser parser, int depth) throws IOException {
    try {
      return switch (parser.currentToken()) {
        case START_OBJECT -> object(parser, nextDepth(parser, depth));
        case START_ARRAY -> array(parser, nextDepth(parser, depth));
        case VALUE_STRING -> Value.of(parser.getText());
        case VALUE_NUMBER_INT -> integer(parser);
        case VALUE_NUMBER_FLOAT -> number(parser);
        case VALUE_TRUE -> Value.of(true);
        case VALUE_FALSE -> Value.of(false);
        default -> Value.NULL;
      };
    } catch (InvalidJsonException e) {
      throw e;
    } catch (IllegalArgumentException e) {
      throw invalidJson(parser, String.valueOf(e.getMessage()));
    }
  }

  private static int nextDepth(JsonParser parser, int depth) {
    if (depth >= Document.NESTING_MAX) {
      throw invalidJson(parser, "nested deeper than " + Document.NESTING_MAX + " levels");
    }
    return depth + 1;
  }

  private static Value integer(JsonParser parser) throws IOException {
    if (parser.getNumberType() == JsonParser.NumberType.BIG_INTEGER) {
      throw invalidJson(
          parser,
          "the integer "
              + parser.getText()
              + " does not fit in 64 bits; write {\"$numberDecimal\": \""
              + parser.getText()
              + "\"}");
    }
    return Value.of(parser.getLongValue());
  }

  /**
   * Reads a number that is written with a fraction or an exponent. If the number is a 64-bit
   * integer, all of its digits are preserved.
   */
  private static Value number(JsonParser parser) throws IOException {
    double nearest = parser.getDoubleValue();
    if (Math.abs(nearest) > MAX_EXACT_DOUBLE_INTEGER && Math.abs(nearest) <= 0x1p63) {
      BigDecimal exact = parser.getDecimalValue().stripTrailingZeros();
      if (exact.scale() <= 0 && exact.toBigInteger().bitLength() < 64) {
        return Value.of(exact.longValueExact());
      }
    }
    return TypedValue.ofDouble(nearest);
  }

  private static Value array(JsonParser parser, int depth) throws IOException {
    List<Value> values = new ArrayList<>();
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      values.add(value(parser, depth));
    }
    return Value.of(values);
  }

  private static Value object(JsonParser parser, int depth) throws IOException {
    Map<String, Value> entries = new LinkedHashMap<>();
    while (parser.nextToken() != JsonToken.END_OBJECT) {
      String key = parser.currentName();
      parser.nextToken();
      entries.put(key, value(parser, depth));
    }
    return ExtendedJson.read(entries).orElseGet(() -> Fields.of(entries));
  }
}
