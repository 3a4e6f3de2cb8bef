package dev.pleach.replica;

/** Creates replica options that simulate low memory by caching only one document at a time. */
public final class LowMemoryOptions {
  private LowMemoryOptions() {}

  /** Returns the default options with a cache capacity of one document. */
  public static ReplicaOptions options() {
    ReplicaOptions defaults = ReplicaOptions.defaults();
    return new ReplicaOptions(
        1,
        1,
        defaults.pendingBytesMax(),
        defaults.pendingPeerBytesMax(),
        defaults.pendingPeerBlocksMax(),
        defaults.rejectedMax(),
        defaults.groupCommitMax(),
        defaults.editsQueuedMax(),
        defaults.redialFirst(),
        defaults.redialMax());
  }
}
