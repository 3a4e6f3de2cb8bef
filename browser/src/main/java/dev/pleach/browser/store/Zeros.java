package dev.pleach.browser.store;

/** Overwrites what does not count in a file. */
final class Zeros {
  private Zeros() {}

  /**
   * Fills a part of a file with zeros, as far as the file goes; it is durable after a flush. Zeros
   * that are there are not written again: they may take no room.
   */
  static void fill(DiskFile file, long from, long to) {
    byte[] bytes = new byte[(int) Math.max(0, Math.min(to, file.size()) - from)];
    int length = file.read(bytes, 0, bytes.length, from);
    while (length > 0 && bytes[length - 1] == 0) {
      length--;
    }
    if (length > 0) {
      file.write(new byte[length], 0, length, from);
    }
  }
}
