package dev.pleach.files;

import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Document;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Puts the longest texts and bytes of documents that are too long to be stored beside them, as
 * attachments. Those that the stored document has already stay, so that the same file may be taken
 * in again.
 */
final class LongValues {
  /** The type of an attachment that was a text in a document, and becomes one again. */
  static final String TEXT = "text/plain;charset=utf-8";

  /** More than a document holds of an attachment, and than an {@code _id} that it gets. */
  private static final int HELD_BYTES = 512;

  /** A letter takes up to three bytes, a number of four characters up to nine. */
  private static final int CBOR_BYTES_PER_CHAR_MAX = 3;

  private final ImportTarget target;
  private long count;

  LongValues(ImportTarget target) {
    this.target = target;
  }

  /** Returns how many were put beside their documents. */
  long count() {
    return count;
  }

  /**
   * Returns a document that can be stored, or the same if nothing in it is long enough to help.
   *
   * @param chars its length as JSON
   */
  Document shortened(Document document, int chars) {
    return chars <= Block.PAYLOAD_BYTES_MAX / CBOR_BYTES_PER_CHAR_MAX ? document : beside(document);
  }

  private Document beside(Document document) {
    int bytes = DagCbor.encode(document.toValue()).length;
    if (bytes + (document.id().isEmpty() ? HELD_BYTES : 0) <= Block.PAYLOAD_BYTES_MAX) {
      return document;
    }
    List<Integer> lengths = new ArrayList<>();
    fields(document).values().forEach(value -> collect(value, lengths));
    lengths.sort(Comparator.reverseOrder());
    int left = bytes + HELD_BYTES;
    int shortest = Integer.MAX_VALUE;
    for (int i = 0; i < lengths.size() && left > Block.PAYLOAD_BYTES_MAX; i++) {
      shortest = lengths.get(i);
      left -= shortest - HELD_BYTES;
    }
    return left > Block.PAYLOAD_BYTES_MAX ? document : beside(document, shortest);
  }

  private Document beside(Document document, int shortest) {
    Map<String, Value> stored =
        document.id().flatMap(target::findById).map(LongValues::fields).orElse(Map.of());
    Document result = document;
    for (Map.Entry<String, Value> field : fields(document).entrySet()) {
      Optional<Value> there = Optional.ofNullable(stored.get(field.getKey()));
      result = result.with(field.getKey(), beside(field.getValue(), there, shortest));
    }
    return result;
  }

  private static Map<String, Value> fields(Document document) {
    return document.without(Document.ID).fields();
  }

  private static void collect(Value value, List<Integer> lengths) {
    if (value instanceof Value.ListValue list) {
      list.values().forEach(item -> collect(item, lengths));
    } else if (value instanceof Value.MapValue map && isPlain(map)) {
      map.entries().values().forEach(field -> collect(field, lengths));
    } else {
      bytes(value).filter(bytes -> bytes.length > HELD_BYTES).ifPresent(b -> lengths.add(b.length));
    }
  }

  /** False of dates and the like, which are one value. */
  private static boolean isPlain(Value.MapValue map) {
    return map.entries().keySet().stream().noneMatch(name -> name.startsWith("$"));
  }

  private static Optional<byte[]> bytes(Value value) {
    if (value instanceof Value.Text text) {
      return Optional.of(text.value().getBytes(StandardCharsets.UTF_8));
    }
    return value instanceof Value.ByteString bytes ? Optional.of(bytes.bytes()) : Optional.empty();
  }

  /**
   * Returns a value with everything beside it that is long.
   *
   * @param stored what stands in its place already
   */
  private Value beside(Value value, Optional<Value> stored, int shortest) {
    if (value instanceof Value.ListValue list) {
      List<Value> items = new ArrayList<>();
      for (Value item : list.values()) {
        items.add(beside(item, item(stored, items.size()), shortest));
      }
      return Value.of(items);
    }
    if (value instanceof Value.MapValue map && isPlain(map)) {
      Map<String, Value> fields = new LinkedHashMap<>();
      map.entries()
          .forEach((name, field) -> fields.put(name, beside(field, field(stored, name), shortest)));
      return Value.of(fields);
    }
    return bytes(value)
        .filter(bytes -> bytes.length >= shortest)
        .map(bytes -> attachment(bytes, value instanceof Value.Text, stored))
        .orElse(value);
  }

  private static Optional<Value> item(Optional<Value> stored, int at) {
    return stored
        .filter(Value.ListValue.class::isInstance)
        .map(list -> ((Value.ListValue) list).values())
        .filter(items -> at < items.size())
        .map(items -> items.get(at));
  }

  private static Optional<Value> field(Optional<Value> stored, String name) {
    return stored
        .filter(Value.MapValue.class::isInstance)
        .flatMap(map -> Optional.ofNullable(((Value.MapValue) map).entries().get(name)));
  }

  private Value attachment(byte[] bytes, boolean isText, Optional<Value> stored) {
    Optional<Value> same = stored.filter(value -> holds(value, bytes));
    if (same.isPresent()) {
      return same.get();
    }
    count++;
    try {
      Attachment made = target.attach(bytes, isText ? TEXT : mediaType(bytes));
      return Document.of("it", made).get("it").orElseThrow();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Photos begin with what tells their type. */
  private static String mediaType(byte[] bytes) {
    try {
      return Optional.ofNullable(
              URLConnection.guessContentTypeFromStream(new ByteArrayInputStream(bytes)))
          .orElse("application/octet-stream");
    } catch (IOException e) {
      throw new UncheckedIOException("reading from memory failed", e);
    }
  }

  private boolean holds(Value value, byte[] bytes) {
    Optional<Attachment> there = Attachment.of(value).filter(one -> one.length() == bytes.length);
    try {
      return there.isPresent() && Arrays.equals(target.read(there.get()), bytes);
    } catch (IOException e) {
      return false; // no connected peer has it, and the file does
    }
  }
}
