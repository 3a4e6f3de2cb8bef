package dev.pleach.docdb.internal.update;

import dev.pleach.dag.Value;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;

/** Changes a document at the path of an operator. */
@FunctionalInterface
public interface UpdateAction {
  void apply(UpdateTarget target);

  /**
   * Returns this action bound to the time of the call. Most actions do not depend on the time and
   * return themselves.
   */
  default UpdateAction withTime(Instant now) {
    return this;
  }

  /**
   * Evaluates the condition of this action on the value at its path, and returns an action that
   * only creates the ops. Most actions have no condition and return themselves.
   */
  default UpdateAction evaluate(Supplier<Optional<Value>> current) {
    return this;
  }
}
