package dev.pleach.browser.store;

/**
 * The location of a sorted sequence of entries in the segment file.
 *
 * @param first the first live key; entries with smaller keys were merged into other segments
 * @param slot the number of the segment's first slot, starting at 0
 * @param dataBytes the size of the entry blocks, which come first
 * @param indexBytes the size of the index, which follows the blocks
 * @param checksum the checksum of the index, which contains the checksums of the blocks
 * @param freed the size of the values in other segments that this segment's tombstones make
 *     obsolete
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Segment(byte[] first, int slot, int dataBytes, int indexBytes, int checksum, long freed) {
  int bytes() {
    return dataBytes + indexBytes;
  }

  Segment from(byte[] key) {
    return new Segment(key, slot, dataBytes, indexBytes, checksum, freed);
  }

  Segment at(int newSlot) {
    return new Segment(first, newSlot, dataBytes, indexBytes, checksum, freed);
  }
}
