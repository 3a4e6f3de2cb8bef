package dev.pleach.node;

import dev.pleach.node.internal.text.Terminal;

/**
 * Shows the progress of a file transfer on a terminal. The line is updated for each percent, or for
 * each megabyte if the length is unknown.
 */
final class ByteProgress {
  private static final long MEGABYTE = 1_000_000;

  private final boolean hasTerminal = Terminal.isAvailable();
  private final long length;
  private long bytes;
  private long lastPrintedStep = -1;

  /**
   * Creates an indicator that starts at zero bytes.
   *
   * @param length the total number of bytes, or 0 if the length is unknown
   */
  ByteProgress(long length) {
    this.length = length;
  }

  void add(int count) {
    bytes += count;
    long step = length > 0 ? 100 * bytes / length : bytes / MEGABYTE;
    if (hasTerminal && step > lastPrintedStep) {
      lastPrintedStep = step;
      String percent = length > 0 ? step + " %, " : "";
      System.err.print("\r" + percent + bytes / MEGABYTE + " MB ");
    }
  }

  /** Ends the progress line, if any progress was printed. */
  void end() {
    if (lastPrintedStep >= 0) {
      System.err.println();
    }
  }
}
