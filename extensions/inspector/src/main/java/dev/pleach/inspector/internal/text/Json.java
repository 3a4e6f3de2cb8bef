package dev.pleach.inspector.internal.text;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.util.JsonRecyclerPools;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.files.JsonFault;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Builds, prints and parses the JSON messages of the command and the HTTP API. Documents have their
 * own JSON encoding.
 */
public final class Json {
  /**
   * By default, Jackson keeps up to 128 KiB for each thread, and each HTTP follower has a thread.
   */
  private static final int BUFFER_POOL_SIZE = 16;

  public static final ObjectMapper MAPPER =
      JsonMapper.builder(
              JsonFactory.builder()
                  .recyclerPool(JsonRecyclerPools.newBoundedPool(BUFFER_POOL_SIZE))
                  .build())
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          // Numbers are passed on as written, because 1.0 and 1 are different values and 1e400 is
          // not a valid value.
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .build();

  /** The byte-order mark, which {@code "$(cat file)"} can include in an argument. */
  private static final String BYTE_ORDER_MARK = "\ufeff";

  private Json() {}

  /** Returns a value as one line in UTF-8, without a line break. */
  public static byte[] encode(JsonNode value) {
    try {
      return MAPPER.writeValueAsString(value).getBytes(StandardCharsets.UTF_8);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns a one-line JSON object that is built from alternating names and values. */
  public static String object(Object... namesAndValues) {
    return node(namesAndValues).toString();
  }

  /**
   * Returns a JSON object that is built from alternating names and values. An empty {@code
   * Optional} becomes null.
   */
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
   * Parses JSON from a user.
   *
   * @throws Failures.BadInputException if the input is not valid JSON
   */
  public static JsonNode parse(String description, String input) {
    String text = input.startsWith(BYTE_ORDER_MARK) ? input.substring(1) : input;
    try {
      JsonNode node = MAPPER.readTree(text);
      if (node == null || node.isMissingNode()) {
        throw new Failures.BadInputException(description + " is empty, JSON is needed");
      }
      return node;
    } catch (JsonProcessingException _) {
      throw notJson(description, text);
    }
  }

  /** Returns an exception whose message locates the syntax error in a text. */
  public static Failures.BadInputException notJson(String description, String text) {
    return new Failures.BadInputException(
        description + " is not JSON" + JsonFault.of(text).orElse(""));
  }
}
