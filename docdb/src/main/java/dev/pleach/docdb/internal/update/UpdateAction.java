package dev.pleach.docdb.internal.update;

import java.time.Instant;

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
}
