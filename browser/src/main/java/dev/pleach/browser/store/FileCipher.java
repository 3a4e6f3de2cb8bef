package dev.pleach.browser.store;

import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StoreKey;
import dev.pleach.port.support.internal.RecordCipher;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Encrypts the units in which a page writes its files: manifests, log records, segment blocks and
 * key seeds. Checksums cover the encrypted bytes, so crash recovery does not depend on encryption.
 * Without a key, all methods return their input.
 *
 * <p>A unit has the format of a block of {@link RecordCipher}, and is never empty. The location of
 * a unit is authenticated, so the location strings are part of the file format.
 */
final class FileCipher {
  /** The size of the salt, the nonce and the tag. */
  private static final int OVERHEAD_BYTES = 8 + 12 + 16;

  private final Optional<RecordCipher> cipher;

  FileCipher(Optional<StoreKey> key) {
    cipher = key.map(RecordCipher::new);
  }

  boolean isEnabled() {
    return cipher.isPresent();
  }

  /** Returns the number of bytes that {@link #encrypt} adds. */
  int overheadBytes() {
    return isEnabled() ? OVERHEAD_BYTES : 0;
  }

  byte[] encrypt(String location, byte[] plain) {
    return cipher.isPresent()
        ? cipher.get().storedValue(RecordCipher.Kind.BLOCKS, ascii(location), plain)
        : plain;
  }

  /**
   * Decrypts a unit.
   *
   * @throws CorruptDataException if the unit was modified, or has another key or location
   */
  byte[] decrypt(String location, byte[] stored) {
    if (cipher.isEmpty()) {
      return stored;
    }
    byte[] plain = cipher.get().read(RecordCipher.Kind.BLOCKS, ascii(location), stored).value();
    if (plain.length == 0) {
      throw new CorruptDataException("the data at '" + location + "' is corrupt or forged");
    }
    return plain;
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
