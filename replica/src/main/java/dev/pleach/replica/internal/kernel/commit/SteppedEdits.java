package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.dag.ScopeId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Describes an atomic request whose blocks are created in several tasks, so that other work runs in
 * between. The callbacks run on the engine thread.
 *
 * @param scopes the scopes that the edits write to
 * @param size the number of edits
 * @param prepare returns the edits, or empty if it must be called again in the next task. The first
 *     call happens after all earlier requests for these scopes have ended
 * @param isStillValid returns false to abandon the request; called before the final write if other
 *     tasks have run since the request began
 */
public record SteppedEdits<R>(
    Set<ScopeId> scopes,
    int size,
    Supplier<Optional<List<LocalEdit<R>>>> prepare,
    BooleanSupplier isStillValid) {

  /** Abandons a request that a concurrent change has invalidated. Nothing is written. */
  static final class ConflictException extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  /** Returns a request for a fixed list of edits. */
  public static <R> SteppedEdits<R> of(List<LocalEdit<R>> edits) {
    return new SteppedEdits<>(
        LocalEdit.scopesOf(edits), edits.size(), () -> Optional.of(edits), () -> true);
  }
}
