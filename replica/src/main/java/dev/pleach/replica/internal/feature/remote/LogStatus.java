package dev.pleach.replica.internal.feature.remote;

/** The state in which this device has found its own log in a remote storage. */
enum LogStatus {
  /** The log is as this device left it. */
  UNCHANGED,
  /** There is no log, because this device has never written to the storage. */
  NEW,
  /** The record was replaced, for example by an older record. */
  CHANGED,
  /** The record was deleted. */
  DELETED;

  /** Returns true if the local state about the storage was discarded, and a new log begun. */
  boolean isRestarted() {
    return this == CHANGED || this == DELETED;
  }
}
