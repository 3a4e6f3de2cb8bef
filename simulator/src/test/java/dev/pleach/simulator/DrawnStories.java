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
final class DrawnStories {
  /** The maximum virtual time from the last fault until all peers have converged. */
  static final Duration SETTLED_MAX = Duration.ofSeconds(30);

  private static final int DOCUMENTS = 4;

  /** The outcome of one scenario: either a result or the failure that a checker detected. */
  record Ending(
      long seed, int peersMax, Optional<SimulationResult> result, Optional<Throwable> found) {
    @Override
    public String toString() {
      return "seed "
          + seed
          + ", up to "
          + peersMax
          + " peers: "
          + found.map(Throwable::toString).orElse("fine")
          + "\n  replay: "
          + replay(seed, peersMax);
    }
  }

  private DrawnStories() {}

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
    Named named = Named.in(simulation.world());
    SimulationResult result = simulation.run(replay(seed, peersMax));
    assertThat(named.causes()).as("seed %s: honest peers reported as misbehaving", seed).isEmpty();
    assertThat(result.settled())
        .as("seed %s, up to %s peers: time from the last fault until convergence", seed, peersMax)
        .isLessThanOrEqualTo(SETTLED_MAX);
    return result;
  }

  private static String replay(long seed, int peersMax) {
    return "./mvnw -pl simulator -am -Dsurefire.failIfNoSpecifiedTests=false"
        + " -Dtest=EngineSimulationTest#oneSeed -Dpleach.simulator.seed="
        + seed
        + " -Dpleach.simulator.peers="
        + peersMax
        + " test";
  }

  private static Ending tell(long seed, int peersMax) {
    try {
      return new Ending(seed, peersMax, Optional.of(run(seed, peersMax)), Optional.empty());
    } catch (RuntimeException | Error e) {
      return new Ending(seed, peersMax, Optional.empty(), Optional.of(e));
    }
  }

  /**
   * Runs many scenarios, with one thread for each processor.
   *
   * @param peersMax returns the maximum number of peers for a seed
   * @param ended receives each outcome, in the order of the seeds
   */
  static void runAll(LongStream seeds, LongToIntFunction peersMax, Consumer<Ending> ended) {
    ExecutorService threads =
        Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors());
    try {
      List<Future<Ending>> endings = new ArrayList<>();
      seeds.forEach(
          seed -> endings.add(threads.submit(() -> tell(seed, peersMax.applyAsInt(seed)))));
      for (Future<Ending> ending : endings) {
        ended.accept(ending.get());
      }
    } catch (InterruptedException | ExecutionException e) {
      throw new IllegalStateException("could not obtain the outcome of a scenario", e);
    } finally {
      threads.shutdownNow();
    }
  }
}
