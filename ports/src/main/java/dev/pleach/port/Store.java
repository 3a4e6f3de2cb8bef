package dev.pleach.port;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Where a replica keeps everything: blocks, heads, index rows and named state, in one place,
 * because one update changes them together.
 *
 * <p>Contract. An implementation promises:
 *
 * <ol>
 *   <li>{@link #commit} is the only method that writes. A batch is atomic: after a crash at any
 *       moment all of it is there or none.
 *   <li>It is durable: when {@code commit} returns {@link CommitResult.Committed}, the batch
 *       survives a crash of the process and a loss of power.
 *   <li>Heads move only by compare-and-replace: if one expected frontier is not the present one,
 *       nothing of the batch is written and {@link CommitResult.HeadsMoved} names it.
 *   <li>A batch is visible to every read that begins after {@code commit} returned, and to no read
 *       partly.
 *   <li>Writing a block again is harmless; a signature that comes later is added, one that is there
 *       is never lost to a block without.
 *   <li>After a failure of the medium every further {@code commit} throws: nothing is retried and
 *       then acknowledged. A medium that was out of reach, as a server that is started again, may
 *       go on where it was: a batch that failed meanwhile is there whole, or not at all and never
 *       will be.
 * </ol>
 *
 * <p>All methods may be called by several threads at once. Calls may block on the medium.
 */
public interface Store extends AutoCloseable {
  /**
   * Writes a batch, atomically and durably.
   *
   * @throws StoreException if the medium fails or the store is closed; nothing is acknowledged then
   */
  CommitResult commit(Batch batch);

  /** Returns the read side of the blocks. */
  BlockStore blocks();

  /** Returns the read side of the heads. */
  HeadStore heads();

  /** Returns the read side of the index rows. */
  IndexStore indexes();

  /** Returns the read side of the named state records. */
  StateStore states();

  /**
   * Returns what is wrong if the medium is out of reach, since when, and what helps; empty if
   * nothing is, or nobody knows. Calls may wait for the medium meanwhile. This one returns within
   * some seconds, and is for whoever wants to know why others do not.
   */
  default Optional<String> trouble() {
    return Optional.empty();
  }

  /**
   * Completes with the reason, on any thread, if the store has left its data to another process
   * that waits for it. Calls throw from then on: close what uses the store, and open it again to
   * wait for the next turn. Of most stores it never completes.
   */
  default CompletionStage<String> givenUp() {
    return new CompletableFuture<>();
  }

  /**
   * Clears away what was deleted or overwritten before: dropped blocks, heads, index rows and state
   * records. When this returns, none of it is in a file of the store, and its room is given back; a
   * store that cannot do all of that says so. No read sees a difference.
   *
   * <p>Blocks for as long as it takes to write the store anew, and waits for scans that run, so it
   * is not for visitors. Others may read and commit meanwhile.
   *
   * @throws StoreException if the medium fails or lacks room, or the store closes; nothing is lost
   */
  default void compact() {}

  /** Returns the room that the store takes on its medium, in bytes; empty if nobody knows. */
  default OptionalLong bytes() {
    return OptionalLong.empty();
  }

  /**
   * Returns a guess at what {@link #bytes} would be after {@link #compact}, which falls as soon as
   * something is deleted; empty if nobody knows. A limit of room is held against it.
   */
  default OptionalLong liveBytes() {
    return OptionalLong.empty();
  }

  /** Releases all resources; repeating does nothing. Everything acknowledged stays. */
  @Override
  void close();
}
