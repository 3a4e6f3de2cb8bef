package dev.pleach.docdb.internal.update;

import java.time.Instant;

/** Changes a document at the path of an operator. */
@FunctionalInterface
public interface UpdateAction {
  void on(UpdateTarget place);

  /** Returns the action as it is at a time; most are the same at any. */
  default UpdateAction at(Instant now) {
    return this;
  }
}
