package dev.pleach.dag;

/**
 * The identifier of a document, which is a SHA-256 hash (see {@link DocumentName#documentId}).
 *
 * <p>Immutable. Instances are compared by content, in unsigned byte order.
 */
public final class DocumentId extends Id32<DocumentId>
    implements Comparable<DocumentId>, JsonConvertible {
  private DocumentId(byte[] bytes) {
    super(bytes);
  }

  /**
   * Creates a document id from a copy of 32 bytes.
   *
   * @throws IllegalArgumentException if the length is not exactly 32
   */
  public static DocumentId of(byte[] bytes) {
    return new DocumentId(bytes);
  }

  /**
   * Parses the string that {@link #hex()} returns.
   *
   * @throws IllegalArgumentException if the string is not 64 lower-case hexadecimal digits
   */
  public static DocumentId parse(String hex) {
    return new DocumentId(parseHex("DocumentId", hex));
  }

  /** Returns the 64 hexadecimal digits. */
  @Override
  public String toJsonValue() {
    return hex();
  }
}
