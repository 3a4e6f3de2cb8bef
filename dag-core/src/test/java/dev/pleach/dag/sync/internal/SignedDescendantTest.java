package dev.pleach.dag.sync.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.DocumentName;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.internal.TestReplica.TestScope;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests that an unsigned block is forwarded although its signed descendant is still pending because
 * of a missing parent.
 */
class SignedDescendantTest {
  private final SyncSimulation simulation = new SyncSimulation(1);
  private final TestScope source = simulation.replica("source").join("tasks");
  private final DocumentName doc = source.name("doc");

  /**
   * Gives a replica an unsigned block and its signed descendant, which depends on {@code
   * missingParent}.
   */
  private TestScope withSignedDescendant(String replica, String author, SignedBlock missingParent) {
    TestReplica writer = simulation.replica("source");
    SigningKey key = TestReplica.keyOf(author);
    SignedBlock ancestor = writer.writeOn(source, doc, key, Optional.empty(), List.of(), 5);
    SignedBlock descendant =
        writer.writeOn(
            source,
            doc,
            key,
            Optional.of(ancestor.block()),
            List.of(missingParent.block().cid()),
            6);
    TestScope scope = simulation.replica(replica).join("tasks");
    List<PackRecord> records =
        MessageSamples.compact(List.of(ancestor, descendant)).read(doc.documentId()).orThrow();
    Delivery delivery =
        new Delivery(
            1, scope.id(), doc.documentId(), Optional.of(doc), Delivery.Origin.EXCHANGE, records);
    assertThat(simulation.replica(replica).ingest(delivery, new ArrayList<>()).added())
        .isEqualTo(1);
    assertThat(scope.document(doc).vouchers(ancestor.block().cid()))
        .containsExactly(descendant.block().cid());
    return scope;
  }

  private SignedBlock first(String author) {
    SigningKey key = TestReplica.keyOf(author);
    return simulation.replica("source").writeOn(source, doc, key, Optional.empty(), List.of(), 4);
  }

  @Test
  void unsignedBlock_whenSynced_isSentWithSignedDescendant() {
    TestScope alice = withSignedDescendant("alice", "three", first("one"));
    TestScope bob = simulation.replica("bob").join("tasks");
    simulation.connect("alice", "bob");
    simulation.runUntilIdle(5 * SyncSimulation.SECOND);
    assertThat(bob.digest()).isEqualTo(alice.digest());
    assertThat(bob.document(doc).cids()).isEqualTo(alice.document(doc).cids()).hasSize(1);
    assertThat(simulation.faults).isEmpty();
  }

  @Test
  void signedDescendant_peerHasMissingParent_isAddedOnBothSides() {
    SignedBlock ofAlice = first("one");
    SignedBlock ofBob = first("two");
    TestScope alice = withSignedDescendant("alice", "three", ofBob);
    TestScope bob = withSignedDescendant("bob", "four", ofAlice);
    simulation.replica("alice").store(alice, doc, ofAlice);
    simulation.replica("bob").store(bob, doc, ofBob);
    simulation.connect("alice", "bob");
    simulation.runUntilIdle(5 * SyncSimulation.SECOND);
    assertThat(alice.document(doc).cids()).isEqualTo(source.document(doc).cids()).hasSize(6);
    assertThat(bob.document(doc).cids()).isEqualTo(source.document(doc).cids());
    assertThat(simulation.faults).isEmpty();
  }
}
