package dev.pleach.adapter.file;

import dev.pleach.dag.Hex;
import java.nio.charset.StandardCharsets;

/** Encodes and parses the single line of a key file. {@link FileKeyStore} documents the layout. */
record KeyFileFormat(KeyRole role, KeyEncoding encoding) {
  private static final String VERSION = "pleach-key-1";

  /** The Castagnoli polynomial in reversed bit order (RFC 3720, B.4). */
  private static final int POLYNOMIAL = 0x82f63b78;

  /** Returns the length of the file. */
  int length() {
    return prefix().length() + 2 * encoding.encodedLength() + " 01234567\n".length();
  }

  private String prefix() {
    return VERSION + " " + encoding.label() + " " + role.label() + " ";
  }

  byte[] write(byte[] seed) {
    String text = prefix() + Hex.format(encoding.encode(role, seed));
    return (text + " " + checksum(text) + "\n").getBytes(StandardCharsets.US_ASCII);
  }

  /**
   * Parses the line and returns the encoded key.
   *
   * @throws IllegalArgumentException if the line is invalid; the message describes the problem and
   *     never includes the contents
   */
  byte[] read(byte[] file) {
    String line = new String(file, StandardCharsets.ISO_8859_1);
    if (!line.startsWith(VERSION + " ")) {
      throw new IllegalArgumentException("it is not a key file of version 1");
    }
    if (!line.startsWith(prefix())) {
      throw new IllegalArgumentException("it is not the " + role.label() + " key");
    }
    int from = prefix().length();
    int end = from + 2 * encoding.encodedLength();
    if (line.length() != length() || !line.substring(from, end).matches("[0-9a-f]*")) {
      throw new IllegalArgumentException("its length is wrong for a key file");
    }
    String text = line.substring(0, end);
    if (!line.substring(end).equals(" " + checksum(text) + "\n")) {
      throw new IllegalArgumentException("its checksum is wrong");
    }
    return Hex.parse(line.substring(from, end));
  }

  /** Computes the CRC32C of a string. Android 13 has no class for this checksum. */
  private static String checksum(String text) {
    int crc = -1;
    for (byte octet : text.getBytes(StandardCharsets.ISO_8859_1)) {
      crc ^= octet & 0xff;
      for (int bit = 0; bit < Byte.SIZE; bit++) {
        crc = crc >>> 1 ^ (crc & 1) * POLYNOMIAL;
      }
    }
    return String.format("%08x", ~crc);
  }
}
