package dev.pleach.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.dag.Cid;
import dev.pleach.port.Topic;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests pools that only pull or only push. Alice is the replica with the pool. */
class OneWayPoolTest {
  private static final Duration SYNC_TIME = Duration.ofSeconds(30);

  private final ManualScheduler scheduler = new ManualScheduler();
  private final InMemNetwork network = InMemNetwork.on(scheduler::run);
  private final InstrumentedDevice alice = new InstrumentedDevice(scheduler, network, 1);
  private final InstrumentedDevice bob = new InstrumentedDevice(scheduler, network, 2);

  private ReplicationPool start(PoolOptions options, Direction direction) {
    ReplicationPool pool =
        alice.replica.replicate(new Topic("garden"), options.withDirection(direction));
    scheduler.advance(SYNC_TIME);
    return pool;
  }

  private void letBobDial() {
    scheduler.await(bob.replica.addReplicator(alice.address()));
    scheduler.advance(SYNC_TIME);
  }

  @ParameterizedTest
  @CsvSource({"PULL,false", "PULL,true", "PUSH,false", "PUSH,true"})
  @Tag("long")
  void oneWayPool_whicheverSideDials_sendsNoPackTheOtherWay(
      Direction direction, boolean isDialler) {
    InstrumentedDevice sender = direction == Direction.PUSH ? alice : bob;
    InstrumentedDevice receiver = direction == Direction.PUSH ? bob : alice;
    Set<Cid> sent = new HashSet<>(sender.write("shared"));
    receiver.write("shared");

    ReplicationPool pool =
        start(
            PoolOptions.defaults().withFixed(isDialler ? List.of(bob.address()) : List.of()),
            direction);
    if (!isDialler) {
      letBobDial();
    }
    sent.addAll(sender.write("later"));
    receiver.write("own");
    scheduler.advance(SYNC_TIME);

    assertThat(receiver.blocks()).containsAll(sent);
    assertThat(sender.blocks()).isEqualTo(sent);
    assertThat(receiver.packsSent).isZero();
    scheduler.await(isDialler ? pool.awaitInSync() : alice.replica.awaitInSync());
  }

  @Test
  void oppositePools_onAnOpenConnection_exchangeNothingUntilOneIsCancelled() {
    letBobDial();
    ReplicationPool pull = start(PoolOptions.defaults(), Direction.PULL);
    start(PoolOptions.defaults(), Direction.PUSH);
    List<Cid> ofAlice = alice.write("a");
    List<Cid> ofBob = bob.write("b");
    scheduler.advance(SYNC_TIME);
    assertThat(bob.blocks()).doesNotContainAnyElementsOf(ofAlice);

    scheduler.await(pull.cancel());
    scheduler.advance(SYNC_TIME);

    assertThat(bob.blocks()).containsAll(ofAlice);
    assertThat(alice.blocks()).doesNotContainAnyElementsOf(ofBob);
  }

  @Test
  void oneWayPool_peerOutsideItsFilter_isNotLimited() {
    start(PoolOptions.defaults().withPeers(peer -> false), Direction.PULL);
    List<Cid> written = alice.write("a");

    letBobDial();

    assertThat(bob.blocks()).containsAll(written);
  }
}
