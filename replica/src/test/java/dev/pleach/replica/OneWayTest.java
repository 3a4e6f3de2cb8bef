package dev.pleach.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.crdt.Path;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Value;
import dev.pleach.port.Store;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests replicators that only pull or only push. Alice is the replica with the replicator. */
class OneWayTest {
  private static final Duration AWHILE = Duration.ofSeconds(30);

  private final HandTurnedLane lane = new HandTurnedLane();
  private final InMemNetwork network = InMemNetwork.on(lane::run);
  private final TappedDevice alice = new TappedDevice(lane, network, 1);
  private final TappedDevice bob = new TappedDevice(lane, network, 2);

  private void part() {
    lane.await(alice.replica.disconnect(bob.replica.peerId()));
  }

  /**
   * Makes the replicas diverge: both create documents and change shared documents, and one forks
   * its chains.
   */
  private void diverge(Random random, int shared) {
    for (int i = 0; i < shared; i++) {
      alice.write("shared " + i);
    }
    lane.await(alice.replica.connect(bob.address()));
    lane.pass(AWHILE);
    TappedDevice restored = random.nextBoolean() ? alice : bob;
    Store backup = StoreCopy.of(restored.store);
    restored.write("shared 0");
    restored.write("shared 1");
    lane.pass(AWHILE);
    part();
    restored.close();
    restored.store = backup;
    restored.open();
    for (TappedDevice device : List.of(alice, bob)) {
      for (int i = 0; i < 8 + shared / 10; i++) {
        device.write("shared " + random.nextInt(Math.min(shared, 20)));
      }
      for (int i = random.nextInt(4); i >= 0; i--) {
        device.write("own " + random.nextLong());
      }
    }
    restored.write("shared 0");
  }

  @ParameterizedTest
  @CsvSource({
    "PULL,false,5",
    "PULL,true,5",
    "PUSH,false,5",
    "PUSH,true,5",
    "PULL,false,120",
    "PULL,true,120",
    "PUSH,false,120",
    "PUSH,true,120"
  })
  void blocks_goOneWay_andTheTwoComeToRest(Direction way, boolean isPeerEarlier, int shared) {
    for (int seed = 0;
        seed < Integer.getInteger("pleach.oneway.seeds", shared > 100 ? 1 : 4);
        seed++) {
      new OneWayTest().story(way, isPeerEarlier, shared, new Random(seed * 7919L + shared));
    }
  }

  private void story(Direction way, boolean isPeerEarlier, int shared, Random random) {
    alice.hidesFlows = isPeerEarlier;
    bob.hidesFlows = isPeerEarlier;
    diverge(random, shared);
    TappedDevice sender = way == Direction.PUSH ? alice : bob;
    TappedDevice receiver = way == Direction.PUSH ? bob : alice;
    Set<Cid> senders = sender.blocks();
    Set<Cid> both = receiver.blocks();
    alice.packsSent = 0;

    lane.await(alice.replica.addReplicator(bob.address(), way));
    lane.pass(AWHILE);
    assertThat(receiver.blocks()).containsAll(senders);
    assertThat(alice.replica.awaitInSync()).satisfies(this::isDone);
    List<Cid> withheld = List.of();
    for (int i = 0; i < 6; i++) {
      senders.addAll(sender.write("shared " + random.nextInt(8)));
      withheld = receiver.write("shared " + random.nextInt(8));
      both.addAll(withheld);
      lane.pass(Duration.ofMillis(random.nextInt(3_000)));
    }
    lane.pass(Duration.ofMinutes(2));

    both.addAll(senders);
    assertThat(sender.blocks()).isEqualTo(senders);
    assertThat(receiver.blocks()).isEqualTo(both);
    assertThat(way == Direction.PUSH || alice.packsSent == 0).isTrue();
    assertThat(alice.replica.awaitInSync()).satisfies(this::isDone);
    assertThat(alice.status().replicators().get(0).behind()).hasValue(0);
    assertThat(lane.await(sender.replica.awaitPeers(List.copyOf(senders), 1, Duration.ZERO)))
        .isTrue();
    CompletionStage<Boolean> never =
        receiver.replica.awaitPeers(withheld, 1, Duration.ofMinutes(5));
    boolean isPeerAtRest = !isPeerEarlier || way == Direction.PULL;
    if (isPeerAtRest) {
      assertThat(bob.replica.awaitInSync()).satisfies(this::isDone);
    }
    long frames = alice.framesSent + bob.framesSent;
    lane.pass(Duration.ofMinutes(10));
    assertThat(alice.framesSent + bob.framesSent - frames).isLessThan(isPeerAtRest ? 40 : 400);
    assertThat(lane.await(never)).isFalse();
    assertThat(alice.problems).isEmpty();
    assertThat(bob.problems).isEmpty();
  }

  private void isDone(CompletionStage<?> stage) {
    lane.turn();
    assertThat(stage.toCompletableFuture()).isCompleted();
  }

  @ParameterizedTest
  @EnumSource(names = {"PULL", "PUSH"})
  void direction_holdsAfterARestart_whoeverDials(Direction way) {
    lane.await(alice.replica.addReplicator(bob.address(), way));
    lane.await(alice.replica.addReplicator(bob.address()));
    lane.pass(AWHILE);
    alice.restart();
    bob.restart(); // Bob gets a new address.
    List<Cid> hers = alice.write("hers");
    List<Cid> his = bob.write("his");

    lane.await(bob.replica.stayConnected(alice.address()));
    lane.pass(AWHILE);

    assertThat(alice.status().replicators().get(0).direction()).isEqualTo(way);
    assertThat(alice.blocks().containsAll(his)).isEqualTo(way == Direction.PULL);
    assertThat(bob.blocks().containsAll(hers)).isEqualTo(way == Direction.PUSH);
  }

  @ParameterizedTest
  @CsvSource({"PULL,PULL,1,1", "PUSH,PUSH,1,1", "PULL,PUSH,2,1"})
  void replicatorsAtBothEnds_bothHold(Direction hers, Direction his, int atAlice, int atBob) {
    lane.await(alice.replica.addReplicator(bob.address(), hers));
    lane.await(bob.replica.addReplicator(alice.address(), his));
    lane.pass(AWHILE);
    alice.write("hers");
    bob.write("his");
    lane.pass(AWHILE);
    long frames = alice.framesSent + bob.framesSent;
    lane.pass(Duration.ofMinutes(10));

    assertThat(alice.blocks()).hasSize(atAlice);
    assertThat(bob.blocks()).hasSize(atBob);
    assertThat(alice.framesSent + bob.framesSent - frames).isLessThan(40);
    assertThat(alice.replica.awaitInSync()).satisfies(this::isDone);
    assertThat(bob.replica.awaitInSync()).satisfies(this::isDone);
  }

  @Test
  void bothDirectionsAgain_bringWhatWasHeldBack() {
    lane.await(alice.replica.addReplicator(bob.address(), Direction.PULL));
    alice.write("hers");
    bob.write("his");
    lane.pass(AWHILE);

    lane.await(alice.replica.addReplicator(bob.address(), Direction.BOTH));
    lane.pass(AWHILE);

    assertThat(bob.blocks()).hasSize(2).isEqualTo(alice.blocks());
  }

  @ParameterizedTest
  @EnumSource(names = {"PULL", "PUSH"})
  void manyScopes_comeToRestToo(Direction way) {
    for (int i = 0; i < 70; i++) {
      ScopeMembership scope =
          ScopeMembership.open(DatabaseId.of(new byte[32]).scopeSecret("s" + i));
      for (TappedDevice device : List.of(alice, bob)) {
        lane.await(device.replica.join(scope));
        lane.await(
            device.replica.edit(
                scope.document("d"), (editor, now) -> editor.set(Path.of("n"), Value.of(1))));
      }
    }
    lane.await(alice.replica.addReplicator(bob.address(), way));
    lane.pass(Duration.ofMinutes(2));
    long frames = alice.framesSent + bob.framesSent;

    lane.pass(Duration.ofMinutes(10));

    assertThat(alice.framesSent + bob.framesSent - frames).isLessThan(40);
    assertThat(alice.status().peers().get(0).blocksIn()).isEqualTo(way == Direction.PULL ? 70 : 0);
    assertThat(bob.status().peers().get(0).blocksIn()).isEqualTo(way == Direction.PUSH ? 70 : 0);
    assertThat(alice.replica.awaitInSync()).satisfies(this::isDone);
    assertThat(bob.replica.awaitInSync()).satisfies(this::isDone);
  }
}
