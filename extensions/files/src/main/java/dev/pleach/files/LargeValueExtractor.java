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
 * Moves the longest strings and byte strings of a document that exceeds one block into attachments.
 * The strings of an export stay in their documents, so that a round trip gives equal documents.
 * Attachments that the stored document already has are reused, so the same file can be imported
 * again.
 */
final class LargeValueExtractor {
  /**
   * The media type of an attachment that was a string in a document. Export converts such an
   * attachment back to a string.
   */
  static final String TEXT_MEDIA_TYPE = "text/plain;charset=utf-8";

  /**
   * An upper bound for the size of an attachment reference in a document, and for the size of a
   * generated {@code _id}.
   */
  private static final int REFERENCE_BYTES = 512;

  /** A character takes up to three bytes, and a number of four characters takes up to nine. */
  private static final int CBOR_BYTES_PER_CHAR_MAX = 3;

  /** The size of the largest document that an insert accepts. */
  private static final int DOCUMENT_BYTES_MAX = 16 << 20;

  private final ImportTarget target;
  private final boolean isExport;
  private final CellList attachedFields = new CellList();
  private long count;

  /**
   * Creates an extractor for one file.
   *
   * @param isExport whether the documents of the file were exported from a collection
   */
  LargeValueExtractor(ImportTarget target, boolean isExport) {
    this.target = target;
    this.isExport = isExport;
  }

  /** Returns true if a document with the given length as JSON may exceed one block. */
  static boolean mayBeLarge(int chars) {
    return chars > Block.PAYLOAD_BYTES_MAX / CBOR_BYTES_PER_CHAR_MAX;
  }

  /** Returns a note about the created attachments, or an empty list if there are none. */
  List<String> notes() {
    return attachedFields.isEmpty()
        ? List.of()
        : List.of(
            count
                + " long strings or byte arrays became attachments, which queries do not search and String fields of a class cannot read: "
                + attachedFields.describe()
                + "; an export with --inline-attachments (Java: withInlineAttachments(true)) restores the values");
  }

  /** Returns the number of attachments that were created. */
  long count() {
    return count;
  }

  /**
   * Returns a document that is small enough to be stored. Returns the document unchanged if
   * extracting its long values would not be enough.
   *
   * @param chars the length of the document as JSON
   */
  Document shrinkToFit(Document document, int chars, long line) {
    if (!mayBeLarge(chars)) {
      return document;
    }
    int bytes = DagCbor.encode(document.toValue()).length;
    if (bytes + (document.id().isEmpty() ? REFERENCE_BYTES : 0) <= Block.PAYLOAD_BYTES_MAX) {
      return document;
    }
    List<Integer> lengths = new ArrayList<>();
    fields(document).values().forEach(value -> collectLengths(value, lengths));
    lengths.sort(Comparator.reverseOrder());
    int remainingBytes = bytes + REFERENCE_BYTES;
    int minLength = Integer.MAX_VALUE;
    for (int i = 0; i < lengths.size() && remainingBytes > Block.PAYLOAD_BYTES_MAX; i++) {
      minLength = lengths.get(i);
      remainingBytes -= minLength - REFERENCE_BYTES;
    }
    return remainingBytes > Block.PAYLOAD_BYTES_MAX
        ? document
        : extract(
            document, new Selection(minLength, isExport && bytes <= DOCUMENT_BYTES_MAX), line);
  }

  /**
   * Selects the values of one document that become attachments.
   *
   * @param minLength the length of the shortest value that is extracted, in bytes
   * @param keepsStorableValues whether a value stays in the document if an insert accepts the value
   */
  private record Selection(int minLength, boolean keepsStorableValues) {}

  private Document extract(Document document, Selection selection, long line) {
    Map<String, Value> stored =
        document.id().flatMap(target::findById).map(LargeValueExtractor::fields).orElse(Map.of());
    Document result = document;
    for (Map.Entry<String, Value> field : fields(document).entrySet()) {
      Optional<Value> existing = Optional.ofNullable(stored.get(field.getKey()));
      long before = count;
      result = result.with(field.getKey(), extract(field.getValue(), existing, selection));
      if (count > before) {
        attachedFields.add(field.getKey(), line);
      }
    }
    return result;
  }

  private static Map<String, Value> fields(Document document) {
    return document.without(Document.ID).fields();
  }

  private static void collectLengths(Value value, List<Integer> lengths) {
    if (value instanceof Value.ListValue list) {
      list.values().forEach(item -> collectLengths(item, lengths));
    } else if (value instanceof Value.MapValue map && isPlain(map)) {
      map.entries().values().forEach(field -> collectLengths(field, lengths));
    } else {
      bytes(value)
          .filter(bytes -> bytes.length > REFERENCE_BYTES)
          .ifPresent(b -> lengths.add(b.length));
    }
  }

  /**
   * Returns false for typed values such as dates, which are represented as maps but are single
   * values.
   */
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
   * Returns the value with every long string and byte string in it replaced by an attachment.
   *
   * @param stored the value that the stored document has at the same path
   */
  private Value extract(Value value, Optional<Value> stored, Selection selection) {
    if (value instanceof Value.ListValue list) {
      List<Value> items = new ArrayList<>();
      for (Value item : list.values()) {
        items.add(extract(item, item(stored, items.size()), selection));
      }
      return Value.of(items);
    }
    if (value instanceof Value.MapValue map && isPlain(map)) {
      Map<String, Value> fields = new LinkedHashMap<>();
      map.entries()
          .forEach(
              (name, field) -> fields.put(name, extract(field, field(stored, name), selection)));
      return Value.of(fields);
    }
    return bytes(value)
        .filter(bytes -> bytes.length >= selection.minLength())
        .map(bytes -> replace(value, bytes, stored, selection))
        .orElse(value);
  }

  private static Optional<Value> item(Optional<Value> stored, int index) {
    return stored
        .filter(Value.ListValue.class::isInstance)
        .map(list -> ((Value.ListValue) list).values())
        .filter(items -> index < items.size())
        .map(items -> items.get(index));
  }

  private static Optional<Value> field(Optional<Value> stored, String name) {
    return stored
        .filter(Value.MapValue.class::isInstance)
        .flatMap(map -> Optional.ofNullable(((Value.MapValue) map).entries().get(name)));
  }

  private Value replace(Value value, byte[] bytes, Optional<Value> stored, Selection selection) {
    Optional<Value> same = stored.filter(candidate -> isAttachmentWithContent(candidate, bytes));
    if (same.isPresent()) {
      return same.get();
    }
    boolean isText = value instanceof Value.Text;
    if (selection.keepsStorableValues()
        && (isText || DagCbor.encode(value).length <= Block.PAYLOAD_BYTES_MAX)) {
      return value;
    }
    count++;
    try {
      Attachment created = target.attach(bytes, isText ? TEXT_MEDIA_TYPE : mediaType(bytes));
      return Document.of("it", created).get("it").orElseThrow();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Guesses the media type from the leading bytes, which identify image formats. */
  private static String mediaType(byte[] bytes) {
    try {
      return Optional.ofNullable(
              URLConnection.guessContentTypeFromStream(new ByteArrayInputStream(bytes)))
          .orElse("application/octet-stream");
    } catch (IOException e) {
      throw new UncheckedIOException("reading from memory failed", e);
    }
  }

  private boolean isAttachmentWithContent(Value value, byte[] bytes) {
    Optional<Attachment> existing =
        Attachment.of(value).filter(candidate -> candidate.length() == bytes.length);
    try {
      return existing.isPresent() && Arrays.equals(target.read(existing.get()), bytes);
    } catch (IOException _) {
      return false; // no connected peer has the bytes, so the file's are used
    }
  }
}
