package dev.pleach.replica.internal.kernel.ingest;

import static dev.pleach.replica.internal.kernel.ingest.ReceiverFixture.DOC;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.internal.Delivery;
import dev.pleach.dag.sync.internal.DeliveryResult;
import dev.pleach.dag.sync.internal.PackRecord;
import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.ForwardingStore;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.port.StoredBlock;
import dev.pleach.replica.Histories;
import dev.pleach.replica.ReplicaOptions;
import dev.pleach.testkit.asserting.AssertingStore;
import dev.pleach.testkit.asserting.FaultyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that long received histories are stored directly as packs. */
@Tag("long")
class ReceivedPacksTest {
  private static final List<SignedBlock> SIGNED = createBlocks();

  /** The same blocks with few signatures, at different positions for each of the three authors. */
  private static final List<SignedBlock> SPARSE =
      IntStream.range(0, 300)
          .mapToObj(
              i ->
                  i % 20 == 0 || i >= 297
                      ? SIGNED.get(i)
                      : new SignedBlock(SIGNED.get(i).block(), Optional.empty()))
          .toList();

  private final Store store = InMemStore.create();

  private static List<SignedBlock> createBlocks() {
    Histories history = new Histories(Histories.NAME);
    List<SignedBlock> blocks = new ArrayList<>(List.of(history.next(1)));
    for (int i = 1; i < 300; i++) {
      blocks.add(history.next(1 + i % 3, blocks.get(i - 1)));
    }
    return blocks;
  }

  private static ReceiverFixture open(Store target) {
    return new ReceiverFixture(target, ReplicaOptions.defaults());
  }

  private void assertAllPacked() {
    List<StoredBlock> records = new ArrayList<>();
    store.blocks().forEach(records::add);
    assertThat(records).isEmpty();
    assertThat(open(store).findings()).isEmpty();
    assertThat(new ReceiverFixture().deliver(open(store).blocksToSend()).added()).isEqualTo(300);
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 20, 100})
  void receive_afterEarlierBlocks_packsAllBlocks(int earlier) {
    ReceiverFixture side = open(AssertingStore.around(store));
    side.deliver(SIGNED.subList(0, earlier));
    assertThat(side.deliver(SIGNED).added()).isEqualTo(300 - earlier);
    assertAllPacked();
  }

  @Test
  void receive_fewSignatures_authenticatesEveryStoredState() {
    ReceiverFixture side = open(store);
    for (int from = 0; from < 300; from += 100) {
      side.deliver(SPARSE.subList(from, from + 100));
      assertThat(side.findings()).isEmpty();
    }
    assertThat(side.local.signatureBlocks().mayExist()).isTrue();
    assertAllPacked();
  }

  private static List<DeliveryResult> receiveTogether(Store target, List<SignedBlock> blocks) {
    List<PackRecord> records =
        blocks.stream().map(one -> new PackRecord(one.block().bytes(), one.signature())).toList();
    List<Delivery> deliveries = new ArrayList<>();
    for (int from = 0; from < 300; from += 100) {
      deliveries.add(
          new Delivery(
              from,
              Histories.NAME.scope(),
              DOC,
              Optional.of(Histories.NAME),
              Delivery.Origin.NEW_DOCUMENT,
              records.subList(from, from + 100)));
    }
    return open(target).receiver.receive(deliveries, ReceiverFixture.PEER);
  }

  @Test
  void receive_consecutiveDeliveries_usesOneCommit() {
    FaultyStore counting = FaultyStore.counting(store);
    assertThat(receiveTogether(counting, SPARSE))
        .extracting(DeliveryResult::added)
        .containsExactly(100, 100, 100);
    assertThat(counting.commits()).isOne();
    assertAllPacked();
  }

  @Test
  void receive_wrongLastSignature_storesOnlyAuthenticBlocks() {
    List<SignedBlock> blocks = new ArrayList<>(SPARSE);
    blocks.set(299, new SignedBlock(SIGNED.get(299).block(), SIGNED.get(0).signature()));
    assertThat(receiveTogether(store, blocks)).anyMatch(result -> !result.rejections().isEmpty());
    assertThat(open(store).acceptedCids()).hasSize(263);
    assertThat(open(store).findings()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void receive_afterInDoubtCommit_storesEachBlockOnce(boolean isStoredLate) {
    open(store).deliver(SIGNED.subList(0, 100));
    List<Batch> failed = new ArrayList<>();
    ReceiverFixture side =
        open(
            new ForwardingStore() {
              @Override
              public Store inner() {
                return store;
              }

              @Override
              public CommitResult commit(Batch batch) {
                if (failed.isEmpty()) {
                  failed.add(batch);
                  throw new StoreException("the connection is lost");
                }
                return store.commit(batch);
              }
            });
    assertThat(side.deliver(SIGNED.subList(100, 200)).isRefused()).isTrue();
    assertThat(side.local.blocks().contains(DOC, SIGNED.get(150).block().cid())).isFalse();
    if (isStoredLate) {
      store.commit(failed.get(0));
    }
    assertThat(side.deliver(SIGNED).added()).isEqualTo(isStoredLate ? 100 : 200);
    assertAllPacked();
  }
}
