package dev.pleach.replica;

import dev.pleach.dag.Digest;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Somebody's use of a {@link ChunkSet}: it does not make way for others meanwhile. One that is not
 * used for ten minutes may end by itself. For any thread.
 */
public interface ChunkHold extends AutoCloseable {
  /** What a set is held for. */
  enum Purpose {
    /** It is made here, so nobody else is known to have it. */
    PUT,
    /** Somebody reads it; what is lacking comes from others. */
    READ,
    /** It comes from others, and nobody has asked for it. */
    AHEAD
  }

  /**
   * As {@link Chunks#put}, for chunks of this set. Fails with a {@link
   * dev.pleach.port.StoreException} too if the set was erased, or has gone since this began.
   */
  CompletionStage<List<Digest>> put(List<byte[]> chunks);

  /** Says that it is still in use. */
  void renew();

  /** Ends it; repeating does nothing. */
  @Override
  void close();
}
