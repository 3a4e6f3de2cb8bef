package dev.pleach.docdb.internal.store;

import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.port.CorruptDataException;
import java.util.Optional;
import java.util.function.Function;

/**
 * The value of a row in a view: 00 and a document as DAG-CBOR, or, where that is too long for the
 * row, 01 and its {@code _id}. For the lane alone, but for {@link #read}.
 */
public final class RowValue {
  private static final byte WHOLE = 0;
  private static final byte NAMED = 1;

  private final Value id;
  private final Optional<byte[]> whole;

  /** Encodes a document once for all rows that it gets. */
  public RowValue(Document document) {
    id = document.id().orElseThrow();
    whole = whole(document);
  }

  /** Takes the value that a document was read from. */
  RowValue(Document document, byte[] value) {
    id = document.id().orElseThrow();
    whole = Optional.of(value);
  }

  private static Optional<byte[]> whole(Document document) {
    try {
      return Optional.of(value(WHOLE, DagCbor.encode(document.toValue())));
    } catch (IllegalArgumentException e) { // others may nest deeper than this can say
      return Optional.empty();
    }
  }

  private static byte[] value(byte kind, byte[] content) {
    byte[] value = new byte[1 + content.length];
    value[0] = kind;
    System.arraycopy(content, 0, value, 1, content.length);
    return value;
  }

  /** Returns the value for a row that takes so many bytes. */
  public byte[] upTo(int bytesMax) {
    return whole
        .filter(value -> value.length <= bytesMax)
        .orElseGet(() -> value(NAMED, DagCbor.encode(id)));
  }

  /**
   * Reads a value.
   *
   * @param named returns the document with an {@code _id}, unless it is gone
   */
  public static Optional<Document> read(byte[] value, Function<Value, Optional<Document>> named) {
    Value read = content(value);
    return value[0] == WHOLE
        ? Optional.of(ApiBridge.mergedDocument((Value.MapValue) read))
        : named.apply(read);
  }

  /** Returns what a value holds: the document, or its {@code _id}. */
  public static Value content(byte[] value) {
    return DagCbor.decodeValueLenient(value, 1, DagCbor.NESTING_MAX)
        .value()
        .orElseThrow(() -> new CorruptDataException("a row of a collection is damaged"));
  }
}
