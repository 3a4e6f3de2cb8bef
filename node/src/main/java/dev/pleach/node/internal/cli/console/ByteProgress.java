package dev.pleach.node.internal.cli.console;

import dev.pleach.node.internal.text.Terminal;

/**
 * Shows the progress of a file transfer on a terminal. The line is updated for each percent, or for
 * each megabyte if the length is unknown.
 */
public final class ByteProgress {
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
  public ByteProgress(long length) {
    this.length = length;
  }

  public void add(int count) {
    bytes += count;
    long step = length > 0 ? 100 * bytes / length : bytes / MEGABYTE;
    if (hasTerminal && step > lastPrintedStep) {
      lastPrintedStep = step;
      String percent = length > 0 ? step + " %, " : "";
      System.err.print("\r" + percent + bytes / MEGABYTE + " MB ");
    }
  }

  /** Ends the progress line, if any progress was printed. */
  public void end() {
    if (lastPrintedStep >= 0) {
      System.err.println();
    }
  }
}
