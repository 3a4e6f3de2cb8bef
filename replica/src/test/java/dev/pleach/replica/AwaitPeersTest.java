package dev.pleach.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.crdt.Path;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.ForwardingStore;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.replica.internal.StoredMarks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@link Replica#awaitPeers}, which waits until peers have stored a write. */
@Tag("long")
class AwaitPeersTest {
  private static final Duration LONG_TIMEOUT = Duration.ofHours(1);
  private static final Duration SYNC_TIME = Duration.ofSeconds(30);

  private final ManualScheduler scheduler = new ManualScheduler();
  private final InMemNetwork network = InMemNetwork.on(scheduler::run);
  private final InstrumentedDevice alice = new InstrumentedDevice(scheduler, network, 1);
  private final InstrumentedDevice bob = new InstrumentedDevice(scheduler, network, 2);

  private CompletableFuture<Boolean> await(List<Cid> commits, int peers, Duration timeout) {
    CompletableFuture<Boolean> result =
        alice.replica.awaitPeers(commits, peers, timeout).toCompletableFuture();
    scheduler.runUntilIdle();
    return result;
  }

  private boolean isAlreadyAcknowledged(String document) {
    CompletionStage<Boolean> result =
        alice.replica.awaitPeers(InstrumentedDevice.id(document), 1, Duration.ZERO);
    scheduler.advance(Duration.ZERO);
    return scheduler.await(result);
  }

  private void connectAndSync(InstrumentedDevice other) {
    scheduler.await(alice.replica.connect(other.address()));
    scheduler.advance(SYNC_TIME);
  }

  @Test
  void awaitPeers_peersConnectOneAfterAnother_countsEachPeerOnce() {
    CompletableFuture<Boolean> twoPeers = await(alice.write("a"), 2, LONG_TIMEOUT);
    for (int i = 0; i < 2; i++) {
      connectAndSync(bob);
      scheduler.await(alice.replica.disconnect(bob.replica.peerId()));
    }
    assertThat(twoPeers).isNotDone();

    connectAndSync(new InstrumentedDevice(scheduler, network, 3));

    assertThat(twoPeers).isCompletedWithValue(true);
  }

  @Test
  void awaitPeers_peerCannotStore_completesOnlyAfterPeerHasStored() {
    boolean[] isFull = {false};
    Store delegate = bob.store;
    bob.store =
        new ForwardingStore() {
          @Override
          public Store inner() {
            return delegate;
          }

          @Override
          public CommitResult commit(Batch batch) {
            if (isFull[0]) {
              throw new StoreException("injected failure: the disk is full");
            }
            return delegate.commit(batch);
          }
        };
    bob.restart();
    alice.write("a");
    scheduler.await(alice.replica.addReplicator(bob.address()));
    scheduler.advance(SYNC_TIME);
    isFull[0] = true;
    List<Cid> commits = alice.write("a");
    CompletableFuture<Boolean> shortWait = await(commits, 1, SYNC_TIME);
    CompletableFuture<Boolean> longWait = await(commits, 1, LONG_TIMEOUT);

    scheduler.advance(Duration.ofMinutes(2));
    assertThat(shortWait).isCompletedWithValue(false);
    assertThat(longWait).isNotDone();

    isFull[0] = false;
    scheduler.advance(Duration.ofMinutes(2));
    assertThat(longWait).isCompletedWithValue(true);
  }

  @Test
  void awaitPeers_bothWriteContinuously_completesAfterEachBlockIsStored() {
    connectAndSync(bob);
    Random random = new Random(1);
    List<CompletableFuture<Boolean>> acknowledgements = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      var _ =
          bob.replica.edit(
              InstrumentedDevice.SCOPE.document("d" + random.nextInt(3)),
              (editor, now) -> editor.set(Path.of("m"), Value.of(random.nextInt())));
      scheduler.runTasks(random.nextInt(6));
      acknowledgements.add(
          alice
              .replica
              .edit(
                  InstrumentedDevice.SCOPE.document("d" + random.nextInt(3)),
                  (editor, now) -> editor.set(Path.of("n"), Value.of(random.nextInt())))
              .thenCompose(
                  write ->
                      alice
                          .replica
                          .awaitPeers(write.commits(), 1, Duration.ofSeconds(2))
                          .thenApply(
                              isAcknowledged ->
                                  isAcknowledged
                                      && StoredMarks.logicalView(bob.store)
                                          .blocks()
                                          .contains(write.commits().get(0))))
              .toCompletableFuture());
      scheduler.advance(Duration.ofMillis(50));
    }

    assertThat(acknowledgements.subList(0, 90))
        .allSatisfy(acknowledgement -> assertThat(acknowledgement).isCompletedWithValue(true));
  }

  @Test
  void awaitPeers_afterRestart_acknowledgesOnlySyncedStates() {
    alice.write("sent");
    alice.write("changed");
    connectAndSync(bob);
    bob.close();
    alice.write("changed");

    alice.restart();

    assertThat(isAlreadyAcknowledged("sent")).isTrue();
    assertThat(isAlreadyAcknowledged("changed")).isFalse();
    assertThat(isAlreadyAcknowledged("never written")).isFalse();
  }

  @Test
  void awaitPeers_commitIsInPack_findsCommit() {
    List<Cid> first = alice.write("long");
    for (int i = 0; i < 300; i++) {
      alice.write("long");
    }
    scheduler.advance(Duration.ofMinutes(2));
    assertThat(StoredMarks.logicalView(alice.store).blocks().contains(first.get(0))).isFalse();
    CompletableFuture<Boolean> acknowledgement = await(first, 1, LONG_TIMEOUT);

    assertThat(await(bob.write("foreign"), 1, LONG_TIMEOUT)).isCompletedWithValue(false);
    assertThat(acknowledgement).isNotDone();
    connectAndSync(bob);
    assertThat(acknowledgement).isCompletedWithValue(true);
  }

  @Test
  void awaitPeers_thousandCalls_sendFewExtraFrames() {
    List<CompletableFuture<Boolean>> acknowledgements = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      acknowledgements.add(await(alice.write("d" + i), 1, LONG_TIMEOUT));
    }

    connectAndSync(bob);

    assertThat(acknowledgements)
        .allSatisfy(acknowledgement -> assertThat(acknowledgement).isCompletedWithValue(true));
    assertThat(alice.framesSent + bob.framesSent).isLessThan(1_200);
  }

  @Test
  void awaitPeers_returnsFalseAfterDiscard_andFailsAfterClose() {
    CompletableFuture<Boolean> discardedWait = await(alice.write("a"), 1, LONG_TIMEOUT);
    scheduler.await(alice.replica.discard(InstrumentedDevice.SCOPE.scopeId()));
    assertThat(discardedWait).isCompletedWithValue(false);

    scheduler.await(alice.replica.join(InstrumentedDevice.SCOPE));
    CompletableFuture<Boolean> pendingWait = await(alice.write("b"), 1, LONG_TIMEOUT);
    assertThat(await(List.of(), 1, LONG_TIMEOUT)).isCompletedWithValue(true);
    assertThatThrownBy(await(List.of(), 0, LONG_TIMEOUT)::join).hasMessageContaining("positive: 0");
    alice.close();
    assertThatThrownBy(pendingWait::join).hasCauseInstanceOf(ReplicaClosedException.class);
  }

  @Test
  void awaitPeers_commitsOfSmallDocumentsAreNotCached_findsTheDocuments() {
    List<Cid> commits = List.of(alice.write("a").get(0), alice.write("b").get(0));
    alice.write("a");
    alice.restart();
    CompletableFuture<Boolean> acknowledgement = await(commits, 1, LONG_TIMEOUT);
    scheduler.runUntilIdle();
    assertThat(acknowledgement).isNotDone();
    scheduler.await(alice.replica.addReplicator(bob.replica.listenAddresses().get(0)));
    scheduler.advance(Duration.ofSeconds(10));
    assertThat(acknowledgement).isCompletedWithValue(true);
  }
}
