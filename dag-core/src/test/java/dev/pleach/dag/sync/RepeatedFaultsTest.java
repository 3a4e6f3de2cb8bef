package dev.pleach.dag.sync;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.sync.TestReplica.TestScope;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests which behaviour is reported as a fault of the peer, and which is not. */
class RepeatedFaultsTest {
  private final SyncWorld world = new SyncWorld(7);
  private final TestReplica alice = world.replica("alice");
  private final TestReplica bob = world.replica("bob");
  private final TestScope atAlice = alice.join("tasks");
  private final TestScope atBob = bob.join("tasks");

  @Test
  void peerThatSaysNothing_isNamedAfterThreeMinutes() {
    world.connect("alice", "bob");
    world.run(10 * SyncWorld.SECOND);
    world.loss = 1;
    world.run(170 * SyncWorld.SECOND);
    assertThat(world.faults)
        .as("no fault yet, because a network outage can last this long")
        .isEmpty();
    world.run(30 * SyncWorld.SECOND);
    assertThat(world.faults)
        .containsExactlyInAnyOrder("alice: sends no messages", "bob: sends no messages");
  }

  @Test
  @Tag("long")
  void honestPeers_ofWhoseFramesAThirdIsLost_areNotNamed() {
    world.loss = 0.3;
    world.duplication = 0.1;
    world.reordering = 0.2;
    world.connect("alice", "bob");
    for (int second = 0; second < 300; second++) {
      world.write("alice", atAlice, atAlice.name("d" + second % 5), 10);
      world.write("bob", atBob, atBob.name("d" + second % 7), 10);
      world.run(SyncWorld.SECOND);
    }
    assertThat(world.faults).isEmpty();
  }
}
