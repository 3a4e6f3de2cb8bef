package dev.pleach.simulator;

/**
 * Thrown when a checker of the simulation detects a violation. The message describes the violation
 * and how to reproduce it.
 */
public final class SimulationFailedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Creates an exception with a description of the violation. */
  public SimulationFailedException(String message) {
    super(message);
  }

  /** Creates an exception with a description of the violation and its cause. */
  public SimulationFailedException(String message, Throwable cause) {
    super(message, cause);
  }
}
