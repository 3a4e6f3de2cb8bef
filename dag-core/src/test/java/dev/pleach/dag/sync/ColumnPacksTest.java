package dev.pleach.dag.sync;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.DocumentName;
import dev.pleach.dag.sync.TestReplica.TestScope;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the choice of pack encoding by block count, block contents and the peer's capabilities. */
class ColumnPacksTest {
  private final SyncWorld world = new SyncWorld(3);
  private final TestReplica alice = world.replica("alice");
  private final TestReplica bob = world.replica("bob");
  private final TestScope atAlice = alice.join("tasks");
  private final TestScope atBob = bob.join("tasks");

  /**
   * Writes documents concurrently on both replicas, syncs them, and returns the encodings of the
   * packs.
   */
  private List<Long> meet(int blocks) {
    return meet(blocks, 5);
  }

  private List<Long> meet(int blocks, int bytes) {
    DocumentName ofAlice = atAlice.name("by alice");
    DocumentName ofBob = atBob.name("by bob");
    for (int i = 0; i < blocks; i++) {
      alice.write(atAlice, ofAlice, bytes);
      bob.write(atBob, ofBob, bytes);
    }
    world.connect("alice", "bob");
    world.drive(10 * SyncWorld.SECOND);
    assertThat(world.faults).isEmpty();
    assertThat(atBob.digest()).isEqualTo(atAlice.digest());
    return world.log.stream()
        .map(SyncWorld.Sent::message)
        .filter(message -> message instanceof Message.Pack)
        .map(message -> ((Message.Pack) message).enc())
        .distinct()
        .toList();
  }

  @Test
  void manyBlocks_goAsColumns() {
    assertThat(meet(100)).containsExactly((long) Message.ENC_COLUMNS);
  }

  @Test
  void fewBlocks_goAsRecords() {
    assertThat(meet(5)).containsExactly((long) Message.ENC_COMPACT);
  }

  @Test
  void longBlocksThatRepeat_goWithoutTheirRepeats() {
    assertThat(meet(3, 50_000)).containsExactly((long) Message.ENC_REPEATS);
  }

  @Test
  void aReleaseThatReadsNoRepeats_isSentColumns() {
    world.capsHeard = ~Message.CAP_REPEATS;
    assertThat(meet(20, 5_000)).containsExactly((long) Message.ENC_COLUMNS);
  }

  @Test
  void anEarlierRelease_isSentAndSendsRecords() {
    world.capsHeard = Message.CAP_DEFLATE | Message.CAP_GREETED;
    assertThat(meet(100)).containsExactly((long) Message.ENC_COMPACT);
  }
}
