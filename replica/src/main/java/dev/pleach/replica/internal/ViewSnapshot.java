package dev.pleach.replica.internal;

import dev.pleach.replica.internal.kernel.store.ViewVersions;

/**
 * The state of all views of {@link SnapshotViewFunction}s between two commits. A snapshot blocks no
 * commit, and uses no resource of the store. Not thread-safe.
 */
public final class ViewSnapshot implements AutoCloseable {
  private final ViewVersions.Reader reader;

  ViewSnapshot(ViewVersions.Reader reader) {
    this.reader = reader;
  }

  public ViewVersions.Reader reader() {
    return reader;
  }

  /** Returns a number that is greater for a later state. */
  public long version() {
    return reader.version();
  }

  /** Releases the former rows that this snapshot needs. Idempotent. */
  @Override
  public void close() {
    reader.close();
  }
}
