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
class ReconnectStoriesTest {
  /**
   * The time to converge, measured from when both ends are connected. The next anti-entropy round
   * is much later.
   */
  private static final Duration EQUAL_WITHIN = Duration.ofSeconds(5);

  /** The time to reconnect after a connection that was open for one second is broken. */
  private static final Duration CONNECTED_WITHIN = Duration.ofSeconds(6);

  private static final Duration CONNECTED_AT_ALL = Duration.ofMinutes(2);

  /** Two peers in a world that is generated from one seed. */
  private static final class Story {
    final SimulatedWorld world;
    final SeededRandom chance;
    final SimulatedHost alice;
    final SimulatedHost bob;

    /**
     * The maximum lifetime of a connection. Each connection is broken at a random time up to this
     * limit.
     */
    final Duration lastingMax;

    Story(long seed) {
      SeededRandom options = SeededRandom.of(seed).split("reconnects");
      Duration roundTrip = Duration.ofMillis(options.between(1, 120));
      lastingMax = Duration.ofMillis(options.pick(List.of(50, 200, 1_000, 3_000)));
      world = new SimulatedWorld(seed, NetworkConditions.ideal(roundTrip));
      chance = world.chance("story");
      EnginePeer.Setting setting = EnginePeer.Setting.of(options.between(1, 4));
      alice = world.host("alice", setting.engine());
      bob = world.host("bob", setting.engine());
      alice.start();
      bob.start();
    }

    SimulatedHost either() {
      return chance.chance(0.5) ? alice : bob;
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

    void awaitConnected(Duration bound) {
      assertThat(world.runUntil(this::isConnected, bound))
          .as("connected within %s at %s", bound, world.timeline().elapsed())
          .isTrue();
    }

    /** Closes the connection and makes an edit before, at the same time as, or after the close. */
    void endWithAnEdit(Runnable end) {
      Duration apart = chance.between(Duration.ZERO, Duration.ofMillis(200));
      int order = chance.nextInt(3);
      if (order < 2) {
        either().write(chance);
        world.runFor(order == 0 ? apart : Duration.ZERO);
        end.run();
      } else {
        end.run();
        world.runFor(apart);
        either().write(chance);
      }
    }

    /**
     * Breaks the connection. One peer may detect the break later, and the other peer may dial it in
     * the meantime.
     */
    void cut() {
      SimulatedHost first = either();
      Duration later =
          chance.chance(0.5)
              ? Duration.ZERO
              : chance.between(Duration.ZERO, Duration.ofMillis(chance.pick(List.of(200, 3_000))));
      world.network().cut(first.peerId(), other(first).peerId(), later);
    }

    void assertEqualSoon() {
      awaitConnected(CONNECTED_WITHIN);
      world.awaitAgreement(EQUAL_WITHIN);
      world.checkSafety();
    }
  }

  private static void cutAgainAndAgain(long seed, int times) {
    Story story = new Story(seed);
    story.bob.follow(story.alice);
    if (story.chance.chance(0.5)) {
      story.alice.follow(story.bob);
    }
    for (int i = 0; i < times; i++) {
      story.awaitConnected(CONNECTED_AT_ALL);
      story.world.runFor(story.chance.between(Duration.ZERO, story.lastingMax));
      story.endWithAnEdit(story::cut);
    }
    story.awaitConnected(CONNECTED_AT_ALL);
    story.world.runFor(Duration.ofSeconds(1));
    story.endWithAnEdit(story::cut);
    story.assertEqualSoon();
  }

  /**
   * Disconnects and redials repeatedly. Neither peer reconnects automatically; one of the peers
   * requests each connection explicitly.
   */
  private static void partedAndDialledAgainAndAgain(long seed, int times) {
    Story story = new Story(seed);
    for (int i = 0; i < times; i++) {
      SimulatedHost dialler = story.either();
      story.replica(dialler).connect(story.other(dialler).address());
      story.world.runFor(story.chance.between(Duration.ZERO, story.lastingMax));
      SimulatedHost leaver = story.either();
      story.endWithAnEdit(() -> story.replica(leaver).disconnect(story.other(leaver).peerId()));
    }
    story.world.await(story.replica(story.bob).connect(story.alice.address()));
    story.assertEqualSoon();
  }

  @Test
  void afterManyCuts_theLastEditArrives() {
    for (long seed = 0; seed < 4; seed++) {
      cutAgainAndAgain(seed, 40);
    }
  }

  @Test
  void afterManyDialsThatWereAskedFor_theLastEditArrives() {
    for (long seed = 0; seed < 20; seed++) {
      partedAndDialledAgainAndAgain(seed, 10);
    }
  }

  @Test
  @Tag("long")
  void afterManyCuts_theLastEditArrives_manySeeds() {
    for (long seed = 0; seed < 100; seed++) {
      cutAgainAndAgain(seed, 100);
    }
  }

  @Test
  @Tag("long")
  void afterManyDialsThatWereAskedFor_theLastEditArrives_manySeeds() {
    for (long seed = 0; seed < 500; seed++) {
      partedAndDialledAgainAndAgain(seed, 20);
    }
  }
}
