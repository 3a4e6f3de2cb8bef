package dev.pleach.dag.sync;

import static dev.pleach.dag.sync.SyncSimulation.MILLI;
import static dev.pleach.dag.sync.SyncSimulation.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.TestReplica.TestScope;
import dev.pleach.dag.sync.internal.pack.PackBody;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests sync between Alice, who has stubs, and Bob, who does not accept stubs. */
class WithheldStubsTest {
  private final SyncSimulation simulation = new SyncSimulation(1);
  private final TestReplica alice = simulation.replica("alice");
  private final TestReplica bob = simulation.replica("bob");
  private final TestScope atAlice = alice.join("tasks");
  private final TestScope atBob = bob.join("tasks");
  private final DocumentName name = atAlice.name("purged");

  WithheldStubsTest() {
    alice.acceptsStubs = true;
  }

  private List<SignedBlock> writeAtAlice(int count) {
    return IntStream.range(0, count).mapToObj(i -> alice.write(atAlice, name, 10)).toList();
  }

  private void purge(SignedBlock block) {
    atAlice.document(name).purge(block.block().cid());
  }

  private void copyToBob(List<SignedBlock> blocks) {
    blocks.forEach(block -> bob.store(atBob, name, block));
  }

  private Set<Cid> sentToBob() {
    return simulation.received.getOrDefault("bob", Map.of()).keySet();
  }

  private static List<Cid> cids(List<SignedBlock> blocks) {
    return blocks.stream().map(one -> one.block().cid()).toList();
  }

  private void assertNoFailure(SyncSimulation.Link link) {
    assertThat(simulation.faults).isEmpty();
    assertThat(link.outputs).noneMatch(SessionOutput.ExchangeFailed.class::isInstance);
    assertThat(atBob.document(name).pendingCount()).isZero();
  }

  @Test
  void hello_replicaAcceptsStubs_hasBit9() {
    SyncSimulation.Link link = simulation.connect("alice", "bob");
    simulation.run(SECOND);
    assertThat(((Message.Hello) simulation.log.get(0).message()).caps() >> 9 & 1).isOne();
    assertThat(link.session("bob").isPeerAcceptingStubs()).isTrue();
    assertThat(link.session("alice").isPeerAcceptingStubs()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 300})
  void sync_bothAcceptStubs_transfersStubs(int blocks) {
    bob.acceptsStubs = true;
    List<SignedBlock> written = writeAtAlice(blocks);
    purge(written.get(1));
    SyncSimulation.Link link = simulation.connect("alice", "bob");
    simulation.run(5 * SECOND);
    assertThat(atBob.document(name).cids()).containsExactlyInAnyOrderElementsOf(cids(written));
    assertThat(atBob.document(name).block(cids(written).get(1)).orElseThrow().block().isStub())
        .isTrue();
    assertNoFailure(link);
  }

  @Test
  void delivery_replicaAcceptsNoStubs_hasFailureInPlaceOfStub() {
    List<PackRecord> records = new ArrayList<>();
    bob.onDelivery = delivery -> records.addAll(delivery.records());
    List<SignedBlock> written = writeAtAlice(2);
    copyToBob(written.subList(0, 1));
    SyncSimulation.Link link = simulation.connect("alice", "bob");
    simulation.run(SECOND);
    records.clear();
    PackBody body = MessageSamples.plain(List.of(MessageSamples.stubOf(written.get(1))));
    Message push =
        new Message.Push(
            name.documentId(),
            Optional.empty(),
            0,
            body.body(),
            body.signatures(),
            Optional.empty());
    link.session("bob")
        .frame(FrameCodec.cut(MessageCodec.encode(push), 0, 65_536).get(0), simulation.now);
    link.drain(1);
    simulation.run(SECOND);
    assertThat(records).singleElement().matches(record -> record.block().refusal().isPresent());
  }

  @ParameterizedTest
  @CsvSource({"alice, bob", "bob, alice"})
  void sync_peerHasOriginals_continuesInBothDirections(String dialler, String listener) {
    List<SignedBlock> common = writeAtAlice(3);
    copyToBob(common);
    common.forEach(this::purge);
    writeAtAlice(2);
    bob.write(atBob, name, 10);
    SyncSimulation.Link link = simulation.connect(dialler, listener);
    simulation.run(2 * SECOND);
    simulation.write("alice", atAlice, name, 5);
    simulation.write("bob", atBob, name, 5);
    simulation.run(simulation.latency);
    assertThat(atBob.document(name).cids()).hasSize(8).isEqualTo(atAlice.document(name).cids());
    assertThat(link.session("alice").withheldDocuments()).isEmpty();
    assertNoFailure(link);
  }

  /** The cases are pushes of new documents, pushes of newer blocks, and exchanges. */
  @ParameterizedTest
  @CsvSource({
    "5, 0, 2, 0",
    "300, 0, 0, 0",
    "300, 0, 280, 0",
    "5, 1, 2, 0",
    "100, 1, 20, 0",
    "5, 0, 2, 2",
    "5, 1, 2, 2"
  })
  @Tag("long")
  @Tag("extended")
  void sync_peerLacksStub_withholdsStubAndDescendants(int blocks, int common, int stub, int ofBob) {
    List<SignedBlock> written = new ArrayList<>(writeAtAlice(blocks));
    copyToBob(written.subList(0, common));
    purge(written.get(stub));
    IntStream.range(0, ofBob).forEach(i -> bob.write(atBob, name, 10));
    DocumentName other = atAlice.name("other");
    alice.write(atAlice, other, 10);
    SyncSimulation.Link link = simulation.connect("alice", "bob");
    simulation.run(10 * SECOND);
    assertThat(link.session("alice").withheldDocuments()).containsExactly(name.documentId());

    written.add(simulation.write("alice", atAlice, name, 5));
    simulation.write("alice", atAlice, other, 5);
    simulation.run(simulation.latency);
    assertThat(atBob.document(other).blockCount()).isEqualTo(2);
    simulation.run(1_200 * SECOND);
    int before = simulation.log.size();
    simulation.run(3_600 * SECOND);

    assertThat(sentToBob())
        .doesNotContainAnyElementsOf(cids(written.subList(stub, written.size())));
    assertThat(atAlice.document(name).cids()).containsAll(atBob.document(name).cids());
    assertThat(simulation.duplicates()).isZero();
    assertThat(simulation.typesSent().subList(before, simulation.log.size()))
        .filteredOn(type -> type == 16)
        .as("DOC_OPEN messages in an hour, about one per minute")
        .hasSizeLessThanOrEqualTo(65);
    assertNoFailure(link);
  }

  @Test
  void sync_onlySignatureIsAfterStub_sendsNoUnauthenticatedBlock() {
    TestReplica author = new TestReplica(TestReplica.keyOf("author"));
    TestScope atAuthor = author.join("tasks");
    for (int i = 0; i < 100; i++) {
      SignedBlock block = author.write(atAuthor, name, 10);
      boolean isSigned = i == 0 || i == 99;
      alice.store(
          atAlice, name, isSigned ? block : new SignedBlock(block.block(), Optional.empty()));
      if (i == 0) {
        copyToBob(List.of(block));
      } else if (i == 50) {
        purge(block);
      }
    }
    SyncSimulation.Link link = simulation.connect("alice", "bob");
    simulation.run(10 * SECOND);
    assertThat(sentToBob()).isEmpty();
    assertNoFailure(link);
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void sync_senderAcceptsNoBlocks_endsExchangeWithoutFailure() {
    alice.flow = Optional.of(Flow.OUT);
    purge(writeAtAlice(5).get(2));
    bob.write(atBob, name, 10);
    SyncSimulation.Link link = simulation.connect("alice", "bob");
    simulation.run(3_600 * SECOND);
    assertThat(link.session("alice").withheldDocuments()).containsExactly(name.documentId());
    assertNoFailure(link);
  }

  @Test
  void livePush_beforeFirstComparison_sendsNoDescendantOfStub() {
    purge(writeAtAlice(1).get(0));
    SyncSimulation.Link link = simulation.connect("alice", "bob");
    simulation.run(simulation.latency + MILLI);
    simulation.write("alice", atAlice, name, 5);
    simulation.run(10 * SECOND);
    assertThat(sentToBob()).isEmpty();
    assertNoFailure(link);
  }

  @Test
  void livePush_stubsArriveFromThirdPeer_areNotRelayed() {
    List<SignedBlock> first = writeAtAlice(1);
    SyncSimulation.Link link = simulation.connect("alice", "bob");
    simulation.run(5 * SECOND);
    TestReplica carol = simulation.replica("carol");
    carol.acceptsStubs = true;
    TestScope atCarol = carol.join("tasks");
    carol.store(atCarol, name, first.get(0));
    atCarol.document(name).purge(carol.write(atCarol, name, 10).block().cid());
    alice.onDelivery =
        delivery -> simulation.schedule(MILLI, () -> simulation.write("alice", atAlice, name, 5));
    simulation.connect("carol", "alice");
    simulation.run(10 * SECOND);
    assertThat(atAlice.document(name).blockCount()).isEqualTo(3);
    assertThat(sentToBob()).containsExactlyElementsOf(cids(first));
    assertNoFailure(link);
  }

  @Test
  void sync_peerReceivesOriginalsElsewhere_resumes() {
    List<SignedBlock> written = writeAtAlice(5);
    purge(written.get(1));
    SyncSimulation.Link link = simulation.connect("alice", "bob");
    simulation.run(10 * SECOND);
    copyToBob(written.subList(0, 2));
    simulation.run(70 * SECOND);
    assertThat(atBob.document(name).blockCount()).isEqualTo(5);
    assertThat(link.session("alice").withheldDocuments()).isEmpty();
    assertNoFailure(link);
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void withheldDocuments_moreThan1024_areLimited() {
    for (int i = 0; i < 1_030; i++) {
      DocumentName one = atAlice.name("d" + i);
      Block block =
          Block.append(
              MessageSamples.CHAIN.get(0).block().author(),
              one.documentId(),
              Optional.empty(),
              List.of(),
              1,
              new byte[1]);
      alice.store(atAlice, one, new SignedBlock(block.toStub(), Optional.empty()));
    }
    SyncSimulation.Link link = simulation.connect("alice", "bob");
    simulation.run(SECOND);
    assertThat(link.session("alice").withheldDocuments()).hasSize(1_024);
    assertThat(sentToBob()).isEmpty();
  }
}
