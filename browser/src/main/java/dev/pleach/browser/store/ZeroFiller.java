package dev.pleach.browser.store;

/** Overwrites obsolete data in a file with zeros. */
final class ZeroFiller {
  private ZeroFiller() {}

  /**
   * Fills a range of a file with zeros, at most up to the end of the file. The change is durable
   * after a flush. Existing zeros at the end of the range are not written again, because they may
   * occupy no disk space.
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
