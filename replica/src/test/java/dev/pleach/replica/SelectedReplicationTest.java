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
import dev.pleach.replica.internal.kernel.store.StoreFormat;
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
  private static final Duration SYNC_TIME = Duration.ofSeconds(10);

  private final ManualScheduler scheduler = new ManualScheduler();
  private final InMemNetwork network = InMemNetwork.on(scheduler::run);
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
        scheduler.await(replica.join(scope));
      }
    }

    private void open() {
      transport = network.transport(new PeerId(keys.peerKey().publicKey()));
      replica =
          Replica.open(scheduler.ports(store, keys, random, transport), ReplicaOptions.defaults());
    }

    void close() {
      scheduler.await(replica.closeAsync());
      transport.close();
      scheduler.runUntilIdle();
    }

    void restart() {
      close();
      open();
      scheduler.runUntilIdle();
    }

    PeerAddress address() {
      return replica.listenAddresses().get(0);
    }

    void write(ScopeMembership scope, String document) {
      scheduler.await(
          replica.edit(
              scope.document(document), (editor, now) -> editor.set(Path.of("n"), Value.of(1))));
    }

    boolean has(ScopeMembership scope, String document) {
      return scheduler.await(replica.read(scope.document(document).documentId())).isPresent();
    }

    Replicator replicator() {
      List<Replicator> all = scheduler.await(replica.status()).replicators();
      assertThat(all).hasSize(1);
      return all.get(0);
    }
  }

  private void replicate(ScopeMembership... scopes) {
    for (ScopeMembership scope : scopes) {
      scheduler.await(alice.replica.addReplicator(bob.address(), Set.of(scope.scopeId())));
    }
    scheduler.advance(SYNC_TIME);
  }

  @Test
  void addReplicator_selectedScope_syncsOnlyThatScopeInBothDirections() {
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
    scheduler.advance(Duration.ofMinutes(3));
    assertThat(bob.has(TODOS, "later")).isTrue();
    assertThat(bob.has(PHOTOS, "of alice") || bob.has(PHOTOS, "later")).isFalse();
    assertThat(alice.has(PHOTOS, "of bob") || alice.has(PHOTOS, "later still")).isFalse();
    for (Device device : List.of(alice, bob)) {
      assertThat(scheduler.await(device.replica.status()).peers())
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
  void addReplicator_again_extendsSelectionUpToAllScopes() {
    alice.write(PHOTOS, "a");
    alice.write(NOTES, "a");
    replicate(TODOS, NOTES);
    assertThat(bob.has(NOTES, "a")).isTrue();
    assertThat(bob.has(PHOTOS, "a")).isFalse();
    assertThat(alice.replicator().scopes())
        .containsExactlyInAnyOrder(TODOS.scopeId(), NOTES.scopeId());
    scheduler.await(alice.replica.addReplicator(bob.address()));
    scheduler.advance(SYNC_TIME);
    assertThat(bob.has(PHOTOS, "a")).isTrue();
    assertThat(alice.replicator().scopes()).isEmpty();
    assertThatThrownBy(() -> replicate(TODOS)).hasMessageContaining("remove that replicator first");
  }

  /** The peer's address has changed, so only the peer can dial after the restart. */
  @Test
  void selection_afterRestart_appliesWhenPeerDials() {
    replicate(TODOS);
    alice.close();
    bob.restart();
    bob.write(PHOTOS, "of bob");
    bob.write(TODOS, "of bob");
    alice.open();
    scheduler.await(bob.replica.stayConnected(alice.address()));
    scheduler.advance(Duration.ofMinutes(1));
    assertThat(alice.has(TODOS, "of bob")).isTrue();
    assertThat(alice.has(PHOTOS, "of bob")).isFalse();
  }

  @Test
  void pausedReplicator_exchangesNothingOverRestarts_untilItIsResumed() {
    scheduler.await(alice.replica.addReplicator(bob.address()));
    scheduler.advance(SYNC_TIME);
    assertThat(scheduler.await(alice.replica.pauseReplicator(bob.address()))).isTrue();
    scheduler.await(bob.replica.stayConnected(alice.address()));
    alice.write(TODOS, "a");
    scheduler.advance(SYNC_TIME);
    assertThat(bob.has(TODOS, "a")).isFalse();
    assertThat(alice.replicator().behind()).hasValue(1);
    alice.restart();
    scheduler.advance(SYNC_TIME);
    assertThat(bob.has(TODOS, "a")).isFalse();
    assertThat(alice.replicator().isPaused()).isTrue();
    assertThat(scheduler.await(alice.replica.resumeReplicator(bob.address()))).isTrue();
    scheduler.advance(SYNC_TIME);
    assertThat(bob.has(TODOS, "a")).isTrue();
    assertThat(alice.replicator().isPaused()).isFalse();
    assertThat(scheduler.await(alice.replica.pauseReplicator(new PeerAddress("nobody")))).isFalse();
  }

  @Test
  void behind_peerIsOffline_countsDocumentsChangedSinceLastSync() {
    replicate(TODOS);
    alice.write(TODOS, "before");
    scheduler.advance(SYNC_TIME);
    assertThat(alice.replicator().behind()).hasValue(0);
    assertThat(alice.replicator().lastErrorAt()).isEmpty();
    network.cut(alice.replica.peerId(), bob.replica.peerId());
    for (int i = 0; i < 5; i++) {
      alice.write(TODOS, "document " + i % 3);
      alice.write(PHOTOS, "not selected " + i);
    }
    scheduler.advance(SYNC_TIME);
    assertThat(alice.replicator().behind()).hasValue(3);
    assertThat(alice.replicator().lastError()).isPresent();
    assertThat(alice.replicator().lastErrorAt()).isPresent();
    alice.restart();
    scheduler.advance(SYNC_TIME);
    assertThat(alice.replicator().behind()).hasValue(3);
    network.mend(alice.replica.peerId(), bob.replica.peerId());
    scheduler.advance(Duration.ofMinutes(1));
    assertThat(alice.replicator().behind()).hasValue(0);
  }

  @Test
  void replicator_storedByEarlierRelease_replicatesAllScopes() {
    alice.write(PHOTOS, "a");
    PeerAddress address = bob.address();
    alice.close();
    byte[] value = {1};
    alice.store.commit(
        Batch.ofStates(
            List.of(
                StateRecord.put("replicator/" + address.text(), value),
                StateRecord.delete(StoreFormat.RECORD))));
    alice.open();
    scheduler.advance(SYNC_TIME);
    assertThat(bob.has(PHOTOS, "a")).isTrue();
  }
}
