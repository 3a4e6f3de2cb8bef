package dev.pleach.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.replica.internal.StoreCheck;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a single engine without peers retains its acknowledged writes across crashes. */
@Tag("long")
class SingleEngineCrashTest {
  private static final int SEEDS = 25;

  /**
   * The power fails at random commits of a writer without peers. All acknowledged writes must
   * survive.
   */
  @Test
  void amrepo60_restartWhileWriting() {
    for (long seed = 0; seed < SEEDS; seed++) {
      SimulatedWorld world =
          new SimulatedWorld(seed, NetworkConditions.ideal(Duration.ofMillis(10)));
      SimulatedHost host = world.host("writer", EnginePeer.Setting.of(3).engine());
      SeededRandom random = world.chance("story");
      for (int restart = 0; restart < 10; restart++) {
        host.crashAtCommit(random.between(1, 8), random.pick(List.of(CrashPoint.values())));
        startUntilUp(host);
        for (int i = 0; i < 10 && host.isUp(); i++) {
          assertThat(host.write(random)).isNotNull();
          world.runFor(Duration.ofMillis(random.nextInt(3)));
        }
        world.runFor(Duration.ofSeconds(1));
        if (host.isUp()) {
          host.stop();
        }
      }
      host.disk().crashNoMore();
      host.start();
      world.checkSafety();
      host.stop();
      assertThat(StoreCheck.run(host.disk().open(), read -> {}).findings())
          .as("seed %d", seed)
          .isEmpty();
    }
  }

  private static void startUntilUp(SimulatedHost host) {
    while (!host.isUp()) {
      host.start();
    }
  }
}
