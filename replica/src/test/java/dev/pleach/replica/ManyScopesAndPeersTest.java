package dev.pleach.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.crdt.Path;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.Value;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerId;
import dev.pleach.port.Transport;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests a replica that has too many scopes to advertise them all to each peer, and therefore
 * queries the peer for its scopes.
 */
@Tag("long")
@net.jqwik.api.Tag("long")
@Tag("extended")
@net.jqwik.api.Tag("extended")
class ManyScopesAndPeersTest {
  /**
   * With {@link #PEER_COUNT} peers, this many scopes exceed the limit for advertising. The replica
   * queries later peers instead.
   */
  private static final int SCOPES = 300;

  private static final int PEER_COUNT = 55;
  private static final Duration SYNC_TIME = Duration.ofSeconds(3);

  private ManualScheduler scheduler = new ManualScheduler();
  private InMemNetwork network = InMemNetwork.on(scheduler::run);
  private Random random = new Random(1);
  private int writes;

  private static ScopeMembership scope(int number) {
    return ScopeMembership.open(ScopeSecret.of(ByteBuffer.allocate(32).putInt(number).array()));
  }

  private Replica replica(Collection<Integer> scopes) {
    KeyStore keys = InMemKeyStore.create(random::nextBytes);
    Transport transport = network.transport(new PeerId(keys.peerKey().publicKey()));
    Replica replica =
        Replica.open(
            scheduler.ports(keys, random.nextLong(), transport), ReplicaOptions.defaults());
    scopes.forEach(number -> scheduler.await(replica.join(scope(number))));
    return replica;
  }

  private static List<Integer> range(int from, int to) {
    return IntStream.range(from, to).boxed().toList();
  }

  private void dial(Replica from, Replica to) {
    scheduler.await(from.connect(to.listenAddresses().get(0)));
    scheduler.advance(SYNC_TIME);
  }

  /** Returns a replica with so many scopes and peers that it queries each further peer. */
  private Replica replicaOverAdvertisingLimit() {
    Replica node = replica(range(0, SCOPES));
    for (int i = 0; i < PEER_COUNT; i++) {
      scheduler.await(replica(List.of()).connect(node.listenAddresses().get(0)));
    }
    return node;
  }

  private DocumentId write(Replica replica, int scope) {
    DocumentName name = scope(scope).document("d" + writes++);
    scheduler.await(replica.edit(name, (editor, now) -> editor.set(Path.of("f"), Value.of(1))));
    return name.documentId();
  }

  private boolean has(Replica replica, DocumentId document) {
    return !scheduler.await(replica.heads(document)).isEmpty();
  }

  private PeerStatus status(Replica observer, Replica remote) {
    return scheduler.await(observer.status()).peers().stream()
        .filter(one -> one.peer().equals(remote.peerId()))
        .findAny()
        .orElseThrow();
  }

  private void assertSyncBothWays(Replica one, Replica other, Collection<Integer> scopes) {
    List<DocumentId> written = new ArrayList<>();
    scopes.forEach(scope -> written.addAll(List.of(write(one, scope), write(other, scope))));
    scheduler.advance(SYNC_TIME);
    assertThat(written).allMatch(document -> has(one, document) && has(other, document));
    assertThat(List.of(status(one, other), status(other, one)))
        .allMatch(peer -> peer.isInSync() && peer.faults() == 0);
  }

  /**
   * A peer that dials sends hints for its scopes. If the node dials, the node searches for the
   * peer's scopes.
   */
  @Property(tries = 6)
  void connect_peerWithAnyScopes_syncsSharedScopes(
      @ForAll long seed,
      @ForAll boolean isPeerDialling,
      @ForAll @IntRange(max = 90) int own,
      @ForAll @IntRange(min = 1, max = 9) int shared) {
    scheduler = new ManualScheduler();
    network = InMemNetwork.on(scheduler::run);
    random = new Random(seed);
    Replica node = replicaOverAdvertisingLimit();
    List<Integer> sharedScopes = random.ints(0, SCOPES).distinct().limit(shared).boxed().toList();
    Replica peer =
        replica(Stream.concat(sharedScopes.stream(), range(1_000, 1_000 + own).stream()).toList());
    List<DocumentId> before =
        List.of(write(node, sharedScopes.get(0)), write(peer, sharedScopes.get(0)));

    dial(isPeerDialling ? peer : node, isPeerDialling ? node : peer);

    assertThat(before).allMatch(document -> has(node, document) && has(peer, document));
    assertThat(status(node, peer).shared()).hasSize(shared);
    assertSyncBothWays(node, peer, sharedScopes);
  }

  @Test
  void connect_peerWithOneScope_neverAdvertisesOtherScopes() {
    Replica node = replicaOverAdvertisingLimit();
    Replica peer = replica(List.of(7));
    dial(peer, node);
    scheduler.await(node.join(scope(SCOPES)));
    scheduler.advance(Duration.ofMinutes(3));

    assertThat(status(node, peer).bytesOut()).isLessThan(1_000);
    assertSyncBothWays(node, peer, List.of(7));
  }

  @Test
  void join_laterOnEitherSide_sharesScopeImmediately() {
    Replica node = replicaOverAdvertisingLimit();
    Replica hinting = replica(List.of(1_000));
    Replica dialled = replica(List.of(1_000));
    dial(hinting, node);
    dial(node, dialled);

    scheduler.await(node.join(scope(1_000)));
    scheduler.await(hinting.join(scope(5)));
    scheduler.await(dialled.join(scope(5)));

    assertSyncBothWays(node, hinting, List.of(1_000, 5));
    assertSyncBothWays(node, dialled, List.of(1_000, 5));
  }

  @Test
  void join_afterLeave_sharesScopeAgain() {
    Replica node = replicaOverAdvertisingLimit();
    Replica peer = replica(List.of(3));
    dial(peer, node);
    scheduler.await(node.leave(scope(3).scopeId()));
    DocumentId meanwhile = write(peer, 3);
    scheduler.advance(SYNC_TIME);
    assertThat(has(node, meanwhile)).isFalse();

    scheduler.await(node.join(scope(3)));

    assertSyncBothWays(node, peer, List.of(3));
    assertThat(has(node, meanwhile)).isTrue();
  }

  @Test
  void join_exceedsAdvertisingLimit_startsQueryingConnectedPeers() {
    Replica node = replica(List.of(0));
    List<Replica> peers = range(0, 80).stream().map(i -> replica(List.of(0, 1_000))).toList();
    peers.forEach(peer -> scheduler.await(peer.connect(node.listenAddresses().get(0))));

    range(1, 1_001).forEach(number -> scheduler.await(node.join(scope(number))));

    assertThat(peers)
        .filteredOn(peer -> status(node, peer).bytesOut() > 30_000)
        .hasSizeLessThan(35);
    peers.subList(0, 6).forEach(peer -> assertSyncBothWays(node, peer, List.of(0, 1_000)));
  }

  @Test
  void connect_bothReplicasOverAdvertisingLimit_sharesAllScopes() {
    Replica one = replicaOverAdvertisingLimit();
    Replica other = replicaOverAdvertisingLimit();
    DocumentId before = write(other, SCOPES - 1);

    dial(one, other);

    assertThat(has(one, before)).isTrue();
    assertThat(status(one, other).shared()).hasSize(SCOPES);
    scheduler.advance(Duration.ofMinutes(2));
    assertSyncBothWays(one, other, List.of(0, 150));
  }
}
