package dev.pleach.node.internal.text;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.files.JsonFault;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * JSON in the command's and the HTTP face's own messages. Documents have a JSON form of their own.
 */
public final class Json {
  public static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          // 1.0 and 1 are two values, and 1e400 is none: numbers go on as they were written.
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .build();

  /** A byte-order mark, which comes along in {@code "$(cat file)"}. */
  private static final String MARK = "\ufeff";

  private Json() {}

  /** Standard output in UTF-8, whatever the platform says; flushed by whoever writes. */
  public static PrintStream out() {
    return new PrintStream(System.out, false, StandardCharsets.UTF_8);
  }

  /** Prints one line, and sends it off at once. */
  public static void print(Object line) {
    PrintStream out = out();
    out.println(line);
    out.flush();
  }

  /** Returns one line of JSON: an object of alternating names and values. */
  public static String object(Object... namesAndValues) {
    return node(namesAndValues).toString();
  }

  /** Returns an object of alternating names and values; an empty {@code Optional} becomes null. */
  public static ObjectNode node(Object... namesAndValues) {
    ObjectNode object = MAPPER.createObjectNode();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      object.set((String) namesAndValues[i], tree(namesAndValues[i + 1]));
    }
    return object;
  }

  private static JsonNode tree(Object value) {
    if (value instanceof Optional<?> optional) {
      return optional.isPresent() ? tree(optional.get()) : MAPPER.nullNode();
    }
    return MAPPER.valueToTree(value);
  }

  /**
   * Reads JSON from a user.
   *
   * @throws Failures.BadInputException if it is none
   */
  public static JsonNode parse(String what, String given) {
    String text = given.startsWith(MARK) ? given.substring(1) : given;
    try {
      JsonNode node = MAPPER.readTree(text);
      if (node == null || node.isMissingNode()) {
        throw new Failures.BadInputException(what + " is empty, JSON is needed");
      }
      return node;
    } catch (JsonProcessingException e) {
      throw new Failures.BadInputException(what + " is not JSON" + JsonFault.of(text).orElse(""));
    }
  }
}
