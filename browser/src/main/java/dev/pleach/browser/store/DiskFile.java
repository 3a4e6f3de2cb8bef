package dev.pleach.browser.store;

/**
 * An open file with synchronous access, like a {@code FileSystemSyncAccessHandle} in a web worker.
 * All methods block until they are complete, and throw a {@link dev.pleach.port.StoreException}
 * with the reason if they fail.
 */
public interface DiskFile {
  /** Returns the length in bytes. */
  long size();

  /**
   * Reads bytes from a position into a range of an array.
   *
   * @return the number of bytes read, which is less than requested only at the end of the file
   */
  int read(byte[] into, int from, int length, long position);

  /**
   * Writes a range of an array at a position. The file grows as needed.
   *
   * @throws dev.pleach.port.StoreException if the disk or the page's quota is full; some of the
   *     bytes may have been written
   */
  void write(byte[] bytes, int from, int length, long position);

  /** Truncates the file, or extends it with zeros. */
  void truncate(long size);

  /** Blocks until all written data is durable. */
  void flush();

  /** Closes the file. Does nothing if the file is already closed. */
  void close();
}
