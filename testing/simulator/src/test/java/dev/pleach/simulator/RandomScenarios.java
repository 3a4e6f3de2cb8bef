package dev.pleach.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.LongToIntFunction;
import java.util.stream.LongStream;

/**
 * Runs random scenarios of the Pleach engine, one for each seed. Each scenario runs in one thread,
 * several scenarios run in parallel, and a failed scenario does not stop the others.
 */
final class RandomScenarios {
  /** The maximum virtual time from the last fault until all peers have converged. */
  static final Duration MAX_CONVERGENCE_TIME = Duration.ofSeconds(30);

  private static final int DOCUMENTS = 4;

  /** The outcome of one scenario: either a result or the failure that a checker detected. */
  record Outcome(
      long seed, int peersMax, Optional<SimulationResult> result, Optional<Throwable> failure) {
    @Override
    public String toString() {
      return "seed "
          + seed
          + ", up to "
          + peersMax
          + " peers: "
          + failure.map(Throwable::toString).orElse("fine")
          + "\n  replay: "
          + replayCommand(seed, peersMax);
    }
  }

  private RandomScenarios() {}

  /**
   * Runs one scenario.
   *
   * @throws SimulationFailedException if a checker of the simulation detects a violation
   * @throws AssertionError if an honest peer is reported as misbehaving, or if the peers take too
   *     long to converge
   */
  static SimulationResult run(long seed, int peersMax) {
    Simulation simulation =
        new Simulation(
            EnginePeer.Setting.of(DOCUMENTS).engine(), SimulationOptions.draw(seed, peersMax));
    MisbehaviourMonitor monitor = MisbehaviourMonitor.start(simulation.world());
    SimulationResult result = simulation.run(replayCommand(seed, peersMax));
    assertThat(monitor.causes())
        .as("seed %s: honest peers reported as misbehaving", seed)
        .isEmpty();
    assertThat(result.settled())
        .as("seed %s, up to %s peers: time from the last fault until convergence", seed, peersMax)
        .isLessThanOrEqualTo(MAX_CONVERGENCE_TIME);
    return result;
  }

  private static String replayCommand(long seed, int peersMax) {
    return "./mvnw -pl testing/simulator -am -Dsurefire.failIfNoSpecifiedTests=false"
        + " -Dtest=EngineSimulationTest#oneSeed -Dpleach.simulator.seed="
        + seed
        + " -Dpleach.simulator.peers="
        + peersMax
        + " test";
  }

  private static Outcome runCatching(long seed, int peersMax) {
    try {
      return new Outcome(seed, peersMax, Optional.of(run(seed, peersMax)), Optional.empty());
    } catch (RuntimeException | Error e) {
      return new Outcome(seed, peersMax, Optional.empty(), Optional.of(e));
    }
  }

  /**
   * Runs many scenarios, with one thread for each processor.
   *
   * @param peersMax returns the maximum number of peers for a seed
   * @param outcomeConsumer receives each outcome, in the order of the seeds
   */
  static void runAll(
      LongStream seeds, LongToIntFunction peersMax, Consumer<Outcome> outcomeConsumer) {
    ExecutorService threads =
        Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors());
    try {
      List<Future<Outcome>> outcomes = new ArrayList<>();
      seeds.forEach(
          seed -> outcomes.add(threads.submit(() -> runCatching(seed, peersMax.applyAsInt(seed)))));
      for (Future<Outcome> outcome : outcomes) {
        outcomeConsumer.accept(outcome.get());
      }
    } catch (InterruptedException | ExecutionException e) {
      throw new IllegalStateException("could not obtain the outcome of a scenario", e);
    } finally {
      threads.shutdownNow();
    }
  }
}
