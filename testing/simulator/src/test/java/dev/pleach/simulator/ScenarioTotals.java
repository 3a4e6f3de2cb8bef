package dev.pleach.simulator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Accumulates the totals of several scenarios. */
final class ScenarioTotals {
  private final List<RandomScenarios.Outcome> failed = new ArrayList<>();
  private Faults faults = Faults.NONE;
  private Duration simulated = Duration.ZERO;
  private Duration maxConvergenceTime = Duration.ZERO;
  private long scenarios;

  void add(RandomScenarios.Outcome outcome) {
    scenarios++;
    outcome.failure().ifPresent(failure -> failed.add(outcome));
    outcome.result().ifPresent(this::add);
  }

  private void add(SimulationResult result) {
    faults = faults.plus(result.faults());
    simulated = simulated.plus(result.simulated());
    maxConvergenceTime =
        maxConvergenceTime.compareTo(result.settled()) < 0 ? result.settled() : maxConvergenceTime;
  }

  /** Returns the outcomes of the failed scenarios, in the order of their seeds. */
  List<RandomScenarios.Outcome> failed() {
    return failed;
  }

  Faults faults() {
    return faults;
  }

  Duration simulated() {
    return simulated;
  }

  long scenarios() {
    return scenarios;
  }

  @Override
  public String toString() {
    return String.format(
        "%d scenarios, %.1f simulated hours, %d faults, converged at most %s after the"
            + " last fault, %d failed",
        scenarios, simulated.toMillis() / 3.6e6, faults.total(), maxConvergenceTime, failed.size());
  }
}
