package dev.pleach.docdb.internal.store;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the changes that the streams of one collection must show despite their snapshots. A stream
 * must not return an erased document. A thread that writes while it consumes a stream could
 * overwrite later changes with outdated copies, so such a thread gets the latest states.
 * Thread-safe.
 */
public final class StreamChanges {
  private final AtomicLong streams = new AtomicLong();

  /** The number of streams that were opened before the last write of each thread. */
  @SuppressWarnings("ThreadLocalUsage") // The value is specific to the collection.
  private final ThreadLocal<@Nullable Long> streamsAtWrite = new ThreadLocal<>();

  private volatile long versionAfterErasure;

  StreamChanges() {}

  /** Returns the number of a new stream. */
  public long onStream() {
    return streams.incrementAndGet();
  }

  boolean hasHadStreams() {
    return streams.get() > 0;
  }

  /** Records that the current thread starts a write. */
  public void onWrite() {
    if (hasHadStreams()) {
      streamsAtWrite.set(streams.get());
    }
  }

  void onErasure(long version) {
    versionAfterErasure = version;
  }

  /** Returns true if the current thread has started a write since a stream was opened. */
  public boolean hasThreadWritten(long stream) {
    Long count = streamsAtWrite.get();
    return count != null && count >= stream;
  }

  /** Returns true if a document was erased after the snapshot with a version. */
  boolean hasErasureAfter(long version) {
    return versionAfterErasure > version;
  }
}
