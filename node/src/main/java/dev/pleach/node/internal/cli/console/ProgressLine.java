package dev.pleach.node.internal.cli.console;

import dev.pleach.replica.TransferProgress;

/**
 * Prints the progress of an export or import on standard error, at most once per percent and at the
 * end.
 */
public final class ProgressLine implements TransferProgress {
  private final String verb;
  private long lastPrintedPercent = -1;
  private long lastTotal;

  public ProgressLine(String verb) {
    this.verb = verb;
  }

  @Override
  public void at(long blocks, long total) {
    long percent = total == 0 ? 100 : Math.min(100, 100 * blocks / total);
    // An import learns the number of chunks only after the blocks.
    if (percent > lastPrintedPercent || (total > lastTotal && percent < lastPrintedPercent)) {
      lastTotal = total;
      lastPrintedPercent = percent;
      System.err.println(verb + " " + blocks + " of " + total + " blocks, " + percent + " %");
    }
  }
}
