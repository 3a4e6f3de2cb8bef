package dev.pleach.replica.internal.commit;

import dev.pleach.dag.ScopeId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Describes an atomic request whose blocks are created in several tasks, so that other work runs in
 * between. The callbacks run on the engine thread.
 *
 * @param scopes the scopes that the edits write to
 * @param size the number of edits
 * @param prepare returns the edits, or empty if it must be called again in the next task. The first
 *     call happens after all earlier requests for these scopes have ended
 * @param finish runs the final write
 */
public record SteppedEdits<R>(
    Set<ScopeId> scopes,
    int size,
    Supplier<Optional<List<LocalEdit<R>>>> prepare,
    Finisher finish) {

  /** Wraps the final write of a request. */
  public interface Finisher {
    /**
     * Runs the write, or throws {@link ConflictException} to abandon the request.
     *
     * @param hasPaused true if other tasks have run since the request began
     */
    void run(Runnable write, boolean hasPaused);
  }

  /** Abandons a request that a concurrent change has invalidated. Nothing is written. */
  static final class ConflictException extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  /** Returns a request for a fixed list of edits. */
  public static <R> SteppedEdits<R> of(List<LocalEdit<R>> edits) {
    return new SteppedEdits<>(
        LocalEdit.scopesOf(edits),
        edits.size(),
        () -> Optional.of(edits),
        (write, hasPaused) -> write.run());
  }
}
