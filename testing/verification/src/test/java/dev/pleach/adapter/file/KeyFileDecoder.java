package dev.pleach.adapter.file;

import dev.pleach.port.StoreKey;
import java.util.Arrays;

/** Fuzzes the parser of key files, in the plain and the encrypted form. */
public final class KeyFileDecoder {
  private KeyFileDecoder() {}

  /**
   * Parses the bytes as a key file. A plain file that is accepted must encode back to the same
   * bytes. A rejection must never reveal the content of the file.
   */
  public static void read(byte[] data) {
    KeyEncoding encrypted = new StoreKeyEncoding(StoreKey.of(new byte[32]), nonce -> {});
    for (KeyEncoding form : new KeyEncoding[] {KeyEncoding.PLAIN, encrypted}) {
      for (KeyRole role : KeyRole.values()) {
        read(new KeyFileFormat(role, form), data);
      }
    }
  }

  @SuppressWarnings("ReferenceEquality") // PLAIN is a singleton.
  private static void read(KeyFileFormat text, byte[] data) {
    try {
      byte[] seed = text.read(data);
      if (text.encoding() == KeyEncoding.PLAIN && !Arrays.equals(text.write(seed), data)) {
        throw new AssertionError("the key file does not round-trip");
      }
    } catch (IllegalArgumentException e) {
      // The expected exception for invalid input.
    }
  }

  /** Returns a valid key file as a seed input. */
  public static byte[] seed() {
    return new KeyFileFormat(KeyRole.PEER, KeyEncoding.PLAIN).write(new byte[32]);
  }
}
