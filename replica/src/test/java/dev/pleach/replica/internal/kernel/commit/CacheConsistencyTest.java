package dev.pleach.replica.internal.kernel.commit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.Path;
import dev.pleach.dag.DocumentName;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerId;
import dev.pleach.port.Store;
import dev.pleach.replica.DocumentEdit;
import dev.pleach.replica.EditResult;
import dev.pleach.replica.Histories;
import dev.pleach.replica.LowMemoryOptions;
import dev.pleach.replica.ManualScheduler;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ReplicaOptions;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.testkit.asserting.FaultyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that cached documents stay consistent with the store, although an edit is merged in memory
 * before it is durable.
 */
class CacheConsistencyTest {
  private static final Path COUNT = Path.of("count");

  private final ManualScheduler scheduler = new ManualScheduler();
  private final Store disk = InMemStore.create();
  private final List<String> notifications = new ArrayList<>();

  private Replica open(Store store) {
    return open(store, ReplicaOptions.defaults());
  }

  private Replica open(Store store, ReplicaOptions options) {
    Random random = new Random(1);
    KeyStore keys = InMemKeyStore.of(Histories.key(900), Histories.key(0));
    PeerId self = new PeerId(keys.peerKey().publicKey());
    Replica replica =
        Replica.open(
            scheduler.ports(store, keys, random, InMemNetwork.on(scheduler::run).transport(self)),
            options);
    scheduler.await(replica.join(ScopeMembership.open(Histories.SECRET)));
    return replica;
  }

  private void watch(Replica replica) {
    scheduler.await(
        replica.subscribe(
            Histories.NAME.scope(),
            (id, state) -> {},
            change -> notifications.add(count(change.before()) + " to " + count(change.after()))));
  }

  private static CompletionStage<EditResult> increment(Replica replica) {
    return replica.edit(Histories.NAME, (editor, now) -> editor.addToCounter(COUNT, 1));
  }

  private static long count(DocumentSnapshot state) {
    return state.counter(COUNT).map(Number::longValue).orElse(0L);
  }

  private long read(Replica replica) {
    return count(scheduler.await(replica.read(Histories.NAME.documentId())).orElseThrow());
  }

  @ParameterizedTest
  @EnumSource(FaultyStore.Moment.class)
  void edit_commitFails_cacheEqualsStore(FaultyStore.Moment moment) {
    scheduler.await(increment(open(disk)));
    FaultyStore failing = FaultyStore.failingAt(1, moment, disk);
    Replica replica = open(failing); // Joining again writes nothing.
    watch(replica);
    assertThat(read(replica)).isEqualTo(1);

    CompletionStage<EditResult> edit = increment(replica);
    scheduler.runUntilIdle();
    assertThat(edit.toCompletableFuture()).isCompletedExceptionally();
    assertThat(failing.hasFailed()).isTrue();
    assertThat(read(replica)).isEqualTo(read(open(disk)));
    assertThat(notifications).isEmpty();
  }

  @Test
  void edit_laterEditInBatchFails_notifiesEarlierEditsOnce() {
    Replica replica = open(disk);
    scheduler.await(increment(replica));
    watch(replica);

    CompletionStage<EditResult> first = increment(replica);
    CompletionStage<EditResult> second = increment(replica);
    CompletionStage<EditResult> broken =
        replica.edit(
            Histories.NAME,
            (editor, now) -> {
              throw new IllegalArgumentException("no");
            });
    scheduler.runUntilIdle();
    assertThat(first.toCompletableFuture()).isCompleted();
    assertThat(second.toCompletableFuture()).isCompleted();
    assertThat(broken.toCompletableFuture()).isCompletedExceptionally();
    assertThat(notifications).containsExactly("1 to 3");
    assertThat(read(replica)).isEqualTo(3);
  }

  /** A document that is evicted during a request is reloaded with the request's earlier edits. */
  @Test
  void edit_moreDocumentsThanCacheCapacity_isAtomicAndNotifiesListeners() {
    Replica replica = open(disk, LowMemoryOptions.options());
    scheduler.await(increment(replica));
    watch(replica);
    List<DocumentEdit> edits = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      DocumentName name = i % 2 == 0 ? Histories.NAME : Histories.name("other" + i);
      edits.add(new DocumentEdit(name, (editor, now) -> editor.addToCounter(COUNT, 1)));
    }
    List<EditResult> results = scheduler.await(replica.edit(edits));
    assertThat(results)
        .extracting(result -> count(result.after()))
        .containsExactly(2L, 1L, 3L, 1L, 4L, 1L);
    assertThat(notifications).containsExactlyInAnyOrder("1 to 4", "0 to 1", "0 to 1", "0 to 1");
    assertThat(read(replica)).isEqualTo(4);
    assertThat(read(open(disk))).isEqualTo(4);
  }
}
