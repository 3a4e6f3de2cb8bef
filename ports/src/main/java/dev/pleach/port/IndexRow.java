package dev.pleach.port;

import java.util.Optional;

/**
 * An index row to put or to delete.
 *
 * @param index the name of the index, which has 1 to 32 characters from a-z, 0-9 and '-'
 * @param key the key, at most 1,024 bytes
 * @param value the value, at most 65,536 bytes, or an empty optional to delete the row
 */
@SuppressWarnings("ArrayRecordComponent") // passed to the store, never compared
public record IndexRow(String index, byte[] key, Optional<byte[]> value) {
  private static final int NAME_CHARS_MAX = 32;

  /** The maximum length of a key, in bytes. */
  public static final int KEY_BYTES_MAX = 1_024;

  /** The maximum length of a value, in bytes. */
  public static final int VALUE_BYTES_MAX = 65_536;

  /** Validates the index name and the size limits. */
  public IndexRow {
    if (!isName(index)) {
      throw new IllegalArgumentException("invalid index name '" + index + "'");
    }
    if (key.length > KEY_BYTES_MAX || (value.isPresent() && value.get().length > VALUE_BYTES_MAX)) {
      throw new IllegalArgumentException("a row of index " + index + " is too long");
    }
  }

  private static boolean isName(String index) {
    for (int i = 0; i < index.length(); i++) {
      char one = index.charAt(i);
      if ((one < 'a' || one > 'z') && (one < '0' || one > '9') && one != '-') {
        return false;
      }
    }
    return !index.isEmpty() && index.length() <= NAME_CHARS_MAX;
  }

  /** Returns a row to put. */
  public static IndexRow put(String index, byte[] key, byte[] value) {
    return new IndexRow(index, key, Optional.of(value));
  }

  /** Returns a row to delete. */
  public static IndexRow delete(String index, byte[] key) {
    return new IndexRow(index, key, Optional.empty());
  }
}
