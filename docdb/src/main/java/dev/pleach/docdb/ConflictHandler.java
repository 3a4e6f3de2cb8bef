package dev.pleach.docdb;

import dev.pleach.dag.Value;
import java.util.Optional;

/**
 * Merges two values that were written concurrently to one field. See {@link
 * Database#resolveConflicts}.
 *
 * <p>Several devices may resolve the same conflict, and their results are merged again. For each
 * base, the function must therefore be commutative, associative and idempotent. A maximum and a
 * union are suitable, but a sum and "ours wins" are not. The function must have no side effects.
 */
@FunctionalInterface
public interface ConflictHandler {
  /**
   * Returns the merged value, of any type that a {@link Document} accepts.
   *
   * @param base the last value without a conflict that all writers had seen. Empty if the field had
   *     no value, if the version has purged content, or if the base cannot be determined, as inside
   *     a list
   * @param ours the value that this device shows, which another device may have written. With more
   *     than two values, later calls receive the result of the previous call
   * @param theirs a concurrent value
   */
  Object merge(Optional<Value> base, Value ours, Value theirs);
}
