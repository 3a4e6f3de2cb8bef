package dev.pleach.dag.sync;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.DocumentName;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.TestReplica.TestScope;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests that an unsigned block is forwarded although its signed descendant is still pending because
 * of a missing parent.
 */
class VouchersTest {
  private final SyncWorld world = new SyncWorld(1);
  private final TestScope source = world.replica("source").join("tasks");
  private final DocumentName doc = source.name("doc");

  /**
   * Gives a replica an unsigned block and its signed descendant, which depends on {@code
   * missingParent}.
   */
  private TestScope withVoucher(String replica, String author, SignedBlock lacked) {
    TestReplica writer = world.replica("source");
    SigningKey key = TestReplica.keyOf(author);
    SignedBlock low = writer.writeOn(source, doc, key, Optional.empty(), List.of(), 5);
    SignedBlock high =
        writer.writeOn(
            source, doc, key, Optional.of(low.block()), List.of(lacked.block().cid()), 6);
    TestScope scope = world.replica(replica).join("tasks");
    List<PackRecord> records = Samples.compact(List.of(low, high)).read(doc.documentId()).orThrow();
    Delivery delivery =
        new Delivery(
            1, scope.id(), doc.documentId(), Optional.of(doc), Delivery.Origin.EXCHANGE, records);
    assertThat(world.replica(replica).take(delivery, new ArrayList<>()).added()).isEqualTo(1);
    assertThat(scope.document(doc).vouchers(low.block().cid())).containsExactly(high.block().cid());
    return scope;
  }

  private SignedBlock first(String author) {
    SigningKey key = TestReplica.keyOf(author);
    return world.replica("source").writeOn(source, doc, key, Optional.empty(), List.of(), 4);
  }

  @Test
  void unsignedBlock_comesWithWhatVouchesForIt() {
    TestScope alice = withVoucher("alice", "three", first("one"));
    TestScope bob = world.replica("bob").join("tasks");
    world.connect("alice", "bob");
    world.drive(5 * SyncWorld.SECOND);
    assertThat(bob.digest()).isEqualTo(alice.digest());
    assertThat(bob.document(doc).cids()).isEqualTo(alice.document(doc).cids()).hasSize(1);
    assertThat(world.faults).isEmpty();
  }

  @Test
  void voucherWhoseParentTheOtherSideHas_entersOnBothSides() {
    SignedBlock ofAlice = first("one");
    SignedBlock ofBob = first("two");
    TestScope alice = withVoucher("alice", "three", ofBob);
    TestScope bob = withVoucher("bob", "four", ofAlice);
    world.replica("alice").store(alice, doc, ofAlice);
    world.replica("bob").store(bob, doc, ofBob);
    world.connect("alice", "bob");
    world.drive(5 * SyncWorld.SECOND);
    assertThat(alice.document(doc).cids()).isEqualTo(source.document(doc).cids()).hasSize(6);
    assertThat(bob.document(doc).cids()).isEqualTo(source.document(doc).cids());
    assertThat(world.faults).isEmpty();
  }
}
