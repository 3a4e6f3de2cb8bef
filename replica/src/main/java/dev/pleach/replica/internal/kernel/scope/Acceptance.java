package dev.pleach.replica.internal.kernel.scope;

import dev.pleach.port.PeerId;
import java.util.concurrent.CompletionStage;

/**
 * A peer's promise to keep the data of a scope, given in answer to one request for a deletion.
 *
 * @param upTo the last local commit that the promise covers
 * @param coversOnlyCopies false if the promise excludes the documents that may exist only on this
 *     device
 */
public record Acceptance(PeerId peer, long upTo, boolean coversOnlyCopies) {
  /**
   * Asks current and future peers for acceptances, until the request is closed. Must be used only
   * on the engine thread.
   */
  public interface Request {
    /**
     * Completes when each connected peer has answered, when the request is closed, or after a few
     * seconds.
     */
    CompletionStage<Void> answered();

    /**
     * Returns true if the answers show that no connected peer both keeps the scope and may take an
     * only copy. Only a device without access needs the answers, because that device cannot see
     * which peers sync the scope.
     */
    default boolean needsStoragePeer() {
      return false;
    }

    void close();
  }
}
