package dev.pleach.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.FaultCause;
import dev.pleach.port.PeerId;
import dev.pleach.replica.ReplicaOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that honest peers converge in the presence of hostile peers and report only the hostile
 * peers. To replay a seed, pass {@code -Plong -Dtest=HostilePeersTest
 * -Dpleach.simulator.seed=SEED}.
 */
@Tag("long")
@Tag("extended")
class HostilePeersTest {
  private static final int DOCUMENTS = 4;
  private static final int HONEST = 4;
  private static final int SEEDS =
      Integer.getInteger("pleach.simulator.hostile.seeds", Seeds.scaled(2));
  private static final EnginePeer.Setting SETTING = EnginePeer.Setting.of(DOCUMENTS);
  private static final ReplicaOptions LIMITS = ReplicaOptions.defaults();

  /**
   * Returns the possible causes for reporting a peer whose script violates the protocol. At least
   * one of the causes must be reported.
   */
  private static Set<FaultCause> expectedCauses(HostileScript script) {
    return switch (script) {
      case DEAF -> EnumSet.of(FaultCause.STALLING);
      case GARBAGE, TURNED_BITS -> EnumSet.of(FaultCause.GARBAGE);
      case SYMBOLS ->
          EnumSet.of(FaultCause.GARBAGE, FaultCause.REPETITION); // also opens documents needlessly
      case ECHO -> EnumSet.of(FaultCause.CONFUSION);
      case FALSE_HEADS, RESTLESS, CLAIMS, GREED -> EnumSet.of(FaultCause.REPETITION);
      case ORPHANS -> EnumSet.of(FaultCause.FLOOD);
      case FORGERIES, MISSHAPEN -> EnumSet.of(FaultCause.BAD_BLOCKS);
      case FORKS, TWO_FACED, STRANGERS -> EnumSet.noneOf(FaultCause.class);
      case NEEDS -> EnumSet.of(FaultCause.GARBAGE, FaultCause.STALLING, FaultCause.CONFUSION);
    };
  }

  /** The time for which a script continues after the scenario of the honest peers has ended. */
  private static final Duration SCRIPT_OVERRUN = Duration.ofSeconds(20);

  /** The time to wait after the scenario. A silent peer is reported after three minutes. */
  private static final Duration REPORTING_WAIT = Duration.ofMinutes(4);

  private static SimulationOptions options(long seed) {
    return new SimulationOptions(
        seed,
        HONEST,
        60,
        Duration.ofSeconds(30),
        NetworkConditions.ideal(Duration.ofMillis(50)),
        2,
        0,
        1,
        0,
        Duration.ofHours(1),
        SimulationOptions.SETTLE_MAX_DEFAULT);
  }

  private static String replayCommand(long seed) {
    return "mvn -Plong -pl testing/simulator -am verify -Dsurefire.failIfNoSpecifiedTests=false"
        + " -Dtest=HostilePeersTest -Dpleach.simulator.seed="
        + seed;
  }

  /**
   * The result of a scenario, and the peers that were reported as misbehaving during the scenario
   * and for some time afterwards.
   */
  private record Outcome(
      SimulationResult result, MisbehaviourMonitor monitor, List<PeerId> hostile) {}

  private static Outcome run(long seed, List<HostileScript> scripts) {
    Simulation simulation = new Simulation(SETTING.engine(), options(seed));
    List<PeerId> hostile = new ArrayList<>();
    for (int i = 0; i < scripts.size(); i++) {
      hostile.add(HostilePeer.join(simulation.world(), SETTING, scripts.get(i), i).peerId());
    }
    MisbehaviourMonitor monitor = MisbehaviourMonitor.start(simulation.world());
    SimulationResult result = simulation.run(replayCommand(seed));
    if (!scripts.isEmpty()) {
      simulation.world().runFor(REPORTING_WAIT);
    }
    return new Outcome(result, monitor, hostile);
  }

  /**
   * The convergence time without hostile peers, by seed. The time is the same for every script, so
   * it is computed once for each seed.
   */
  private static final Map<Long, Duration> BASELINE_TIMES = new HashMap<>();

  private static Duration baselineConvergenceTime(long seed) {
    return BASELINE_TIMES.computeIfAbsent(seed, one -> run(one, List.of()).result().settled());
  }

  private static List<Long> seeds() {
    Long selectedSeed = Long.getLong("pleach.simulator.seed");
    List<Long> seeds = new ArrayList<>();
    for (long seed = 0; seed < SEEDS && selectedSeed == null; seed++) {
      seeds.add(seed);
    }
    return selectedSeed == null ? seeds : List.of(selectedSeed);
  }

  @ParameterizedTest
  @EnumSource
  void oneHostilePeer_causesNoHarmAndIsReportedWithItsCause(HostileScript script) {
    for (long seed : seeds()) {
      Outcome outcome = run(seed, List.of(script));
      Duration allowedTime =
          baselineConvergenceTime(seed).multipliedBy(2).plus(Duration.ofSeconds(2));
      assertThat(outcome.result().settled())
          .as("seed %s: %s", seed, script)
          .isLessThanOrEqualTo(
              script.violatesProtocol() ? allowedTime : allowedTime.plus(SCRIPT_OVERRUN));
      assertThat(outcome.monitor().pendingBytes())
          .as("pending bytes")
          .isLessThanOrEqualTo(LIMITS.pendingPeerBytesMax());
      assertThat(outcome.monitor().causes().keySet())
          .as("seed %s: peers reported in the status for %s", seed, script)
          .isSubsetOf(outcome.hostile());
      if (script.violatesProtocol()) {
        assertThat(outcome.monitor().causes()).containsOnlyKeys(outcome.hostile());
        assertThat(outcome.monitor().causes().get(outcome.hostile().get(0)))
            .as("seed %s: causes for %s", seed, script)
            .containsAnyElementsOf(expectedCauses(script));
      }
    }
  }

  @Test
  void manyHostilePeers_causeNoHarmAndNoHonestPeerIsReported() {
    for (long seed : seeds()) {
      Outcome outcome = run(seed, HostilePeer.randomScripts(seed, 3 * HONEST));
      assertThat(outcome.monitor().pendingBytes()).isLessThanOrEqualTo(LIMITS.pendingBytesMax());
      assertThat(outcome.hostile()).containsAll(outcome.monitor().causes().keySet());
    }
  }
}
