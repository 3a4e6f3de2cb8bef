package dev.pleach.browser.store;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Encodes a segment: the blocks of entries, followed by an index with one entry for each block.
 *
 * <table> <caption>An entry of the index</caption>
 * <tr><th>part</th><th>content</th></tr>
 * <tr><td>key</td><td>the shortest key that is greater than all keys of the previous block, and not
 * greater than the first key of this block</td></tr>
 * <tr><td>value</td><td>the end offset of the block in the segment (4 bytes), and the block's
 * CRC-32 (4 bytes)</td></tr>
 * </table>
 */
final class SegmentWriter {
  private static final int INDEX_VALUE_BYTES = 8;

  private final Limits limits;
  private final FileCipher cipher;
  private final EntryBuffer data = new EntryBuffer(0);
  private final EntryBuffer index = new EntryBuffer(0);
  private byte[] first = Keys.LEAST;
  private byte[] last = Keys.LEAST;
  private byte[] blockKey = Keys.LEAST;
  private int blockOffset;
  private long freed;

  SegmentWriter(Limits limits, FileCipher cipher) {
    this.limits = limits;
    this.cipher = cipher;
  }

  /** Returns the location for {@link FileCipher} of the block or index at an offset. */
  static String location(int offset) {
    return "segment " + offset;
  }

  boolean isEmpty() {
    return data.length() == 0;
  }

  boolean isHalfFull() {
    return data.length() >= limits.slotBytes() / 2;
  }

  /**
   * Returns true if the entry still fits into the slot, including the space that the index would
   * need.
   */
  boolean fits(Entry entry) {
    int indexed = index.length() + indexBytes(blockKey) + indexBytes(entry.key());
    // The current block, a new block for the entry, and the index are not encrypted yet.
    int overhead = 3 * cipher.overheadBytes();
    return isEmpty() || data.length() + entry.bytes() + indexed + overhead <= limits.slotBytes();
  }

  private static int indexBytes(byte[] key) {
    return EntryBuffer.HEADER_BYTES + key.length + INDEX_VALUE_BYTES;
  }

  /** Adds an entry. Its key must be greater than all previous keys. */
  void add(Entry entry) {
    if (isEmpty()) {
      first = entry.key();
    } else if (data.length() - blockOffset >= limits.blockBytes()) {
      endBlock();
      blockKey = Arrays.copyOf(entry.key(), Keys.commonPrefixLength(last, entry.key()) + 1);
    }
    data.add(entry);
    last = entry.key();
    freed += entry.isTombstone() ? entry.freed() : 0;
  }

  private void endBlock() {
    data.encryptFrom(blockOffset, cipher, location(blockOffset));
    int checksum = EntryBuffer.checksum(data.bytes(), blockOffset, data.length());
    ByteBuffer value = ByteBuffer.allocate(INDEX_VALUE_BYTES).putInt(data.length());
    index.add(Entry.value(blockKey, value.putInt(checksum).array()));
    data.beginBlock();
    blockOffset = data.length();
  }

  /**
   * Finishes the segment. The result describes the segment as if {@link #bytes} were stored in the
   * first slot.
   */
  Segment finish() {
    endBlock();
    int dataBytes = data.length();
    index.encryptFrom(0, cipher, location(dataBytes));
    data.add(index.bytes(), index.length());
    int checksum = EntryBuffer.checksum(index.bytes(), 0, index.length());
    return new Segment(first, 0, dataBytes, index.length(), checksum, freed);
  }

  /** Returns an array that starts with the bytes of the segment. */
  byte[] bytes() {
    return data.bytes();
  }
}
