package dev.pleach.replica.internal.event;

import dev.pleach.replica.Problem;

/** Receives the problems of a replica. */
public interface ProblemListener extends ReplicaListener {
  /** Called for a failure that must be reported to the application. */
  void problem(Problem problem);
}
