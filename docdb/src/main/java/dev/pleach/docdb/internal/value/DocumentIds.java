package dev.pleach.docdb.internal.value;

import dev.pleach.dag.Multibase;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.port.Entropy;
import java.nio.ByteBuffer;
import java.util.UUID;

/**
 * Generates and validates the ids of documents within a collection. An id is a string of 1 to
 * {@value #TEXT_CHARS_MAX} characters, a byte string with the same limits, an integer, a UUID, an
 * ObjectId or a date, which is stored in UTC.
 *
 * <p>A generated id is a string of 20 characters that encodes 12 random bytes in base32. The id is
 * a string because people pass ids through JSON, shells and URLs. The id contains no timestamp,
 * because hashed data must not depend on a clock. Among one billion documents, the probability of a
 * collision is one in 10^11.
 */
public final class DocumentIds {
  static final int TEXT_CHARS_MAX = 1_024;
  private static final int RANDOM_BYTES = 12;

  private DocumentIds() {}

  public static Value generate(String prefix, Entropy entropy) {
    byte[] random = new byte[RANDOM_BYTES];
    entropy.fill(random);
    return Value.of(prefix + Multibase.base32(random));
  }

  /** Generates a random UUID, which is version 4 of RFC 9562. */
  public static Value generateUuid(Entropy entropy) {
    byte[] random = new byte[16];
    entropy.fill(random);
    random[6] = (byte) ((random[6] & 0x0f) | 0x40);
    random[8] = (byte) ((random[8] & 0x3f) | 0x80);
    ByteBuffer bytes = ByteBuffer.wrap(random);
    return TypedValue.uuid(new UUID(bytes.getLong(), bytes.getLong()));
  }

  public static boolean isValid(Value id) {
    return switch (id.kind()) {
      case INT -> ((Value.Int) id).isInt64();
      case TEXT -> isInRange(((Value.Text) id).value().length());
      case BYTES -> isInRange(((Value.ByteString) id).length());
      case MAP ->
          switch (TypedValue.type(id)) {
            case UUID, OBJECT_ID -> true;
            // Dates that differ only in their offsets are equal, but would name two documents.
            case DATE -> !TypedValue.isDateWithOffset(((Value.MapValue) id).entries());
            default -> false; // The decimals 1.5 and 1.50 are equal, but would name two documents.
          };
      default -> false;
    };
  }

  /**
   * Converts a whole number of another type, or a date with an offset, to the id that the value
   * equals in a filter.
   */
  public static Value normalize(Value id) {
    if (isValid(id)
        || !(id.kind() == Value.Kind.FLOAT || TypedValue.type(id) == TypedValue.Type.DECIMAL)) {
      return toUtc(id);
    }
    try {
      return Document.of(Document.ID, id)
          .decimal(Document.ID)
          .<Value>map(number -> Value.of(number.longValueExact()))
          .orElse(id);
    } catch (ArithmeticException _) {
      return id;
    }
  }

  private static Value toUtc(Value id) {
    return TypedValue.type(id) == TypedValue.Type.DATE
        ? TypedValue.date(((Value.Int) TypedValue.content(id)).int64())
        : id;
  }

  /** Returns a document whose id, if it is a date, has no offset. */
  public static Document withUtcId(Document document) {
    return document
        .id()
        .filter(id -> !toUtc(id).equals(id))
        .map(id -> document.with(Document.ID, toUtc(id)))
        .orElse(document);
  }

  private static boolean isInRange(int length) {
    return length >= 1 && length <= TEXT_CHARS_MAX;
  }

  /**
   * Returns the stored form of an id argument, unless the caller has passed an object or a list. No
   * document has such an id, so the call would silently do nothing.
   *
   * @param given the argument. A {@link Value} is always accepted, because the value may come from
   *     any field of a document
   */
  public static Value requireNoContainer(Object given, Value id) {
    if (!(given instanceof Value) && (PathValues.isObject(id) || id instanceof Value.ListValue)) {
      throw new InvalidDocumentException(
          "an _id cannot be an object or a list, got "
              + JsonText.abbreviated(id)
              + "; pass only the id, or select several documents with Filter.in(\"_id\", ids)");
    }
    return toUtc(id);
  }

  /** Returns the stored form of an id, or throws if no document can have the id. */
  public static Value require(Value given) {
    Value id = toUtc(given);
    if (!isValid(id)) {
      throw new InvalidDocumentException(
          "an _id must be a string or bytes of length 1 to "
              + TEXT_CHARS_MAX
              + ", an integer, a UUID, an ObjectId or a date, got "
              + JsonText.abbreviated(id)
              + "; omit the _id to have one generated");
    }
    return id;
  }
}
