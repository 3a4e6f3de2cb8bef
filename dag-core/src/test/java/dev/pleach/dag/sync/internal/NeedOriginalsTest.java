package dev.pleach.dag.sync.internal;

import static dev.pleach.dag.sync.internal.SyncSimulation.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.internal.TestReplica.TestScope;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that Bob, who has stubs, fetches their originals from Alice. */
class NeedOriginalsTest {
  private final SyncSimulation simulation = new SyncSimulation(1);
  private final TestReplica alice = simulation.replica("alice");
  private final TestReplica bob = simulation.replica("bob");
  private final TestScope atAlice = alice.join("tasks");
  private final TestScope atBob = bob.join("tasks");
  private final DocumentName name = atAlice.name("purged");
  private final List<PackRecord> delivered = new ArrayList<>();

  NeedOriginalsTest() {

    bob.onDelivery = delivery -> delivered.addAll(delivery.records());
  }

  @AfterEach
  void assertNoFault() {
    assertThat(simulation.faults).isEmpty();
  }

  /** Writes blocks that Alice has as originals and Bob has as stubs. */
  private List<Cid> writePurgedAtBob(int count, int payload) {
    List<Cid> cids = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      SignedBlock block = alice.write(atAlice, name, payload);
      bob.store(atBob, name, MessageSamples.stubOf(block));
      cids.add(block.block().cid());
    }
    return cids;
  }

  private SyncSimulation.Link connect() {
    SyncSimulation.Link link = simulation.connect("alice", "bob");
    simulation.run(SECOND);
    return link;
  }

  private void request(SyncSimulation.Link link, List<Cid> cids) {
    link.session("bob").requestOriginals(name.documentId(), cids, simulation.now);
    link.drain(1);
    simulation.run(10 * SECOND);
  }

  private void sendToAlice(SyncSimulation.Link link, List<Cid> cids) {
    PackedItems digests = PackedItems.ofDigests(cids.stream().map(Cid::digest).toList());
    byte[] bytes = MessageCodec.encode(new Message.NeedOriginals(name.documentId(), digests));
    link.session("alice").frame(FrameCodec.cut(bytes, 0, 65_536).get(0), simulation.now);
    link.drain(0);
  }

  @Test
  void request_peerHasSomeOriginals_deliversThemInOrderWithSignatures() {
    List<Cid> cids = writePurgedAtBob(4, 10);
    atAlice.document(name).purge(cids.get(1));
    Cid unknown = Cid.ofDagCbor(new byte[1]);
    request(connect(), List.of(cids.get(3), cids.get(2), cids.get(1), unknown, cids.get(2)));
    assertThat(delivered)
        .allMatch(one -> one.signature().isPresent() && !one.block().orThrow().isStub())
        .extracting(one -> one.block().orThrow().cid())
        .containsExactly(cids.get(2), cids.get(3));
  }

  @Test
  void request_moreThanOneMessageAndOneWindow_deliversEverything() {
    List<Cid> cids = writePurgedAtBob(1_030, 1_500);

    request(connect(), cids);
    assertThat(delivered).extracting(one -> one.block().orThrow().cid()).isEqualTo(cids);
    assertThat(simulation.typesSent()).filteredOn(type -> type == 64).hasSize(2);
  }

  @Test
  void request_peerHasOnlyStubs_isNotAnswered() {
    List<Cid> cids = writePurgedAtBob(2, 10);
    cids.forEach(atAlice.document(name)::purge);
    request(connect(), cids);
    assertThat(simulation.typesSent()).contains(64).doesNotContain(21);
  }

  @Test
  void request_peerSendsNoBlocks_isNeitherSentNorAnswered() {
    alice.flow = Flow.IN;

    List<Cid> cids = writePurgedAtBob(2, 10);
    SyncSimulation.Link link = connect();
    request(link, cids);
    sendToAlice(link, cids);
    assertThat(simulation.typesSent()).doesNotContain(64, 21);
  }

  @Test
  void request_scopeIsNotShared_isNotAnswered() {
    List<Cid> cids = writePurgedAtBob(2, 10);
    bob.leave("tasks");
    sendToAlice(connect(), cids);
    assertThat(simulation.typesSent()).doesNotContain(21);
  }

  @Test
  void request_aboveOutboxLimit_isTruncated() {
    Cid cid = writePurgedAtBob(1, 10).get(0);
    request(connect(), Collections.nCopies(40 * 1_024, cid));
    assertThat(simulation.typesSent()).filteredOn(type -> type == 64).hasSize(16);
  }

  @Test
  void request_aboveQueueLimit_isDropped() {
    List<Cid> cids = Collections.nCopies(1_024, writePurgedAtBob(1, 10).get(0));
    SyncSimulation.Link link = connect();
    link.session("alice").blocked();
    IntStream.range(0, 40).forEach(i -> sendToAlice(link, cids));
    link.session("alice").writable(simulation.now);
    link.drain(0);
    assertThat(simulation.typesSent()).filteredOn(type -> type == 21).hasSize(31);
  }
}
