package dev.pleach.node.internal.cli.console;

import dev.pleach.replica.TransferProgress;

/**
 * Prints the progress of an export or import on standard error, at most once per percent and at the
 * end.
 */
public final class ProgressLine implements TransferProgress {
  private static final long BLOCKS_PER_LINE = 20_000;

  /** Fewer databases take too little time for a line of their own. */
  private static final long DATABASES_MIN = 100;

  private final String verb;
  private long lastPrintedPercent = -1;
  private long lastTotal;
  private long lastDatabasePercent = -1;
  private long nextBlocksRead = BLOCKS_PER_LINE;

  public ProgressLine(String verb) {
    this.verb = verb;
  }

  @Override
  public void onBlocksRead(long blocks) {
    if (blocks >= nextBlocksRead) {
      nextBlocksRead = blocks + BLOCKS_PER_LINE;
      System.err.println("read " + blocks + " blocks");
    }
  }

  @Override
  public void onDatabasesDone(long databases, long total) {
    if (total >= DATABASES_MIN && 100 * databases / total != lastDatabasePercent) {
      lastDatabasePercent = 100 * databases / total;
      System.err.println(
          "prepared " + databases + " of " + total + " databases, " + lastDatabasePercent + " %");
    }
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
