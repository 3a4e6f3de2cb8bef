package dev.pleach.dag.sync.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.DocumentName;
import dev.pleach.dag.sync.internal.TestReplica.TestScope;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the choice of pack encoding by block count, block contents and the peer's capabilities. */
class PackEncodingChoiceTest {
  private final SyncSimulation simulation = new SyncSimulation(3);
  private final TestReplica alice = simulation.replica("alice");
  private final TestReplica bob = simulation.replica("bob");
  private final TestScope atAlice = alice.join("tasks");
  private final TestScope atBob = bob.join("tasks");

  /**
   * Writes documents concurrently on both replicas, syncs them, and returns the encodings of the
   * packs.
   */
  private List<Long> writeAndSync(int blocks) {
    return writeAndSync(blocks, 5);
  }

  private List<Long> writeAndSync(int blocks, int bytes) {
    DocumentName ofAlice = atAlice.name("by alice");
    DocumentName ofBob = atBob.name("by bob");
    for (int i = 0; i < blocks; i++) {
      alice.write(atAlice, ofAlice, bytes);
      bob.write(atBob, ofBob, bytes);
    }
    simulation.connect("alice", "bob");
    simulation.runUntilIdle(10 * SyncSimulation.SECOND);
    assertThat(simulation.faults).isEmpty();
    assertThat(atBob.digest()).isEqualTo(atAlice.digest());
    return simulation.log.stream()
        .map(SyncSimulation.Sent::message)
        .filter(message -> message instanceof Message.Pack)
        .map(message -> ((Message.Pack) message).enc())
        .distinct()
        .toList();
  }

  @Test
  void encoding_manyBlocks_isColumns() {
    assertThat(writeAndSync(100)).containsExactly((long) Message.ENC_COLUMNS);
  }

  @Test
  void encoding_fewBlocks_isCompact() {
    assertThat(writeAndSync(5)).containsExactly((long) Message.ENC_COMPACT);
  }

  @Test
  void encoding_longRepetitiveBlocks_usesBackReferences() {
    assertThat(writeAndSync(3, 50_000)).containsExactly((long) Message.ENC_REPEATS);
  }
}
