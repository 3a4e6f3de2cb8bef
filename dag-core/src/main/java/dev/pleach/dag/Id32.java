package dev.pleach.dag;

import dev.pleach.dag.internal.Backports;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The base class of 32-byte ids, which provides equality by content, unsigned byte order and a
 * hexadecimal string form.
 *
 * <p>Each kind of id is a separate subclass, so that an author id can never be passed where a
 * document id is expected. The ids are deliberately comparable: untrusted peers choose these bytes,
 * and a {@code HashMap} bin of comparable keys degrades to a tree instead of a list. A {@code
 * HashMap} only detects this if the class of the key declares the interface directly, so each
 * subclass declares it again.
 */
abstract sealed class Id32<T extends Id32<T>> implements Comparable<T>
    permits AuthorId, DatabaseId, Digest, DocumentId, PublicKey, ScopeId, ScopeSecret {

  static final int BYTES = 32;

  private final byte[] bytes;

  Id32(byte[] bytes) {
    if (bytes.length != BYTES) {
      throw new IllegalArgumentException(
          getClass().getSimpleName() + " needs " + BYTES + " bytes, got " + bytes.length);
    }
    this.bytes = Bytes.copy(bytes);
  }

  /** Returns a copy of the 32 bytes. */
  public final byte[] bytes() {
    return bytes.clone();
  }

  /**
   * Returns the internal array without copying. Callers in this package must not modify the array.
   */
  final byte[] raw() {
    return bytes;
  }

  /**
   * Returns the first eight bytes as a big-endian number, which is the truncated id used in sync
   * messages. The prefix is only a hint, and no final decision may depend on it.
   */
  public final long prefix64() {
    return Bytes.int64(bytes, 0);
  }

  @Override
  public final int compareTo(T other) {
    return Backports.compareUnsigned(bytes, ((Id32<?>) other).bytes);
  }

  @Override
  public final boolean equals(@Nullable Object other) {
    return other != null
        && other.getClass() == getClass()
        && Arrays.equals(bytes, ((Id32<?>) other).bytes);
  }

  @Override
  public final int hashCode() {
    return Bytes.int32(bytes, 4);
  }

  /** Returns the id as 64 lower-case hexadecimal digits. */
  public final String hex() {
    return Hex.format(bytes);
  }

  static byte[] parseHex(String type, String hex) {
    if (hex.length() != 2 * BYTES || !isLowerCaseHex(hex)) {
      throw new IllegalArgumentException(
          type
              + " needs "
              + 2 * BYTES
              + " lower-case hexadecimal digits, got '"
              + Multibase.excerpt(hex)
              + "'");
    }
    return Hex.parse(hex);
  }

  private static boolean isLowerCaseHex(String text) {
    for (int i = 0; i < text.length(); i++) {
      char digit = text.charAt(i);
      if ((digit < '0' || digit > '9') && (digit < 'a' || digit > 'f')) {
        return false;
      }
    }
    return true;
  }

  @Override
  public String toString() {
    return getClass().getSimpleName() + "(" + hex().substring(0, 16) + ")";
  }
}
