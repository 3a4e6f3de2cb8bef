package dev.pleach.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.replica.Replica;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that two peers converge after their connection is closed and reopened many times, with an
 * edit each time.
 */
@Tag("long")
class ReconnectTest {
  /**
   * The time to converge, measured from when both ends are connected. The next anti-entropy round
   * is much later.
   */
  private static final Duration CONVERGED_WITHIN = Duration.ofSeconds(5);

  /** The time to reconnect after a connection that was open for one second is broken. */
  private static final Duration CONNECTED_WITHIN = Duration.ofSeconds(6);

  private static final Duration CONNECT_TIMEOUT = Duration.ofMinutes(2);

  /** Two peers in a world that is generated from one seed. */
  private static final class Scenario {
    final SimulatedWorld world;
    final SeededRandom random;
    final SimulatedHost alice;
    final SimulatedHost bob;

    /**
     * The maximum lifetime of a connection. Each connection is broken at a random time up to this
     * limit.
     */
    final Duration maxConnectionLifetime;

    Scenario(long seed) {
      SeededRandom options = SeededRandom.of(seed).split("reconnects");
      Duration roundTrip = Duration.ofMillis(options.between(1, 120));
      maxConnectionLifetime = Duration.ofMillis(options.pick(List.of(50, 200, 1_000, 3_000)));
      world = new SimulatedWorld(seed, NetworkConditions.ideal(roundTrip));
      random = world.chance("story");
      EnginePeer.Setting setting = EnginePeer.Setting.of(options.between(1, 4));
      alice = world.host("alice", setting.engine());
      bob = world.host("bob", setting.engine());
      alice.start();
      bob.start();
    }

    SimulatedHost randomHost() {
      return random.chance(0.5) ? alice : bob;
    }

    SimulatedHost other(SimulatedHost one) {
      return one == alice ? bob : alice;
    }

    Replica replica(SimulatedHost host) {
      return ((EnginePeer) host.peer()).replica();
    }

    boolean isConnected() {
      return world.network().isConnected(alice.peerId(), bob.peerId());
    }

    void awaitConnected(Duration timeout) {
      assertThat(world.runUntil(this::isConnected, timeout))
          .as("connected within %s at %s", timeout, world.timeline().elapsed())
          .isTrue();
    }

    /** Closes the connection and makes an edit before, at the same time as, or after the close. */
    void disconnectWithEdit(Runnable disconnect) {
      Duration interval = random.between(Duration.ZERO, Duration.ofMillis(200));
      int order = random.nextInt(3);
      if (order < 2) {
        randomHost().write(random);
        world.runFor(order == 0 ? interval : Duration.ZERO);
        disconnect.run();
      } else {
        disconnect.run();
        world.runFor(interval);
        randomHost().write(random);
      }
    }

    /**
     * Breaks the connection. One peer may detect the break later, and the other peer may dial it in
     * the meantime.
     */
    void cut() {
      SimulatedHost first = randomHost();
      Duration detectionDelay =
          random.chance(0.5)
              ? Duration.ZERO
              : random.between(Duration.ZERO, Duration.ofMillis(random.pick(List.of(200, 3_000))));
      world.network().cut(first.peerId(), other(first).peerId(), detectionDelay);
    }

    void assertConvergesQuickly() {
      awaitConnected(CONNECTED_WITHIN);
      world.awaitAgreement(CONVERGED_WITHIN);
      world.checkSafety();
    }
  }

  private static void breakRepeatedly(long seed, int times) {
    Scenario scenario = new Scenario(seed);
    scenario.bob.follow(scenario.alice);
    if (scenario.random.chance(0.5)) {
      scenario.alice.follow(scenario.bob);
    }
    for (int i = 0; i < times; i++) {
      scenario.awaitConnected(CONNECT_TIMEOUT);
      scenario.world.runFor(scenario.random.between(Duration.ZERO, scenario.maxConnectionLifetime));
      scenario.disconnectWithEdit(scenario::cut);
    }
    scenario.awaitConnected(CONNECT_TIMEOUT);
    scenario.world.runFor(Duration.ofSeconds(1));
    scenario.disconnectWithEdit(scenario::cut);
    scenario.assertConvergesQuickly();
  }

  /**
   * Disconnects and redials repeatedly. Neither peer reconnects automatically; one of the peers
   * requests each connection explicitly.
   */
  private static void disconnectAndRedialRepeatedly(long seed, int times) {
    Scenario scenario = new Scenario(seed);
    for (int i = 0; i < times; i++) {
      SimulatedHost dialler = scenario.randomHost();
      scenario.replica(dialler).connect(scenario.other(dialler).address());
      scenario.world.runFor(scenario.random.between(Duration.ZERO, scenario.maxConnectionLifetime));
      SimulatedHost leaver = scenario.randomHost();
      scenario.disconnectWithEdit(
          () -> scenario.replica(leaver).disconnect(scenario.other(leaver).peerId()));
    }
    scenario.world.await(scenario.replica(scenario.bob).connect(scenario.alice.address()));
    scenario.assertConvergesQuickly();
  }

  @Test
  void manyBrokenConnections_lastEditArrives() {
    for (long seed = 0; seed < 4; seed++) {
      breakRepeatedly(seed, 40);
    }
  }

  @Test
  void manyExplicitReconnects_lastEditArrives() {
    for (long seed = 0; seed < 20; seed++) {
      disconnectAndRedialRepeatedly(seed, 10);
    }
  }

  @Test
  @Tag("extended")
  void manyBrokenConnections_manySeeds_lastEditArrives() {
    for (long seed = 0; seed < Seeds.scaled(100); seed++) {
      breakRepeatedly(seed, 100);
    }
  }

  @Test
  @Tag("extended")
  void manyExplicitReconnects_manySeeds_lastEditArrives() {
    for (long seed = 0; seed < Seeds.scaled(500); seed++) {
      disconnectAndRedialRepeatedly(seed, 20);
    }
  }
}
