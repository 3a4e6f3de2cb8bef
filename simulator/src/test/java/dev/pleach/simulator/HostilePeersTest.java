package dev.pleach.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.sync.SessionOutput.Cause;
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
class HostilePeersTest {
  private static final int DOCUMENTS = 4;
  private static final int HONEST = 4;
  private static final int SEEDS = Integer.getInteger("pleach.simulator.hostile.seeds", 2);
  private static final EnginePeer.Setting SETTING = EnginePeer.Setting.of(DOCUMENTS);
  private static final ReplicaOptions LIMITS = ReplicaOptions.defaults();

  /**
   * Returns the possible causes for reporting a peer whose script violates the protocol. At least
   * one of the causes must be reported.
   */
  private static Set<Cause> causesOf(HostileScript script) {
    return switch (script) {
      case DEAF -> EnumSet.of(Cause.STALLING);
      case GARBAGE, TURNED_BITS -> EnumSet.of(Cause.GARBAGE);
      case SYMBOLS ->
          EnumSet.of(Cause.GARBAGE, Cause.REPETITION); // also opens documents needlessly
      case ECHO -> EnumSet.of(Cause.CONFUSION);
      case FALSE_HEADS, RESTLESS, CLAIMS, GREED -> EnumSet.of(Cause.REPETITION);
      case ORPHANS -> EnumSet.of(Cause.FLOOD);
      case FORGERIES, MISSHAPEN -> EnumSet.of(Cause.BAD_BLOCKS);
      case FORKS, TWO_FACED, STRANGERS -> EnumSet.noneOf(Cause.class);
      case NEEDS -> EnumSet.of(Cause.GARBAGE, Cause.STALLING, Cause.CONFUSION);
    };
  }

  /** The time for which a script continues after the scenario of the honest peers has ended. */
  private static final Duration GOES_ON = Duration.ofSeconds(20);

  /** The time to wait after the scenario. A silent peer is reported after three minutes. */
  private static final Duration AFTERWARDS = Duration.ofMinutes(4);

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

  private static String replay(long seed) {
    return "mvn -Plong -pl simulator -am verify -Dsurefire.failIfNoSpecifiedTests=false"
        + " -Dtest=HostilePeersTest -Dpleach.simulator.seed="
        + seed;
  }

  /**
   * The result of a scenario, and the peers that were reported as misbehaving during the scenario
   * and for some time afterwards.
   */
  private record Told(SimulationResult result, Named named, List<PeerId> hostile) {}

  private static Told run(long seed, List<HostileScript> scripts) {
    Simulation simulation = new Simulation(SETTING.engine(), options(seed));
    List<PeerId> hostile = new ArrayList<>();
    for (int i = 0; i < scripts.size(); i++) {
      hostile.add(HostilePeer.join(simulation.world(), SETTING, scripts.get(i), i).peerId());
    }
    Named named = Named.in(simulation.world());
    SimulationResult result = simulation.run(replay(seed));
    if (!scripts.isEmpty()) {
      simulation.world().runFor(AFTERWARDS);
    }
    return new Told(result, named, hostile);
  }

  /**
   * The convergence time without hostile peers, by seed. The time is the same for every script, so
   * it is computed once for each seed.
   */
  private static final Map<Long, Duration> SETTLED_ALONE = new HashMap<>();

  private static Duration settledAlone(long seed) {
    return SETTLED_ALONE.computeIfAbsent(seed, one -> run(one, List.of()).result().settled());
  }

  private static List<Long> seeds() {
    Long only = Long.getLong("pleach.simulator.seed");
    List<Long> seeds = new ArrayList<>();
    for (long seed = 0; seed < SEEDS && only == null; seed++) {
      seeds.add(seed);
    }
    return only == null ? seeds : List.of(only);
  }

  @ParameterizedTest
  @EnumSource
  void oneAmongFour_harmsNobody_andIsNamedWithItsCause(HostileScript script) {
    for (long seed : seeds()) {
      Told beside = run(seed, List.of(script));
      Duration usual = settledAlone(seed).multipliedBy(2).plus(Duration.ofSeconds(2));
      assertThat(beside.result().settled())
          .as("seed %s: %s", seed, script)
          .isLessThanOrEqualTo(script.breaksRules() ? usual : usual.plus(GOES_ON));
      assertThat(beside.named().pendingBytes())
          .as("pending bytes")
          .isLessThanOrEqualTo(LIMITS.pendingPeerBytesMax());
      assertThat(beside.named().causes().keySet())
          .as("seed %s: peers reported in the status for %s", seed, script)
          .isSubsetOf(beside.hostile());
      if (script.breaksRules()) {
        assertThat(beside.named().causes()).containsOnlyKeys(beside.hostile());
        assertThat(beside.named().causes().get(beside.hostile().get(0)))
            .as("seed %s: causes for %s", seed, script)
            .containsAnyElementsOf(causesOf(script));
      }
    }
  }

  @Test
  void manyAmongFew_harmNobody_andNobodyElseIsNamed() {
    for (long seed : seeds()) {
      Told told = run(seed, HostilePeer.scripts(seed, 3 * HONEST));
      assertThat(told.named().pendingBytes()).isLessThanOrEqualTo(LIMITS.pendingBytesMax());
      assertThat(told.hostile()).containsAll(told.named().causes().keySet());
    }
  }
}
