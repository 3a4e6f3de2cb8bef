package dev.pleach.port;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Persists all data of a replica: blocks, heads, index rows and named state records. They share one
 * store because one update changes them together.
 *
 * <p>Contract. An implementation guarantees:
 *
 * <ol>
 *   <li>{@link #commit} is the only method that writes. A batch is atomic: after a crash at any
 *       moment, the store contains either the entire batch or none of it.
 *   <li>A batch is durable: once {@code commit} returns {@link CommitResult.Committed}, the batch
 *       survives a crash of the process and a loss of power.
 *   <li>Heads change only by compare-and-set. If any expected frontier differs from the current
 *       one, nothing of the batch is written, and {@link CommitResult.HeadsMoved} identifies the
 *       document.
 *   <li>A batch is visible to every read that begins after {@code commit} has returned. No read
 *       sees a partial batch.
 *   <li>Writing a block again is harmless. A signature that arrives later is added, and a stored
 *       signature is never lost by writing the block without one.
 *   <li>After a failure of the storage medium, every further {@code commit} throws, so a failed
 *       write is never retried and then acknowledged. A medium that was only full or unreachable,
 *       such as a restarting server, may resume from its previous state. A batch that failed in the
 *       meantime is then either stored completely, or is not stored and never will be.
 * </ol>
 *
 * <p>Thread-safe. Calls may block on the storage medium.
 */
public interface Store extends AutoCloseable {
  /**
   * Writes a batch atomically and durably.
   *
   * @throws StoreException if the storage medium fails or the store is closed, in which case
   *     nothing is acknowledged
   */
  CommitResult commit(Batch batch);

  /** Returns the interface for reading blocks. */
  BlockStore blocks();

  /** Returns the interface for reading heads. */
  HeadStore heads();

  /** Returns the interface for reading index rows. */
  IndexStore indexes();

  /** Returns the interface for reading named state records. */
  StateStore states();

  /**
   * Checks the health of the store. If the storage medium is unreachable, returns a description of
   * the problem, its start time and the remedy. Returns an empty optional if the store is healthy
   * or its health is unknown. Other calls may block while the medium is unreachable. This method
   * returns within a few seconds, so that the caller can find out why they block.
   */
  default Optional<String> trouble() {
    return Optional.empty();
  }

  /**
   * Returns a stage that completes with the reason, on any thread, if the store has handed over its
   * data to another process that was waiting for it, or has found that its data is not as the store
   * left it. All calls throw from then on. The caller should close everything that uses the store,
   * and reopen the store to wait for the next takeover. For most stores, the stage never completes.
   */
  default CompletionStage<String> givenUp() {
    return new CompletableFuture<>();
  }

  /**
   * Physically removes the data that was deleted or overwritten earlier: dropped blocks, heads,
   * index rows and state records. When this method returns, no file of the store contains that
   * data, and its disk space is released. A store that cannot do all of this must document the
   * limitation. Reads return the same results as before.
   *
   * <p>The method blocks for as long as it takes to rewrite the store. It also waits for running
   * scans, so it must not be called from the visitor of a scan. Other threads may read and commit
   * in the meantime.
   *
   * @throws StoreException if the storage medium fails or is full, or the store is closed during
   *     the call; no data is lost
   */
  default void compact() {}

  /**
   * Returns the disk space that the store uses, in bytes, or an empty optional if the size is
   * unknown.
   */
  default OptionalLong bytes() {
    return OptionalLong.empty();
  }

  /**
   * Returns an estimate of what {@link #bytes} would be after {@link #compact}, or an empty
   * optional if the size is unknown. The estimate decreases as soon as data is deleted. Storage
   * quotas are checked against this value.
   */
  default OptionalLong liveBytes() {
    return OptionalLong.empty();
  }

  /** Releases all resources. The method is idempotent, and all acknowledged data is preserved. */
  @Override
  void close();
}
