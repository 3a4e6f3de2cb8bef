package dev.pleach.replica.internal.kernel.ingest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.Signature;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.internal.Delivery;
import dev.pleach.dag.sync.internal.DeliveryResult;
import dev.pleach.dag.sync.internal.PackRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.CorruptibleStore;
import dev.pleach.replica.Histories;
import dev.pleach.replica.ReplicaOptions;
import dev.pleach.replica.internal.StoreCheck;
import dev.pleach.replica.internal.StoredMarks;
import dev.pleach.replica.internal.Thresholds;
import dev.pleach.testkit.asserting.FaultyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Tests that deliveries that arrive together share one disk sync but are otherwise independent. */
class BatchedDeliveriesTest {
  private static final int BATCH_MIN = Thresholds.DEFAULT.signatureBatchMin();
  static final List<Integer> FORGED_POSITIONS = List.of(-1, 0, 20, 2 * BATCH_MIN - 1);

  private final FaultyStore store = FaultyStore.counting(InMemStore.create());
  private final List<Delivery> deliveries = new ArrayList<>();

  private void addDelivery(DocumentName name, SignedBlock... blocks) {
    List<PackRecord> records =
        List.of(blocks).stream()
            .map(one -> new PackRecord(one.block().bytes(), one.signature()))
            .toList();
    deliveries.add(
        new Delivery(
            deliveries.size(),
            name.scope(),
            name.documentId(),
            Optional.of(name),
            Delivery.Origin.NEW_DOCUMENT,
            records));
  }

  private List<DeliveryResult> receiveAll(Store target) {
    return new ReceiverFixture(target, ReplicaOptions.defaults())
        .receiver.receive(deliveries, ReceiverFixture.PEER);
  }

  private static SignedBlock first(DocumentName name) {
    return new Histories(name).next(1);
  }

  @Test
  void receive_differentDocuments_usesOneCommit() {
    List<DocumentName> names =
        List.of(Histories.name("a"), Histories.name("b"), Histories.name("c"));
    names.forEach(name -> addDelivery(name, first(name)));
    assertThat(receiveAll(store)).extracting(DeliveryResult::added).containsExactly(1, 1, 1);
    assertThat(store.commits()).isEqualTo(1);
    assertThat(names)
        .allMatch(
            name -> !StoredMarks.logicalView(store).heads().heads(name.documentId()).isEmpty());
    assertThat(StoreCheck.run(store, blocks -> {}).findings()).isEmpty();
  }

  /** The signatures are verified together, and the index -1 forges none of them. */
  @ParameterizedTest
  @FieldSource("FORGED_POSITIONS")
  void receive_manyDocumentsOfOneAuthor_rejectsOnlyTheForgedSignature(int forged) {
    Optional<Signature> foreign = first(Histories.name("other")).signature();
    for (int i = 0; i < 2 * BATCH_MIN; i++) {
      DocumentName name = Histories.name("document " + i);
      SignedBlock signed = first(name);
      addDelivery(name, i == forged ? new SignedBlock(signed.block(), foreign) : signed);
    }

    assertThat(receiveAll(store))
        .hasSameSizeAs(deliveries)
        .allMatch(result -> result.added() == (result.number() == forged ? 0 : 1));
    assertThat(StoreCheck.run(store, blocks -> {}).findings()).isEmpty();
  }

  @Test
  void receive_forgedSignatureOfABlockThatTheBatchVerifies_isNotStored() {
    DocumentName name = Histories.name("a");
    SignedBlock signed = first(name);
    addDelivery(name, new SignedBlock(signed.block(), first(Histories.name("b")).signature()));
    addDelivery(name, signed);
    for (int i = 0; i < BATCH_MIN; i++) {
      DocumentName other = Histories.name("document " + i);
      addDelivery(other, first(other));
    }

    assertThat(receiveAll(store)).extracting(DeliveryResult::added).startsWith(0, 1);
    assertThat(StoreCheck.run(store, blocks -> {}).findings()).isEmpty();
  }

  @Test
  void receive_sameDocumentTwice_commitsInOrder() {
    DocumentName name = Histories.name("a");
    DocumentName other = Histories.name("b");
    Histories history = new Histories(name);
    addDelivery(name, history.next(1));
    addDelivery(other, first(other));
    addDelivery(name, history.next(1), history.next(2));
    assertThat(receiveAll(store)).extracting(DeliveryResult::added).containsExactly(1, 1, 2);
    assertThat(store.commits()).isEqualTo(2);
    assertThat(StoreCheck.run(store, blocks -> {}).findings()).isEmpty();
  }

  @Test
  void receive_oneDocumentCorrupt_storesOtherDeliveries() {
    DocumentName name = Histories.name("a");
    Histories history = new Histories(name);
    SignedBlock old = history.next(1);
    addDelivery(name, old);
    CorruptibleStore corrupt = new CorruptibleStore(store);
    receiveAll(corrupt);
    corrupt.corrupt(old.block().cid());
    deliveries.clear();
    addDelivery(Histories.name("b"), first(Histories.name("b")));
    addDelivery(name, history.next(1));
    addDelivery(Histories.name("c"), first(Histories.name("c")));
    List<DeliveryResult> results = receiveAll(corrupt);
    assertThat(results).extracting(DeliveryResult::isRefused).containsExactly(false, true, false);
    assertThat(results).extracting(DeliveryResult::added).containsExactly(1, 0, 1);
  }

  @Test
  void receive_storeFails_refusesAllAndStoresNothing() {
    Store delegate = InMemStore.create();
    Store failing = FaultyStore.failingAt(1, FaultyStore.Moment.BEFORE_WRITING, delegate);
    List<DocumentName> names = List.of(Histories.name("a"), Histories.name("b"));
    names.forEach(name -> addDelivery(name, first(name)));
    assertThat(receiveAll(failing)).allMatch(DeliveryResult::isRefused).hasSize(2);
    assertThat(names)
        .allMatch(
            name -> StoredMarks.logicalView(delegate).heads().heads(name.documentId()).isEmpty());
  }
}
