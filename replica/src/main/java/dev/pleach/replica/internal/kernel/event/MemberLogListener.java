package dev.pleach.replica.internal.kernel.event;

import dev.pleach.dag.DatabaseId;

/** Receives the events about the member logs of private databases. */
public interface MemberLogListener extends ReplicaListener {
  /** Called when the member log of a database has been loaded into memory. */
  default void memberLogLoaded(DatabaseId database) {}

  /** Called after the changes of a member log were processed. */
  default void memberLogChanged(DatabaseId database) {}
}
