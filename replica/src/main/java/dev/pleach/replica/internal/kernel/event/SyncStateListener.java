package dev.pleach.replica.internal.kernel.event;

/** Receives a notification whenever the sync state may have changed. */
public interface SyncStateListener extends ReplicaListener {
  /** Called very often, whenever a connection, a scope or a confirmation may have changed. */
  void syncStateChanged();
}
