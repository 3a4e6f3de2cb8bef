package dev.pleach.replica.internal.kernel.ingest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.Signature;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.BlockFields;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.Rejection;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.internal.Delivery;
import dev.pleach.dag.sync.internal.DeliveryResult;
import dev.pleach.dag.sync.internal.PackRecord;
import dev.pleach.port.PeerId;
import dev.pleach.port.Store;
import dev.pleach.replica.Conviction;
import dev.pleach.replica.Histories;
import dev.pleach.replica.ReplicaOptions;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.StoreCheck;
import dev.pleach.replica.internal.StoredMarks;
import dev.pleach.replica.internal.kernel.commit.ForkTracker;
import dev.pleach.replica.internal.kernel.commit.StandaloneCommitter;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests which delivered blocks {@link BlockValidator} accepts, buffers and rejects. */
class BlockValidatorTest {
  private static final PeerId HONEST = new PeerId(Histories.key(900).publicKey());
  private static final PeerId HOSTILE = new PeerId(Histories.key(901).publicKey());

  private final Store store = InMemStore.create();
  private final Scopes scopes = new Scopes();
  private final ReplicaOptions options = ReplicaOptions.defaults();
  private final OrphanBuffer orphans = new OrphanBuffer(options);
  private final StandaloneCommitter parts =
      StandaloneCommitter.of(
          store, InMemKeyStore.of(Histories.key(900), Histories.key(0)), scopes, options);
  private final LocalStore local = parts.local();
  private final UnsignedBlockBuffer unsignedBlocks =
      new UnsignedBlockBuffer(options, local.blocks()::contains);
  private final BlockReceiver receiver =
      new BlockReceiver(
          local,
          scopes,
          parts.replica().events(),
          parts.committer(),
          orphans,
          unsignedBlocks,
          new RejectionCache(options.rejectedMax()));
  private final Histories history = new Histories(Histories.NAME);

  BlockValidatorTest() {
    scopes.add(ScopeMembership.open(Histories.SECRET));
  }

  private DeliveryResult deliver(PeerId from, List<SignedBlock> blocks) {
    return deliver(from, Delivery.Origin.EXCHANGE, blocks);
  }

  private DeliveryResult deliver(PeerId from, Delivery.Origin origin, List<SignedBlock> blocks) {
    List<PackRecord> records =
        blocks.stream().map(b -> new PackRecord(b.block().bytes(), b.signature())).toList();
    return deliverRecords(from, origin, records);
  }

  private DeliveryResult deliverRecords(
      PeerId from, Delivery.Origin origin, List<PackRecord> records) {
    return receiver
        .receive(
            List.of(
                new Delivery(
                    1,
                    Histories.NAME.scope(),
                    Histories.NAME.documentId(),
                    Optional.of(Histories.NAME),
                    origin,
                    records)),
            from)
        .get(0);
  }

  private Frontier heads() {
    return StoredMarks.logicalView(store).heads().heads(Histories.NAME.documentId());
  }

  private static SignedBlock unsigned(SignedBlock block) {
    return new SignedBlock(block.block(), Optional.empty());
  }

  @Test
  void receive_chain_updatesHeadsTipsAndCount() {
    SignedBlock first = history.next(1);
    SignedBlock second = history.next(1);
    SignedBlock other = history.next(2, first);

    DeliveryResult result = deliver(HONEST, List.of(first, second, other));

    assertThat(result.added()).isEqualTo(3);
    assertThat(result.rejections()).isEmpty();
    assertThat(heads()).isEqualTo(Frontier.of(List.of(second.block().cid(), other.block().cid())));
    assertThat(local.rows().tips(Histories.NAME.documentId()))
        .containsExactlyInAnyOrder(second.block().tip(), other.block().tip());
    assertThat(local.rows().entry(Histories.NAME.documentId()).orElseThrow().blockCount())
        .isEqualTo(3);
  }

  @Test
  void receive_sameBlocksTwice_changesNothing() {
    List<SignedBlock> blocks = List.of(history.next(1), history.next(1));
    deliver(HONEST, blocks);
    Frontier before = heads();

    DeliveryResult again = deliver(HONEST, blocks);

    assertThat(again.added()).isZero();
    assertThat(again.rejections()).isEmpty();
    assertThat(heads()).isEqualTo(before);
  }

  @Test
  void receive_childrenFirst_buffersAndThenStoresAll() {
    List<SignedBlock> blocks = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      blocks.add(history.next(1 + i % 3, blocks.isEmpty() ? new SignedBlock[0] : last(blocks)));
    }
    Collections.reverse(blocks);
    int added = 0;
    for (SignedBlock block : blocks) {
      added += deliver(HONEST, List.of(block)).added();
    }
    assertThat(added).isEqualTo(50);
    assertThat(orphans.blocks()).isZero();
    assertThat(orphans.bytes()).isZero();
    assertThat(heads().heads()).containsExactly(blocks.get(0).block().cid());
  }

  private static SignedBlock[] last(List<SignedBlock> blocks) {
    return new SignedBlock[] {blocks.get(blocks.size() - 1)};
  }

  @Test
  void receive_orphan_reportsMissingParent() {
    SignedBlock parent = history.next(1);
    SignedBlock child = history.next(2, parent);

    DeliveryResult result = deliver(HONEST, List.of(child));

    assertThat(result.added()).isZero();
    assertThat(result.missing()).containsExactly(parent.block().cid());
  }

  @Test
  void receive_unsignedBeforeSigned_isAuthenticatedByBackLink() {
    SignedBlock first = history.next(1);
    SignedBlock second = history.next(1);

    DeliveryResult result = deliver(HONEST, List.of(unsigned(first), second));

    assertThat(result.added()).isEqualTo(2);
    assertThat(StoreCheck.run(store, blocks -> {}).findings()).isEmpty();
  }

  @Test
  void receive_unsignedInExchange_waitsForSignatureInLaterPack() {
    SignedBlock first = history.next(1);
    SignedBlock second = history.next(1);

    DeliveryResult early = deliver(HONEST, List.of(unsigned(first)));
    DeliveryResult late = deliver(HONEST, List.of(second));

    assertThat(early.added()).isZero();
    assertThat(early.rejections()).isEmpty();
    assertThat(late.added()).isEqualTo(2);
  }

  @Test
  void receive_unsignedParentOfAnotherAuthor_isNotAuthenticated() {
    SignedBlock victims = history.next(1);
    SignedBlock signed = history.next(2, victims);

    DeliveryResult result =
        deliver(HOSTILE, Delivery.Origin.PUSH, List.of(unsigned(victims), signed));

    assertThat(result.added()).isZero();
    assertThat(result.rejections()).hasOnlyElementsOfType(Rejection.Unsigned.class);
    assertThat(heads().isEmpty()).isTrue();
  }

  /**
   * A malicious author points {@code back} at a block forged in another author's name, to get that
   * block authenticated.
   */
  @Test
  void receive_forgedBackOfAnotherAuthor_isRejected() {
    Block forged =
        Block.append(
            Histories.author(1),
            Histories.NAME.documentId(),
            Optional.empty(),
            List.of(),
            0,
            new byte[] {0, 0});
    BlockFields f = forged.fields();
    Block malicious =
        Block.of(
            new BlockFields(
                Histories.author(2),
                Optional.of(forged.cid()),
                List.of(),
                f.document(),
                2,
                1,
                0,
                f.payload(),
                List.of(),
                2,
                0));

    deliver(
        HOSTILE,
        List.of(
            new SignedBlock(forged, Optional.empty()),
            SignedBlock.sign(malicious, Histories.key(2))));

    assertThat(StoredMarks.logicalView(store).blocks().contains(forged.cid())).isFalse();
    assertThat(StoredMarks.logicalView(store).blocks().contains(malicious.cid())).isFalse();
  }

  @Test
  void defra3525_modifiedSignature_isRejected() {
    SignedBlock block = history.next(1);
    byte[] bytes = block.signature().orElseThrow().bytes();
    for (int bit = 0; bit < bytes.length * 8; bit += 7) {
      byte[] flipped = bytes.clone();
      flipped[bit / 8] ^= (byte) (1 << (bit % 8));
      SignedBlock bad = new SignedBlock(block.block(), Optional.of(Signature.of(flipped)));
      assertThat(deliver(HOSTILE, List.of(bad)).rejections()).hasSize(1);
    }
    assertThat(heads().isEmpty()).isTrue();
    assertThat(deliver(HONEST, List.of(block)).added()).isEqualTo(1);
  }

  @Test
  void receive_wrongHeight_isRejectedPermanentlyWithDescendants() {
    SignedBlock first = history.next(1);
    deliver(HONEST, List.of(first));
    BlockFields f = first.block().fields();
    Block malicious =
        Block.of(
            new BlockFields(
                Histories.author(2),
                Optional.empty(),
                List.of(),
                f.document(),
                7,
                1,
                0,
                f.payload(),
                List.of(first.block().cid()),
                1,
                0));
    SignedBlock signed = SignedBlock.sign(malicious, Histories.key(2));
    SignedBlock child =
        SignedBlock.sign(
            Block.append(
                Histories.author(3),
                f.document(),
                Optional.empty(),
                List.of(malicious),
                0,
                new byte[] {0, 0}),
            Histories.key(3));

    deliver(HOSTILE, List.of(child));
    DeliveryResult result = deliver(HOSTILE, List.of(signed));

    assertThat(result.rejections())
        .hasAtLeastOneElementOfType(Rejection.BrokenStructure.class)
        .hasAtLeastOneElementOfType(Rejection.RejectedAncestor.class);
    assertThat(orphans.blocks()).isZero();
    assertThat(deliver(HONEST, List.of(child)).rejections())
        .hasOnlyElementsOfType(Rejection.RejectedAncestor.class);
  }

  @Test
  void receive_malformedRecord_isRejectedAndOthersAreStored() {
    SignedBlock good = history.next(1);
    DeliveryResult result =
        deliverRecords(
            HOSTILE,
            Delivery.Origin.EXCHANGE,
            List.of(
                new PackRecord(new byte[] {1, 2, 3}, Optional.empty()),
                new PackRecord(good.block().bytes(), good.signature())));
    assertThat(result.added()).isEqualTo(1);
    assertThat(result.rejections()).hasOnlyElementsOfType(Rejection.Malformed.class);
  }

  @Test
  void receive_blockOfAnotherDocument_isRejected() {
    SignedBlock foreign = new Histories(Histories.name("other")).next(1);
    assertThat(deliver(HOSTILE, List.of(foreign)).rejections())
        .hasOnlyElementsOfType(Rejection.WrongDocument.class);
  }

  /**
   * D1: a flood of signed blocks whose parents never arrive stays bounded, and evicts only the
   * sender's own blocks.
   */
  @Test
  @Tag("long")
  void d1_orphanFlood_evictsOnlyTheFloodersBlocks() {
    SignedBlock parent = history.next(1);
    SignedBlock honest = history.next(2, parent);
    deliver(HONEST, List.of(honest));
    for (int i = 0; i < options.pendingPeerBlocksMax() + 200; i++) {
      Histories flood = new Histories(Histories.NAME);
      flood.next(3 + i);
      deliver(HOSTILE, List.of(flood.next(3 + i)));
    }
    assertThat(orphans.blocks()).isEqualTo(options.pendingPeerBlocksMax() + 1);
    assertThat(deliver(HONEST, List.of(parent)).added()).isEqualTo(2);
  }

  /**
   * D4: two blocks with the same sequence number are two branches. Both take effect, and their
   * author is recorded.
   */
  @Test
  void d4_equivocation_isRecordedAndAllBlocksTakeEffect() {
    SignedBlock one = history.next(1);
    SignedBlock merge = history.next(2, one);
    SignedBlock other = new Histories(Histories.NAME).next(1, merge);
    assertThat(deliver(HONEST, List.of(one, merge)).added()).isEqualTo(2);
    assertThat(parts.forks().all()).isEmpty();
    assertThat(deliver(HONEST, List.of(other)).added()).isEqualTo(1);
    assertThat(heads()).isEqualTo(Frontier.of(List.of(other.block().cid())));
    assertThat(local.rows().blocksAt(Histories.NAME.documentId(), Histories.author(1), 1))
        .containsExactlyInAnyOrder(one.block().cid(), other.block().cid());
    assertThat(StoreCheck.run(store, blocks -> {}).findings()).isEmpty();
    Conviction equivocation = new Conviction(Histories.NAME.documentId(), Histories.author(1));
    assertThat(parts.forks().all()).containsExactly(equivocation);
    assertThat(new ForkTracker(local.rows()).all())
        .as("after a restart")
        .containsExactly(equivocation);
  }
}
