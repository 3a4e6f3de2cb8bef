package dev.pleach.docdb.internal.backup;

import dev.pleach.replica.TransferProgress;

/** Combines the progress of consecutive archives into the progress of one backup or restore. */
final class SeriesProgress implements TransferProgress {
  private final TransferProgress target;
  private long done;
  private long currentTotal;

  /** The approximate number of blocks in the current archive and the later archives. */
  private long remainingBlocks;

  SeriesProgress(TransferProgress target) {
    this.target = target;
  }

  /** Begins the next archive. The argument is 0 for the last archive. */
  void nextArchive(long blocksLeft) {
    done += currentTotal;
    currentTotal = 0;
    remainingBlocks = blocksLeft;
  }

  @Override
  public void at(long blocks, long total) {
    currentTotal = total;
    target.at(done + blocks, done + Math.max(total, remainingBlocks));
  }
}
