package dev.pleach.replica.internal.intake;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.Delivery;
import dev.pleach.dag.sync.DeliveryResult;
import dev.pleach.dag.sync.PackRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.CorruptibleStore;
import dev.pleach.replica.Histories;
import dev.pleach.replica.ReplicaOptions;
import dev.pleach.replica.StoreCheck;
import dev.pleach.testkit.asserting.FaultyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests that deliveries that arrive together share one disk sync but are otherwise independent. */
class GroupedIntakeTest {
  private final FaultyStore store = FaultyStore.counting(InMemStore.create());
  private final List<Delivery> deliveries = new ArrayList<>();

  private void arrives(DocumentName name, SignedBlock... blocks) {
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

  private List<DeliveryResult> take(Store of) {
    return new IntakeSide(of, ReplicaOptions.defaults()).intake.take(deliveries, IntakeSide.PEER);
  }

  private static SignedBlock first(DocumentName name) {
    return new Histories(name).next(1);
  }

  @Test
  void deliveriesOfDifferentDocuments_areOneCommit() {
    List<DocumentName> names =
        List.of(Histories.name("a"), Histories.name("b"), Histories.name("c"));
    names.forEach(name -> arrives(name, first(name)));
    assertThat(take(store)).extracting(DeliveryResult::added).containsExactly(1, 1, 1);
    assertThat(store.commits()).isEqualTo(1);
    assertThat(names).allMatch(name -> !store.heads().heads(name.documentId()).isEmpty());
    assertThat(StoreCheck.run(store, blocks -> {}).findings()).isEmpty();
  }

  @Test
  void deliveriesOfOneDocument_standOnEachOther() {
    DocumentName name = Histories.name("a");
    DocumentName other = Histories.name("b");
    Histories history = new Histories(name);
    arrives(name, history.next(1));
    arrives(other, first(other));
    arrives(name, history.next(1), history.next(2));
    assertThat(take(store)).extracting(DeliveryResult::added).containsExactly(1, 1, 2);
    assertThat(store.commits()).isEqualTo(2);
    assertThat(StoreCheck.run(store, blocks -> {}).findings()).isEmpty();
  }

  @Test
  void deliveryThatCannotBeJudged_leavesTheOthersAlone() {
    DocumentName name = Histories.name("a");
    Histories history = new Histories(name);
    SignedBlock old = history.next(1);
    arrives(name, old);
    CorruptibleStore damaged = new CorruptibleStore(store);
    take(damaged);
    damaged.corrupt(old.block().cid());
    deliveries.clear();
    arrives(Histories.name("b"), first(Histories.name("b")));
    arrives(name, history.next(1));
    arrives(Histories.name("c"), first(Histories.name("c")));
    List<DeliveryResult> results = take(damaged);
    assertThat(results).extracting(DeliveryResult::isRefused).containsExactly(false, true, false);
    assertThat(results).extracting(DeliveryResult::added).containsExactly(1, 0, 1);
  }

  @Test
  void storeThatFails_refusesAll_andNothingIsHere() {
    Store under = InMemStore.create();
    Store failing = FaultyStore.failingAt(1, FaultyStore.Moment.BEFORE_WRITING, under);
    List<DocumentName> names = List.of(Histories.name("a"), Histories.name("b"));
    names.forEach(name -> arrives(name, first(name)));
    assertThat(take(failing)).allMatch(DeliveryResult::isRefused).hasSize(2);
    assertThat(names).allMatch(name -> under.heads().heads(name.documentId()).isEmpty());
  }
}
