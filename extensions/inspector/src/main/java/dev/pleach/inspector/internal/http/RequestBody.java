package dev.pleach.inspector.internal.http;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.docdb.RequestMemory;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.inspector.internal.text.Texts;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.AbstractList;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Parses the JSON body of a request within the memory budget. A first pass estimates the size of
 * the parsed values. The documents of an insert or an import are parsed only on demand.
 */
final class RequestBody {
  private static final String DESCRIPTION = "the request";

  /** The field that has the array of documents, by path. */
  private static final Map<String, String> DOCUMENT_ARRAYS =
      Map.of("doc/insert", "document", "doc/import", "documents");

  /** A token becomes a node of the tree, a value, and possibly a part of a compiled query. */
  private static final int BYTES_PER_TOKEN = 128;

  private static final int BYTES_PER_CHARACTER = 4;

  /** Decoding needs the bytes, a buffer of characters and the string. */
  private static final int DECODING_BYTES_PER_BYTE = 5;

  /** A shorter body is parsed in one pass. */
  private static final int SCANNED_LENGTH_MIN = 4_096;

  private final String text;
  private final RequestMemory memory;

  /** The start of each document, and then the position of the bracket that ends the array. */
  private int[] offsets = {};

  private RequestBody(String text, RequestMemory memory) {
    this.text = text;
    this.memory = memory;
  }

  /**
   * Reads and decodes a body. Returns empty if the body is longer than the given number of bytes.
   */
  static Optional<String> read(InputStream in, int bytesMax, Charset charset, RequestMemory memory)
      throws IOException {
    byte[] bytes =
        new FilterInputStream(in) {
          @Override
          public int read(byte[] into, int from, int length) throws IOException {
            int count = super.read(into, from, length);
            memory.reserve(2L * Math.max(0, count)); // The parts are copied into one array.
            return count;
          }
        }.readNBytes(bytesMax + 1);
    if (bytes.length > bytesMax) {
      return Optional.empty();
    }
    if (charset.equals(StandardCharsets.UTF_8)
        && IntStream.range(0, bytes.length).allMatch(i -> bytes[i] > 0)) {
      String ascii = new String(bytes, StandardCharsets.US_ASCII);
      memory.release(bytes.length);
      return Optional.of(ascii);
    }
    long buffers = (DECODING_BYTES_PER_BYTE - 2L) * bytes.length;
    memory.reserve(buffers);
    String decoded = Texts.decode(DESCRIPTION, bytes, charset);
    memory.release(buffers);
    return Optional.of(decoded);
  }

  /** Parses the body of a request for a path. An empty body is an empty object. */
  static JsonNode parse(String path, String text, RequestMemory memory) throws IOException {
    if (text.isBlank()) {
      return Json.node();
    }
    return text.length() < SCANNED_LENGTH_MIN
        ? Json.parse(DESCRIPTION, text)
        : new RequestBody(text, memory).parse(DOCUMENT_ARRAYS.get(path));
  }

  private JsonNode parse(@Nullable String arrayName) throws IOException {
    try (JsonParser parser = Json.MAPPER.createParser(text)) {
      scan(parser, arrayName);
    } catch (JsonProcessingException _) {
      throw Json.notJson(DESCRIPTION, text);
    }
    String rest =
        offsets.length == 0
            ? text
            : text.substring(0, offsets[0]) + text.substring(offsets[offsets.length - 1]);
    memory.reserve((long) BYTES_PER_CHARACTER * rest.length());
    JsonNode tree = Json.parse(DESCRIPTION, rest);
    if (offsets.length > 0) {
      ((ObjectNode) tree)
          .set(arrayName, new ArrayNode(Json.MAPPER.getNodeFactory(), new Documents()));
    }
    return tree;
  }

  private void scan(JsonParser parser, @Nullable String arrayName) throws IOException {
    do {
      memory.reserve(BYTES_PER_TOKEN);
      if (parser.nextToken() == JsonToken.START_ARRAY
          && parser.getParsingContext().getNestingDepth() == 2
          && arrayName != null
          && arrayName.equals(parser.currentName())) {
        scanDocuments(parser);
      }
    } while (!parser.getParsingContext().inRoot());
    if (parser.nextToken() != null) {
      throw Json.notJson(DESCRIPTION, text);
    }
  }

  /** Finds the documents, and reserves the memory for parsing the largest document. */
  private void scanDocuments(JsonParser parser) throws IOException {
    IntStream.Builder starts = IntStream.builder();
    long largest = 0;
    parser.nextToken();
    while (parser.currentToken() != JsonToken.END_ARRAY) {
      int start = offset(parser);
      starts.add(start);
      memory.reserve(3 * Integer.BYTES);
      long tokens = 0;
      boolean isInside;
      do {
        isInside = parser.getParsingContext().getNestingDepth() > 2;
        parser.nextToken();
        long bytes =
            ++tokens * BYTES_PER_TOKEN + (long) BYTES_PER_CHARACTER * (offset(parser) - start);
        memory.reserve(Math.max(0, bytes - largest));
        largest = Math.max(largest, bytes);
      } while (isInside);
    }
    offsets = starts.add(offset(parser)).build().toArray();
  }

  private static int offset(JsonParser parser) {
    return (int) parser.currentTokenLocation().getCharOffset();
  }

  private final class Documents extends AbstractList<JsonNode> {
    @Override
    public JsonNode get(int index) {
      int end =
          index == size() - 1 ? offsets[index + 1] : text.lastIndexOf(',', offsets[index + 1]);
      return Json.parse(DESCRIPTION, text.substring(offsets[index], end));
    }

    @Override
    public int size() {
      return offsets.length - 1;
    }
  }
}
