package dev.pleach.simulator;

/** The point in a commit at which a simulated power failure occurs. */
public enum CrashPoint {
  /** The failure occurs before anything is durable, so the batch is lost. */
  BEFORE_COMMIT,
  /**
   * The failure occurs after the batch is durable but before the commit returns, so the batch is
   * present after the restart.
   */
  AFTER_COMMIT
}
