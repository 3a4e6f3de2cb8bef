package dev.pleach.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.crdt.Path;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.Value;
import dev.pleach.port.Batch;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Route;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.port.Transport;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Tests replicators that are limited to selected scopes, paused replicators, and the peer status
 * that replicators report.
 */
class SelectedReplicationTest {
  private static final ScopeMembership TODOS = scope(1);
  private static final ScopeMembership PHOTOS = scope(2);
  private static final ScopeMembership NOTES = scope(3);
  private static final Duration AWHILE = Duration.ofSeconds(10);

  private final HandTurnedLane lane = new HandTurnedLane();
  private final InMemNetwork network = InMemNetwork.on(lane::run);
  private final Device alice = new Device(1);
  private final Device bob = new Device(2);

  private static ScopeMembership scope(int number) {
    byte[] secret = new byte[32];
    Arrays.fill(secret, (byte) number);
    return ScopeMembership.open(ScopeSecret.of(secret));
  }

  /** A device with three scopes, whose store survives a restart. */
  private final class Device {
    private final Store store = InMemStore.create();
    private final Random random;
    private final KeyStore keys;
    private Transport transport;
    private Replica replica;

    Device(int number) {
      random = new Random(number);
      keys = InMemKeyStore.create(random::nextBytes);
      open();
      for (ScopeMembership scope : List.of(TODOS, PHOTOS, NOTES)) {
        lane.await(replica.join(scope));
      }
    }

    private void open() {
      transport = network.transport(new PeerId(keys.peerKey().publicKey()));
      replica = Replica.open(lane.ports(store, keys, random, transport), ReplicaOptions.defaults());
    }

    void close() {
      lane.await(replica.closeAsync());
      transport.close();
      lane.turn();
    }

    void restart() {
      close();
      open();
      lane.turn();
    }

    PeerAddress address() {
      return replica.listenAddresses().get(0);
    }

    void write(ScopeMembership scope, String document) {
      lane.await(
          replica.edit(
              scope.document(document), (editor, now) -> editor.set(Path.of("n"), Value.of(1))));
    }

    boolean has(ScopeMembership scope, String document) {
      return lane.await(replica.read(scope.document(document).documentId())).isPresent();
    }

    Replicator replicator() {
      List<Replicator> all = lane.await(replica.status()).replicators();
      assertThat(all).hasSize(1);
      return all.get(0);
    }
  }

  private void replicate(ScopeMembership... scopes) {
    for (ScopeMembership scope : scopes) {
      lane.await(alice.replica.addReplicator(bob.address(), Set.of(scope.scopeId())));
    }
    lane.pass(AWHILE);
  }

  @Test
  void selectedScope_isExchangedBothWays_andNoOther() {
    alice.write(TODOS, "of alice");
    alice.write(PHOTOS, "of alice");
    bob.write(TODOS, "of bob");
    bob.write(PHOTOS, "of bob");
    replicate(TODOS);
    assertThat(bob.has(TODOS, "of alice")).isTrue();
    assertThat(alice.has(TODOS, "of bob")).isTrue();
    alice.write(PHOTOS, "later");
    bob.write(PHOTOS, "later still");
    alice.write(TODOS, "later");
    lane.pass(Duration.ofMinutes(3));
    assertThat(bob.has(TODOS, "later")).isTrue();
    assertThat(bob.has(PHOTOS, "of alice") || bob.has(PHOTOS, "later")).isFalse();
    assertThat(alice.has(PHOTOS, "of bob") || alice.has(PHOTOS, "later still")).isFalse();
    for (Device device : List.of(alice, bob)) {
      assertThat(lane.await(device.replica.status()).peers())
          .singleElement()
          .satisfies(
              peer -> {
                assertThat(peer.shared()).containsExactly(TODOS.scopeId());
                assertThat(peer.isInSync()).isTrue();
                assertThat(peer.route()).isEqualTo(Route.DIRECT);
              });
    }
  }

  @Test
  void furtherScopes_areAdded_andEverythingToo() {
    alice.write(PHOTOS, "a");
    alice.write(NOTES, "a");
    replicate(TODOS, NOTES);
    assertThat(bob.has(NOTES, "a")).isTrue();
    assertThat(bob.has(PHOTOS, "a")).isFalse();
    assertThat(alice.replicator().scopes())
        .containsExactlyInAnyOrder(TODOS.scopeId(), NOTES.scopeId());
    lane.await(alice.replica.addReplicator(bob.address()));
    lane.pass(AWHILE);
    assertThat(bob.has(PHOTOS, "a")).isTrue();
    assertThat(alice.replicator().scopes()).isEmpty();
    assertThatThrownBy(() -> replicate(TODOS)).hasMessageContaining("remove that replicator first");
  }

  /** The peer's address has changed, so only the peer can dial after the restart. */
  @Test
  void selection_holdsAfterARestart_whoeverDials() {
    replicate(TODOS);
    alice.close();
    bob.restart();
    bob.write(PHOTOS, "of bob");
    bob.write(TODOS, "of bob");
    alice.open();
    lane.await(bob.replica.stayConnected(alice.address()));
    lane.pass(Duration.ofMinutes(1));
    assertThat(alice.has(TODOS, "of bob")).isTrue();
    assertThat(alice.has(PHOTOS, "of bob")).isFalse();
  }

  @Test
  void pausedReplicator_exchangesNothingOverRestarts_untilItIsResumed() {
    lane.await(alice.replica.addReplicator(bob.address()));
    lane.pass(AWHILE);
    assertThat(lane.await(alice.replica.pauseReplicator(bob.address()))).isTrue();
    lane.await(bob.replica.stayConnected(alice.address()));
    alice.write(TODOS, "a");
    lane.pass(AWHILE);
    assertThat(bob.has(TODOS, "a")).isFalse();
    assertThat(alice.replicator().behind()).hasValue(1);
    alice.restart();
    lane.pass(AWHILE);
    assertThat(bob.has(TODOS, "a")).isFalse();
    assertThat(alice.replicator().isPaused()).isTrue();
    assertThat(lane.await(alice.replica.resumeReplicator(bob.address()))).isTrue();
    lane.pass(AWHILE);
    assertThat(bob.has(TODOS, "a")).isTrue();
    assertThat(alice.replicator().isPaused()).isFalse();
    assertThat(lane.await(alice.replica.pauseReplicator(new PeerAddress("nobody")))).isFalse();
  }

  @Test
  void peerThatIsAway_isBehindByWhatChangedSince() {
    replicate(TODOS);
    alice.write(TODOS, "before");
    lane.pass(AWHILE);
    assertThat(alice.replicator().behind()).hasValue(0);
    assertThat(alice.replicator().lastErrorAt()).isEmpty();
    network.cut(alice.replica.peerId(), bob.replica.peerId());
    for (int i = 0; i < 5; i++) {
      alice.write(TODOS, "document " + i % 3);
      alice.write(PHOTOS, "not selected " + i);
    }
    lane.pass(AWHILE);
    assertThat(alice.replicator().behind()).hasValue(3);
    assertThat(alice.replicator().lastError()).isPresent();
    assertThat(alice.replicator().lastErrorAt()).isPresent();
    alice.restart();
    lane.pass(AWHILE);
    assertThat(alice.replicator().behind()).hasValue(3);
    network.mend(alice.replica.peerId(), bob.replica.peerId());
    lane.pass(Duration.ofMinutes(1));
    assertThat(alice.replicator().behind()).hasValue(0);
  }

  @Test
  void dutyOfAnEarlierRelease_replicatesEverything() {
    alice.write(PHOTOS, "a");
    PeerAddress address = bob.address();
    alice.close();
    byte[] value = {1};
    alice.store.commit(
        Batch.ofStates(List.of(StateRecord.put("replicator/" + address.text(), value))));
    alice.open();
    lane.pass(AWHILE);
    assertThat(bob.has(PHOTOS, "a")).isTrue();
  }
}
