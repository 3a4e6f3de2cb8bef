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

  /** Reports how many blocks an export has read from the store, before the export writes them. */
  default void onBlocksRead(long blocks) {}

  /**
   * Reports how many databases a backup of a node has prepared, or a restore has joined.
   *
   * @param total the total number of databases, which may change between calls
   */
  default void onDatabasesDone(long databases, long total) {}
}
