package dev.pleach.replica.internal;

import dev.pleach.dag.Digest;
import dev.pleach.replica.ChunkSet;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * A lease that protects a {@link ChunkSet} from eviction while the set is in use. A lease that is
 * not used for ten minutes may expire. Thread-safe.
 */
public interface ChunkHold extends AutoCloseable {
  /** The reason for a lease. */
  enum Purpose {
    /** The set is being created on this device, so no other device is known to have a copy. */
    PUT,
    /** The set is being read. Missing chunks are fetched from other devices. */
    READ,
    /** The set is being prefetched from other devices, although no reader has requested it. */
    AHEAD,
    /**
     * Like {@link #PUT}, but the set is deleted unless {@link #finish} completes the set before the
     * lease is closed, the process ends, or the lease has been idle for a day.
     */
    STAGE
  }

  /**
   * Stores chunks of this set, like {@link Chunks#put}. Also fails with a {@link
   * dev.pleach.port.StoreException} if the set was erased, or was removed after this lease began.
   */
  CompletionStage<List<Digest>> put(List<byte[]> chunks);

  /**
   * Stores the last chunks of this set, like {@link #put}, and marks a {@linkplain Purpose#STAGE
   * staged} set as complete in the same batch.
   *
   * @param chunks may be empty
   */
  CompletionStage<List<Digest>> finish(List<byte[]> chunks);

  /** Extends the lease. */
  void renew();

  /** Releases the lease. Further calls have no effect. */
  @Override
  void close();
}
