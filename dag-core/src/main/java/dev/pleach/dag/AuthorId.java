package dev.pleach.dag;

/**
 * The Ed25519 public key (32 bytes) with which one device signs its blocks. An author writes one
 * chain of blocks per document.
 *
 * <p>Immutable. Instances are compared by content, in unsigned byte order.
 */
public final class AuthorId extends Id32<AuthorId>
    implements Comparable<AuthorId>, JsonConvertible {
  private AuthorId(byte[] bytes) {
    super(bytes);
  }

  /**
   * Creates an author id from a copy of 32 bytes.
   *
   * @throws IllegalArgumentException if the length is not exactly 32
   */
  public static AuthorId of(byte[] bytes) {
    return new AuthorId(bytes);
  }

  /**
   * Parses the string that {@link #hex()} returns.
   *
   * @throws IllegalArgumentException if the string is not 64 lower-case hexadecimal digits
   */
  public static AuthorId parse(String hex) {
    return new AuthorId(parseHex("AuthorId", hex));
  }

  /** Returns the id of the author that signs with this key. */
  public static AuthorId of(PublicKey key) {
    return new AuthorId(key.raw());
  }

  /** Returns the key that verifies this author's signatures. */
  public PublicKey key() {
    return PublicKey.of(raw());
  }

  /** Returns the 64 hexadecimal digits. */
  @Override
  public String toJsonValue() {
    return hex();
  }
}
