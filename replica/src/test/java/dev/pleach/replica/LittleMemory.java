package dev.pleach.replica;

/** Creates replica options that simulate low memory by caching only one document at a time. */
public final class LittleMemory {
  private LittleMemory() {}

  /** Returns the default options with a cache capacity of one document. */
  public static ReplicaOptions options() {
    ReplicaOptions usual = ReplicaOptions.defaults();
    return new ReplicaOptions(
        1,
        1,
        usual.pendingBytesMax(),
        usual.pendingPeerBytesMax(),
        usual.pendingPeerBlocksMax(),
        usual.rejectedMax(),
        usual.groupCommitMax(),
        usual.editsQueuedMax(),
        usual.redialFirst(),
        usual.redialMax());
  }
}
