package dev.pleach.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.dag.Cid;
import dev.pleach.dag.sync.Message;
import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.ForwardingStore;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.port.TransportException;
import dev.pleach.replica.internal.engine.Problems;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Tests that a replica reports exactly one {@link Problem} for each injected fault. */
class ProblemsTest {
  private static final Duration AWHILE = Duration.ofSeconds(30);

  private final HandTurnedLane lane = new HandTurnedLane();
  private final InMemNetwork network = InMemNetwork.on(lane::run);
  private final TappedDevice alice = new TappedDevice(lane, network, 1);
  private final TappedDevice bob = new TappedDevice(lane, network, 2);

  private void meet() {
    lane.await(alice.replica.connect(bob.address()));
    lane.pass(AWHILE);
  }

  /** Corrupts the next frames of a given kind that Alice sends. */
  private void spoil(int frames, Predicate<Message> kind, Function<byte[], byte[]> how) {
    int[] left = {frames};
    alice.change =
        frame ->
            TappedDevice.messageOf(frame).filter(kind).isPresent() && left[0]-- > 0
                ? how.apply(frame)
                : frame;
  }

  /** Flips a bit of the signature, which is at the end of a pack and near the end of a push. */
  private static byte[] badlySigned(byte[] frame) {
    frame[frame.length - 40] ^= 1;
    return frame;
  }

  @Test
  void rejectedPushes_areToldWithPeerAndDocument() {
    meet();
    spoil(2, Message.Push.class::isInstance, ProblemsTest::badlySigned);
    alice.write("a");
    alice.write("b");
    lane.pass(AWHILE);

    assertThat(bob.problems)
        .extracting(one -> one.document().orElseThrow())
        .containsExactly(TappedDevice.id("a"), TappedDevice.id("b"));
    assertThat(bob.problems)
        .allSatisfy(
            one -> {
              assertThat(one.kind()).isEqualTo(Problem.Kind.BLOCKS_REJECTED);
              assertThat(one.peer()).contains(alice.replica.peerId());
              assertThat(one.direction()).isEqualTo(Direction.PULL);
            });
  }

  @Test
  void packRejectedInAnExchange_isToldOnceAtEachEnd() {
    alice.write("a");
    bob.write("a");
    spoil(
        1,
        message -> message instanceof Message.Pack pack && pack.body().length > 0,
        ProblemsTest::badlySigned);
    meet();

    assertThat(bob.problems)
        .extracting(Problem::kind)
        .containsExactly(Problem.Kind.BLOCKS_REJECTED);
    assertThat(alice.problems)
        .singleElement()
        .satisfies(
            one -> {
              assertThat(one.kind()).isEqualTo(Problem.Kind.BLOCKS_REJECTED);
              assertThat(one.direction()).isEqualTo(Direction.PUSH);
              assertThat(one.document()).contains(TappedDevice.id("a"));
            });
  }

  @Test
  void garbage_isABrokenRule() {
    meet();
    spoil(2, Message.Push.class::isInstance, frame -> new byte[] {0, -1});
    alice.write("a");
    alice.write("b");

    assertThat(bob.problems)
        .extracting(Problem::kind)
        .containsExactly(Problem.Kind.RULE_BROKEN, Problem.Kind.RULE_BROKEN);
  }

  @Test
  void eachFailedDial_isTold() {
    network.cut(alice.replica.peerId(), bob.replica.peerId());
    lane.await(alice.replica.addReplicator(bob.address()));
    lane.pass(AWHILE);

    assertThat(alice.problems)
        .isNotEmpty()
        .hasSize((int) alice.status().replicators().get(0).failures())
        .allMatch(
            one ->
                one.kind() == Problem.Kind.DIAL_FAILED
                    && one.cause().orElseThrow() instanceof TransportException);
  }

  @Test
  void eachFailedCommit_isTold() {
    List<Throwable> planted = new ArrayList<>();
    int[] left = {0};
    Store under = bob.store;
    bob.store =
        new ForwardingStore() {
          @Override
          public Store inner() {
            return under;
          }

          @Override
          public CommitResult commit(Batch batch) {
            if (left[0]-- <= 0) {
              return under.commit(batch);
            }
            StoreException failure = new StoreException("injected failure: the disk is full");
            planted.add(failure);
            throw failure;
          }
        };
    bob.restart();
    meet();
    left[0] = 3;
    alice.write("a");
    lane.pass(Duration.ofMinutes(2));

    assertThat(bob.problems).hasSize(3).allMatch(one -> one.kind() == Problem.Kind.STORE_FAILED);
    assertThat(bob.problems.stream().map(one -> one.cause().orElseThrow()).toList())
        .isEqualTo(planted);
  }

  @Test
  void damagedDocument_isTold() {
    Cid block = alice.write("a").get(0);
    DamagedStore damaged = new DamagedStore(alice.store);
    alice.store = damaged;
    alice.restart();
    damaged.damage(block);
    meet();

    assertThat(alice.problems)
        .singleElement()
        .satisfies(
            one -> {
              assertThat(one.kind()).isEqualTo(Problem.Kind.DOCUMENT_DAMAGED);
              assertThat(one.document()).contains(TappedDevice.id("a"));
            });
  }

  @Test
  void slowListener_hearsHowManyItMissed_andOneThatThrowsHearsOn() {
    Problems problems = new Problems();
    List<Problem> heard = new ArrayList<>();
    Subscription watch =
        problems.watch(
            lane::run,
            problem -> {
              if (heard.add(problem) && heard.size() == 1) {
                throw new IllegalStateException("injected failure");
              }
            });
    Problem problem = Problem.of(Problem.Kind.DIAL_FAILED, "injected failure");
    for (int i = 0; i < Problems.WAITING_MAX + 7; i++) {
      problems.problem(problem);
    }
    lane.turn();
    watch.close();
    problems.problem(problem);
    lane.turn();

    assertThat(heard)
        .hasSize(Problems.WAITING_MAX + 1)
        .last()
        .matches(last -> last.kind() == Problem.Kind.MISSED && last.count() == 7);
  }
}
