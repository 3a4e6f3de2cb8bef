package dev.pleach.dag;

/**
 * A SHA-256 digest, which identifies a block in sync messages.
 *
 * <p>Immutable. Instances are compared by content, in unsigned byte order.
 */
public final class Digest extends Id32<Digest> implements Comparable<Digest>, JsonConvertible {
  private Digest(byte[] bytes) {
    super(bytes);
  }

  /**
   * Creates a digest from a copy of 32 bytes.
   *
   * @throws IllegalArgumentException if the length is not exactly 32
   */
  public static Digest of(byte[] bytes) {
    return new Digest(bytes);
  }

  /**
   * Parses the string that {@link #hex()} returns.
   *
   * @throws IllegalArgumentException if the string is not 64 lower-case hexadecimal digits
   */
  public static Digest parse(String hex) {
    return new Digest(parseHex("Digest", hex));
  }

  /** Returns the SHA-256 of the bytes. */
  public static Digest sha256(byte[] bytes) {
    return new Digest(Hashing.sha256(bytes));
  }

  /** Returns the HMAC-SHA-256 (RFC 2104) of the concatenated parts. The key must not be empty. */
  public static Digest hmacSha256(byte[] key, byte[]... parts) {
    return new Digest(Hashing.hmacSha256(key, parts));
  }

  /** Returns the 64 hexadecimal digits. */
  @Override
  public String toJsonValue() {
    return hex();
  }
}
