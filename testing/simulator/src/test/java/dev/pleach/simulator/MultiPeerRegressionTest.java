package dev.pleach.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Cid;
import dev.pleach.port.PeerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests, with more than two engines, that Pleach does not have bugs that other databases had. The
 * method names come from the list of these bugs and must never change.
 */
class MultiPeerRegressionTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final SimulatedWorld world =
      new SimulatedWorld(4, NetworkConditions.ideal(Duration.ofMillis(100)));
  private final SimulatedEngine engine = EnginePeer.Setting.of(3).engine();

  private List<SimulatedHost> startHosts(int count) {
    List<SimulatedHost> hosts = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      hosts.add(world.host("peer" + i, engine));
      hosts.get(i).start();
    }
    return hosts;
  }

  private void write(SimulatedHost host) {
    assertThat(world.await(host.write(world.chance("writes").split(world.timeline().nanos()))))
        .isNotEmpty();
  }

  private boolean hasBlock(PeerId peer, Cid cid) {
    return world.hosts().stream()
        .filter(host -> host.peerId().equals(peer))
        .anyMatch(host -> host.disk().blocks().containsKey(cid));
  }

  /**
   * Ten peers form a line. A write at one end reaches the other end through all peers in between,
   * and crosses each link once.
   */
  @Test
  @Tag("long")
  void defra4010_chainRelays() {
    List<SimulatedHost> line = startHosts(10);
    for (int i = 1; i < line.size(); i++) {
      line.get(i).follow(line.get(i - 1));
    }
    world.awaitAgreement(TIMEOUT);
    WireMeter meter = new WireMeter(Set.of(), this::hasBlock);
    world.network().tap(meter);
    write(line.get(0));
    world.awaitAgreement(TIMEOUT);
    int blocks = line.get(0).disk().blocks().size();
    assertThat(meter.counts().duplicates()).isZero();
    assertThat(meter.counts().blocks()).isEqualTo(9L * blocks);
  }

  /** The writers have stopped before the new peer connects. */
  @Test
  @Tag("long")
  void orbit1163_relayedEntriesAreKept() {
    List<SimulatedHost> all = startHosts(3);
    all.get(1).follow(all.get(0));
    all.get(2).follow(all.get(0));
    write(all.get(1));
    write(all.get(2));
    world.awaitAgreement(TIMEOUT);
    all.get(1).stop();
    all.get(2).stop();
    SimulatedHost newcomer = world.host("newcomer", engine);
    newcomer.start();
    newcomer.follow(all.get(0));
    assertThat(
            world.runUntil(
                () -> newcomer.disk().blocks().keySet().equals(all.get(0).disk().blocks().keySet()),
                TIMEOUT))
        .isTrue();
  }

  /**
   * The third node receives a block whose ancestors were written on a different node than the block
   * itself.
   */
  @Test
  void am151_thirdNodeMissingDependency() {
    List<SimulatedHost> all = startHosts(3);
    all.get(1).follow(all.get(0));
    write(all.get(0));
    world.awaitDisks(all.subList(0, 2), TIMEOUT);
    all.get(0).stop();
    write(all.get(1));
    all.get(2).follow(all.get(1));
    world.awaitDisks(all.subList(1, 3), TIMEOUT);
    all.get(0).start();
    all.get(0).follow(all.get(2));
    world.awaitAgreement(TIMEOUT);
  }

  /** All peers run overlapping exchanges with each other, and some peers restart in between. */
  @Test
  @Tag("long")
  void amrepo17_overlappingSyncs() {
    List<SimulatedHost> all = startHosts(5);
    for (SimulatedHost one : all) {
      for (SimulatedHost other : all) {
        if (one != other) {
          one.follow(other);
        }
      }
    }
    SeededRandom random = world.chance("story");
    for (int i = 0; i < 40; i++) {
      write(random.pick(all));
      world.runFor(random.between(Duration.ZERO, Duration.ofMillis(200)));
      if (random.chance(0.2)) {
        SimulatedHost restarting = random.pick(all);
        restarting.stop();
        restarting.start();
      }
    }
    world.awaitAgreement(Duration.ofSeconds(60));
    world.checkSafety();
  }

  /** Ten writers are connected to a hub, and each makes a hundred writes per second. */
  @Test
  @Tag("long")
  @Tag("extended")
  void amclassic367_simultaneousWriters() {
    List<SimulatedHost> all = startHosts(11);
    all.subList(1, 11).forEach(writer -> writer.follow(all.get(0)));
    world.runFor(Duration.ofSeconds(1));
    for (int round = 0; round < 30; round++) {
      for (SimulatedHost writer : all.subList(1, 11)) {
        assertThat(writer.write(world.chance("writes").split(round))).isNotNull();
      }
      world.runFor(Duration.ofMillis(10));
    }
    world.awaitAgreement(Duration.ofSeconds(30));
    world.checkSafety();
  }
}
