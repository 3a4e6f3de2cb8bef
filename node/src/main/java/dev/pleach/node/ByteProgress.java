package dev.pleach.node;

import dev.pleach.node.internal.text.Terminal;

/**
 * Shows the progress of a file transfer on a terminal. The line is updated for each percent, or for
 * each megabyte if the length is unknown.
 */
final class ByteProgress {
  private static final long MEGABYTE = 1_000_000;

  private final boolean isWatched = Terminal.isThere();
  private final long length;
  private long bytes;
  private long said = -1;

  /**
   * Creates an indicator that starts at zero bytes.
   *
   * @param length the total number of bytes, or 0 if the length is unknown
   */
  ByteProgress(long length) {
    this.length = length;
  }

  void add(int more) {
    bytes += more;
    long step = length > 0 ? 100 * bytes / length : bytes / MEGABYTE;
    if (isWatched && step > said) {
      said = step;
      String percent = length > 0 ? step + " %, " : "";
      System.err.print("\r" + percent + bytes / MEGABYTE + " MB ");
    }
  }

  /** Ends the progress line, if any progress was printed. */
  void end() {
    if (said >= 0) {
      System.err.println();
    }
  }
}
