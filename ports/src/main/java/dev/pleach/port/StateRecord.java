package dev.pleach.port;

import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * A named state record to put or to delete.
 *
 * @param name the name, 1 to 512 characters without unpaired surrogates, because different names
 *     with unpaired surrogates could have the same UTF-8 encoding
 * @param value the value, at most 1 MiB, or an empty optional to delete the record
 */
@SuppressWarnings("ArrayRecordComponent") // passed to the store, never compared
public record StateRecord(String name, Optional<byte[]> value) {
  /** The maximum length of a value, in bytes. */
  public static final int VALUE_BYTES_MAX = 1 << 20;

  /** The maximum length of a name, in UTF-16 code units. */
  public static final int NAME_CHARS_MAX = 512;

  /** Validates the name and the size limits. */
  public StateRecord {
    if (name.isEmpty() || name.length() > NAME_CHARS_MAX) {
      throw new IllegalArgumentException(
          "a state record name must not have " + name.length() + " characters");
    }
    if (!StandardCharsets.UTF_8.newEncoder().canEncode(name)) {
      throw new IllegalArgumentException("a state record name has an unpaired surrogate");
    }
    if (value.map(v -> v.length).orElse(0) > VALUE_BYTES_MAX) {
      throw new IllegalArgumentException("state record " + name + " is too long");
    }
  }

  /** Returns a record to put. */
  public static StateRecord put(String name, byte[] value) {
    return new StateRecord(name, Optional.of(value));
  }

  /** Returns a record to delete. */
  public static StateRecord delete(String name) {
    return new StateRecord(name, Optional.empty());
  }
}
