package dev.pleach.docdb.internal.store;

import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.port.CorruptDataException;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;

/**
 * Encodes and decodes the value of a row in a view. The value is the byte 00 followed by the
 * document as DAG-CBOR. If that is too large for the row, the value is the byte 01 followed by the
 * document's {@code _id}. Must be used only on the engine thread, except for {@link #read}.
 */
public final class RowValue {
  private static final byte INLINE_DOCUMENT = 0;
  private static final byte ID_ONLY = 1;

  private final Value id;
  private final Optional<byte[]> inlineValue;

  /** Encodes a document once for all of its rows. */
  public RowValue(Document document) {
    id = document.id().orElseThrow();
    inlineValue = encodeInline(document);
  }

  /** Reuses the row value from which the document was decoded. */
  RowValue(Document document, byte[] value) {
    id = document.id().orElseThrow();
    inlineValue = Optional.of(value);
  }

  private static Optional<byte[]> encodeInline(Document document) {
    try {
      return Optional.of(value(INLINE_DOCUMENT, DagCbor.encode(document.toValue())));
    } catch (
        IllegalArgumentException
            _) { // Other writers may nest values more deeply than this encoding supports.
      return Optional.empty();
    }
  }

  private static byte[] value(byte kind, byte[] content) {
    byte[] value = new byte[1 + content.length];
    value[0] = kind;
    System.arraycopy(content, 0, value, 1, content.length);
    return value;
  }

  /** Returns the value for a row that can store at most {@code bytesMax} bytes. */
  public byte[] encode(int bytesMax) {
    return inlineValue.filter(value -> value.length <= bytesMax).orElseGet(() -> ofId(id));
  }

  static byte[] ofId(Value id) {
    return value(ID_ONLY, DagCbor.encode(id));
  }

  /**
   * Decodes the document of a row value.
   *
   * @param lookup returns the document with an {@code _id}, or empty if the document no longer
   *     exists
   */
  public static Optional<Document> read(byte[] value, Function<Value, Optional<Document>> lookup) {
    Value decoded = content(value);
    return value[0] == INLINE_DOCUMENT
        ? Optional.of(ApiBridge.mergedDocument((Value.MapValue) decoded))
        : lookup.apply(decoded);
  }

  /** Returns the {@code _id} of the document of a row value. */
  public static Value id(byte[] value) {
    return value[0] == ID_ONLY
        ? content(value)
        : read(value, _ -> Optional.empty()).flatMap(Document::id).orElseThrow();
  }

  /** Returns the content of a row value, which is either the document or its {@code _id}. */
  private static Value content(byte[] value) {
    return DagCbor.decodeValueLenient(value, 1, DagCbor.NESTING_MAX)
        .value()
        .orElseThrow(() -> new CorruptDataException("a row of a collection is corrupt"));
  }

  /**
   * Returns the value with the document, or no bytes if the value is longer than {@code bytesMax}.
   */
  public byte[] copyOrEmpty(int bytesMax) {
    return inlineValue.filter(value -> value.length <= bytesMax).orElse(new byte[0]);
  }

  /**
   * Returns the encoded size of the document, or empty if the row contains only the {@code _id}.
   */
  static OptionalInt documentBytes(byte[] value) {
    return value.length > 0 && value[0] == ID_ONLY
        ? OptionalInt.empty()
        : OptionalInt.of(value.length);
  }
}
