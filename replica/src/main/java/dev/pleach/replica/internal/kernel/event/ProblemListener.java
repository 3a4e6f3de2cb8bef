package dev.pleach.replica.internal.kernel.event;

import dev.pleach.replica.Problem;
import java.time.Duration;
import java.util.function.Predicate;

/** Receives the problems of a replica. */
public interface ProblemListener extends ReplicaListener {
  /** Called for a failure that must be reported to the application. */
  void problem(Problem problem);

  /** Called for each occurrence of a lasting condition; see {@link ReplicaEvents#reportOngoing}. */
  default void problemContinues(Object key, Problem problem, Duration grace) {
    problem(problem);
  }

  /** Called when the condition with a key is over, or has never existed. */
  default void problemEnded(Object key) {}

  /** Called when the matching problems of all conditions are over. */
  default void problemsEnded(Predicate<Problem> isOver) {}
}
