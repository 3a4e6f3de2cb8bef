package dev.pleach.replica;

/** Receives the progress of an export or import. */
@FunctionalInterface
public interface TransferProgress {
  /**
   * Reports the current progress.
   *
   * @param blocks the number of blocks processed so far
   * @param total the total number of blocks
   */
  void at(long blocks, long total);
}
