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
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Tests {@link Replica#awaitPeers}, which waits until peers have stored a write. */
class AwaitPeersTest {
  private static final Duration LONG = Duration.ofHours(1);
  private static final Duration AWHILE = Duration.ofSeconds(30);

  private final HandTurnedLane lane = new HandTurnedLane();
  private final InMemNetwork network = InMemNetwork.on(lane::run);
  private final TappedDevice alice = new TappedDevice(lane, network, 1);
  private final TappedDevice bob = new TappedDevice(lane, network, 2);

  private CompletableFuture<Boolean> await(List<Cid> commits, int peers, Duration timeout) {
    CompletableFuture<Boolean> result =
        alice.replica.awaitPeers(commits, peers, timeout).toCompletableFuture();
    lane.turn();
    return result;
  }

  private boolean isKnownAtOnce(String document) {
    CompletionStage<Boolean> result =
        alice.replica.awaitPeers(TappedDevice.id(document), 1, Duration.ZERO);
    lane.pass(Duration.ZERO);
    return lane.await(result);
  }

  private void meet(TappedDevice other) {
    lane.await(alice.replica.connect(other.address()));
    lane.pass(AWHILE);
  }

  @Test
  void peersThatComeOneAfterTheOther_countEachOnce() {
    CompletableFuture<Boolean> two = await(alice.write("a"), 2, LONG);
    for (int i = 0; i < 2; i++) {
      meet(bob);
      lane.await(alice.replica.disconnect(bob.replica.peerId()));
    }
    assertThat(two).isNotDone();

    meet(new TappedDevice(lane, network, 3));

    assertThat(two).isCompletedWithValue(true);
  }

  @Test
  void peerThatCannotStore_doesNotCount_untilItHas() {
    boolean[] isFull = {false};
    Store under = bob.store;
    bob.store =
        new ForwardingStore() {
          @Override
          public Store inner() {
            return under;
          }

          @Override
          public CommitResult commit(Batch batch) {
            if (isFull[0]) {
              throw new StoreException("injected failure: the disk is full");
            }
            return under.commit(batch);
          }
        };
    bob.restart();
    alice.write("a");
    lane.await(alice.replica.addReplicator(bob.address()));
    lane.pass(AWHILE);
    isFull[0] = true;
    List<Cid> commits = alice.write("a");
    CompletableFuture<Boolean> brief = await(commits, 1, AWHILE);
    CompletableFuture<Boolean> patient = await(commits, 1, LONG);

    lane.pass(Duration.ofMinutes(2));
    assertThat(brief).isCompletedWithValue(false);
    assertThat(patient).isNotDone();

    isFull[0] = false;
    lane.pass(Duration.ofMinutes(2));
    assertThat(patient).isCompletedWithValue(true);
  }

  @Test
  void whileBothWriteAllTheTime_eachTickComes_andNoneBeforeItsBlock() {
    meet(bob);
    Random random = new Random(1);
    List<CompletableFuture<Boolean>> ticks = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      var unused =
          bob.replica.edit(
              TappedDevice.SCOPE.document("d" + random.nextInt(3)),
              (editor, now) -> editor.set(Path.of("m"), Value.of(random.nextInt())));
      lane.turnSome(random.nextInt(6));
      ticks.add(
          alice
              .replica
              .edit(
                  TappedDevice.SCOPE.document("d" + random.nextInt(3)),
                  (editor, now) -> editor.set(Path.of("n"), Value.of(random.nextInt())))
              .thenCompose(
                  write ->
                      alice
                          .replica
                          .awaitPeers(write.commits(), 1, Duration.ofSeconds(2))
                          .thenApply(
                              isThere ->
                                  isThere && bob.store.blocks().contains(write.commits().get(0))))
              .toCompletableFuture());
      lane.pass(Duration.ofMillis(50));
    }

    assertThat(ticks.subList(0, 90))
        .allSatisfy(tick -> assertThat(tick).isCompletedWithValue(true));
  }

  @Test
  void afterARestart_whatWasAgreedIsKnown_andNothingLater() {
    alice.write("sent");
    alice.write("changed");
    meet(bob);
    bob.close();
    alice.write("changed");

    alice.restart();

    assertThat(isKnownAtOnce("sent")).isTrue();
    assertThat(isKnownAtOnce("changed")).isFalse();
    assertThat(isKnownAtOnce("never written")).isFalse();
  }

  @Test
  void commitThatLiesInAPack_isFound() {
    List<Cid> first = alice.write("long");
    for (int i = 0; i < 300; i++) {
      alice.write("long");
    }
    lane.pass(Duration.ofMinutes(2));
    assertThat(alice.store.blocks().contains(first.get(0))).isFalse();
    CompletableFuture<Boolean> tick = await(first, 1, LONG);

    assertThat(await(bob.write("foreign"), 1, LONG)).isCompletedWithValue(false);
    assertThat(tick).isNotDone();
    meet(bob);
    assertThat(tick).isCompletedWithValue(true);
  }

  @Test
  void thousandWaits_costHardlyAFrameMore() {
    List<CompletableFuture<Boolean>> ticks = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      ticks.add(await(alice.write("d" + i), 1, LONG));
    }

    meet(bob);

    assertThat(ticks).allSatisfy(tick -> assertThat(tick).isCompletedWithValue(true));
    assertThat(alice.framesSent + bob.framesSent).isLessThan(1_200);
  }

  @Test
  void discardedDocument_isNotTakenForSent_andClosingFailsTheRest() {
    CompletableFuture<Boolean> lost = await(alice.write("a"), 1, LONG);
    lane.await(alice.replica.discard(TappedDevice.SCOPE.scopeId()));
    assertThat(lost).isCompletedWithValue(false);

    lane.await(alice.replica.join(TappedDevice.SCOPE));
    CompletableFuture<Boolean> open = await(alice.write("b"), 1, LONG);
    assertThat(await(List.of(), 1, LONG)).isCompletedWithValue(true);
    assertThatThrownBy(await(List.of(), 0, LONG)::join).hasMessageContaining("positive: 0");
    alice.close();
    assertThatThrownBy(open::join).hasCauseInstanceOf(ReplicaClosedException.class);
  }
}
