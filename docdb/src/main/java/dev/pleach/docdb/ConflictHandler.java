package dev.pleach.docdb;

import dev.pleach.dag.Value;
import java.util.Optional;

/**
 * Merges two values that were written concurrently to one field. See {@link
 * Database#resolveConflicts}.
 *
 * <p>Several devices may resolve the same conflict, and may merge the values in different orders.
 * For each base, the function must therefore be commutative, associative and idempotent. A maximum
 * and a union are suitable, but a sum and "ours wins" are not. The function must have no side
 * effects.
 */
@FunctionalInterface
public interface ConflictHandler {
  /**
   * Returns the merged value, of any type that a {@link Document} accepts.
   *
   * @param base the value in the latest version that both sides had seen, or the result of this
   *     handler if the version has a conflict. Empty if the field had no value, and inside a list.
   *     If the base is purged, or if finding the base needs more than 256 replays of the history,
   *     the handler is called with an empty base and with each value as the base, and the conflict
   *     stays unless all results are equal
   * @param ours the winning value of the conflict, which another device may have written. With more
   *     than two values, later calls receive the result of the previous call
   * @param theirs a concurrent value
   */
  Object merge(Optional<Value> base, Value ours, Value theirs);
}
