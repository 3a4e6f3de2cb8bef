package dev.pleach.dag.sync.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.sync.internal.TestReplica.TestScope;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests which behaviour is reported as a fault of the peer, and which is not. */
class PeerFaultCounterTest {
  private final SyncSimulation simulation = new SyncSimulation(7);
  private final TestReplica alice = simulation.replica("alice");
  private final TestReplica bob = simulation.replica("bob");
  private final TestScope atAlice = alice.join("tasks");
  private final TestScope atBob = bob.join("tasks");

  @Test
  void silentPeer_afterThreeMinutes_isReported() {
    simulation.connect("alice", "bob");
    simulation.run(10 * SyncSimulation.SECOND);
    simulation.loss = 1;
    simulation.run(170 * SyncSimulation.SECOND);
    assertThat(simulation.faults)
        .as("no fault yet, because a network outage can last this long")
        .isEmpty();
    simulation.run(30 * SyncSimulation.SECOND);
    assertThat(simulation.faults)
        .containsExactlyInAnyOrder("alice: sends no messages", "bob: sends no messages");
  }

  @Test
  @Tag("long")
  void honestPeers_withThirtyPercentFrameLoss_areNotReported() {
    simulation.loss = 0.3;
    simulation.duplication = 0.1;
    simulation.reordering = 0.2;
    simulation.connect("alice", "bob");
    for (int second = 0; second < 300; second++) {
      simulation.write("alice", atAlice, atAlice.name("d" + second % 5), 10);
      simulation.write("bob", atBob, atBob.name("d" + second % 7), 10);
      simulation.run(SyncSimulation.SECOND);
    }
    assertThat(simulation.faults).isEmpty();
  }
}
