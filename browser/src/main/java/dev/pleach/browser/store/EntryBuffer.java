package dev.pleach.browser.store;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32;

/**
 * Encodes and decodes a sequence of entries, with prefix compression of the keys.
 *
 * <table> <caption>The layout of an entry</caption>
 * <tr><th>bytes</th><th>content</th></tr>
 * <tr><td>2</td><td>length of the prefix that the key shares with the previous key</td></tr>
 * <tr><td>2</td><td>length of the rest of the key</td></tr>
 * <tr><td>4</td><td>length of the value, or -1 - {@link Entry#freed} for a tombstone</td></tr>
 * <tr><td></td><td>rest of the key, then the value</td></tr>
 * </table>
 */
final class EntryBuffer {
  static final int HEADER_BYTES = 8;

  private byte[] bytes;
  private int length;
  private byte[] previous = Keys.LEAST;

  /** Creates a buffer whose first bytes are reserved for the caller. */
  EntryBuffer(int reservedBytes) {
    bytes = new byte[reservedBytes + (1 << 12)];
    length = reservedBytes;
  }

  byte[] bytes() {
    return bytes;
  }

  int length() {
    return length;
  }

  void add(Entry entry) {
    byte[] key = entry.key();
    int shared = Keys.commonPrefixLength(previous, key);
    reserve(entry.bytes());
    ByteBuffer.wrap(bytes, length, bytes.length - length)
        .putShort((short) shared)
        .putShort((short) (key.length - shared))
        .putInt(entry.isTombstone() ? -1 - entry.freed() : entry.value().length)
        .put(key, shared, key.length - shared)
        .put(entry.value());
    length += entry.bytes() - shared;
    previous = key;
  }

  /** Starts a new block, so that the next entry can be decoded without the previous entries. */
  void beginBlock() {
    previous = Keys.LEAST;
  }

  void add(byte[] more, int count) {
    reserve(count);
    System.arraycopy(more, 0, bytes, length, count);
    length += count;
  }

  /** Replaces the bytes from an offset to the end with their encrypted form. */
  void encryptFrom(int offset, FileCipher cipher, String location) {
    if (cipher.isEnabled()) {
      byte[] encrypted = cipher.encrypt(location, Arrays.copyOfRange(bytes, offset, length));
      length = offset;
      add(encrypted, encrypted.length);
    }
  }

  private void reserve(int count) {
    if (bytes.length - length < count) {
      bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, length + count));
    }
  }

  /** Decodes the entries in a range of an array. The caller must have verified the checksum. */
  static List<Entry> decode(byte[] bytes, int from, int to) {
    List<Entry> entries = new ArrayList<>();
    ByteBuffer in = ByteBuffer.wrap(bytes, from, to - from);
    byte[] previous = Keys.LEAST;
    while (in.hasRemaining()) {
      int shared = in.getShort() & 0xffff;
      byte[] key = Arrays.copyOf(previous, shared + (in.getShort() & 0xffff));
      int size = in.getInt();
      in.get(key, shared, key.length - shared);
      if (size < 0) {
        entries.add(Entry.tombstone(key, -1 - size));
      } else {
        byte[] value = new byte[size];
        in.get(value);
        entries.add(Entry.value(key, value));
      }
      previous = key;
    }
    return entries;
  }

  /** Returns the CRC-32 of a range of an array. */
  static int checksum(byte[] bytes, int from, int to) {
    CRC32 sum = new CRC32();
    sum.update(bytes, from, to - from);
    return (int) sum.getValue();
  }
}
