package dev.pleach.dag.sync.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.internal.TestReplica.TestScope;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a document whose blocks are unreadable on one side is excluded from sync without
 * affecting other documents.
 */
@Tag("long")
class UnreadableDocumentTest {
  private static final long HOUR = 3_600 * SyncSimulation.SECOND;

  private final SyncSimulation simulation = new SyncSimulation(1);
  private final TestReplica alice = simulation.replica("alice");
  private final TestReplica bob = simulation.replica("bob");
  private final TestScope atAlice = alice.join("tasks");
  private final TestScope atBob = bob.join("tasks");

  private DocumentName name(int number) {
    return atAlice.name("d" + number);
  }

  /** Creates the documents on both replicas, and then writes to each document concurrently. */
  private void diverge(int documents) {
    for (int i = 0; i < documents; i++) {
      SignedBlock first = alice.write(atAlice, name(i), 10);
      bob.store(atBob, name(i), first);
      alice.write(atAlice, name(i), 10);
      bob.write(atBob, name(i), 10);
    }
  }

  private long differing(int documents) {
    long count = 0;
    for (int i = 0; i < documents; i++) {
      DocumentId id = name(i).documentId();
      count +=
          alice.find(id).orElseThrow().cids().equals(bob.find(id).orElseThrow().cids()) ? 0 : 1;
    }
    return count;
  }

  @ParameterizedTest
  @ValueSource(ints = {6, 300})
  void sync_oneDocumentUnreadable_syncsAllOthersOverSameConnection(int documents) {
    diverge(documents);
    DocumentId corrupt = name(documents / 2).documentId();
    atAlice.corrupt(corrupt);
    SyncSimulation.Link link = simulation.connect("alice", "bob");
    simulation.run(20 * SyncSimulation.SECOND);
    assertThat(differing(documents)).isEqualTo(1);
    assertThat(link.isUp).isTrue();
    assertThat(simulation.faults).isEmpty();
    Cid fresh = simulation.write("bob", atBob, name(0), 5).block().cid();
    simulation.run(SyncSimulation.SECOND);
    assertThat(alice.find(name(0).documentId()).orElseThrow().known(fresh)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {6, 120})
  void sync_documentCannotBeRepaired_throttlesRetries(int documents) {
    diverge(documents);
    atAlice.corrupt(name(documents / 2).documentId());
    simulation.connect("alice", "bob");
    simulation.run(HOUR / 6);
    int before = simulation.log.size();
    simulation.run(HOUR);
    long opened =
        simulation.log.subList(before, simulation.log.size()).stream()
            .filter(sent -> List.of(16, 21, 32).contains(sent.message().type()))
            .count();
    assertThat(opened).as("DOC_OPEN, PACK and PUSH messages in an hour").isLessThanOrEqualTo(4);
    assertThat(simulation.log.size() - before).as("messages in an hour").isLessThan(2_000);
  }
}
