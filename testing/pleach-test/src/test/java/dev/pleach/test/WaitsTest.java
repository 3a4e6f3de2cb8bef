package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Subscriptions;
import dev.pleach.docdb.UnknownCollectionException;
import dev.pleach.docdb.WriteResult;
import dev.pleach.port.Topic;
import dev.pleach.replica.Coverage;
import dev.pleach.replica.PoolOptions;
import dev.pleach.replica.Position;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ReplicaClosedException;
import dev.pleach.replica.ReplicationPool;
import dev.pleach.replica.SyncResult;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that all waits follow the same rules for timeouts and closing, on an offline device. */
class WaitsTest {
  private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();
  private static final Duration TIMEOUT = Duration.ofMillis(5_050);
  private static final Object NO_TIMEOUT = new Object();

  private final Team team = new Team(false);
  private final TestNetwork network = team.network;
  private final TestDevice bob = team.join("bob", Role.WRITE, "till");
  private final Database database = team.database(bob);
  private final Replica replica = bob.pleach().replica();
  private final Collection till = database.collection("till");
  private final WriteResult write = till.insertOne(Document.of("_id", 1));

  enum Wait {
    PEERS(false, (on, timeout) -> on.database.awaitPeers(on.write, 1, timeout)),
    PEERS_ASYNC(false, (on, timeout) -> on.database.awaitPeersAsync(on.write, 1, timeout)),
    DOCUMENT_PEERS(false, (on, timeout) -> on.till.awaitPeers(1, 1, timeout)),
    DOCUMENT_PEERS_ASYNC(false, (on, timeout) -> on.till.awaitPeersAsync(1, 1, timeout)),
    INITIAL_SYNC(false, (on, timeout) -> on.database.awaitInitialSync("bank", timeout)),
    INITIAL_SYNC_ASYNC(false, (on, timeout) -> on.database.awaitInitialSyncAsync("bank", timeout)),
    COLLECTION(
        UnknownCollectionException.class,
        (on, timeout) -> on.database.awaitCollection("absent", timeout)),
    COLLECTION_ASYNC(
        UnknownCollectionException.class,
        (on, timeout) -> on.database.awaitCollectionAsync("absent", timeout)),
    COLLECTION_WITHOUT_KEYS(
        UnknownCollectionException.class,
        (on, timeout) -> on.joinPrivateDatabase().awaitCollectionAsync("absent", timeout)),
    SYNC(SyncResult.Outcome.NO_PEER, (on, timeout) -> on.bob.pleach().sync(timeout).outcome()),
    SYNC_ASYNC(
        SyncResult.Outcome.NO_PEER,
        (on, timeout) -> on.replica.internal().syncOnce(timeout).thenApply(SyncResult::outcome)),
    COMPLETE(Coverage.OFFLINE, (on, timeout) -> on.bank().awaitComplete(timeout)),
    FETCH(Coverage.OFFLINE, (on, timeout) -> on.bank().fetch("x", timeout).coverage()),
    QUERY(Coverage.OFFLINE, (on, timeout) -> on.bank().query(Filter.all(), timeout).coverage()),
    FETCH_UNLISTED(
        Coverage.UNKNOWN_COLLECTION,
        (on, timeout) -> on.database.subscriptions("absent").fetch(1, timeout).coverage()),
    REQUEST(
        Optional.empty(),
        (on, timeout) ->
            on.replica.internal().requests().ask(on.team.ann.peerId(), new byte[1], timeout)),
    IN_SYNC(NO_TIMEOUT, (on, timeout) -> on.replica.awaitInSync()),
    SCOPE_IN_SYNC(NO_TIMEOUT, (on, timeout) -> on.replica.awaitInSync(on.emptyScope())),
    CHANGES(
        NO_TIMEOUT, (on, timeout) -> on.replica.awaitChanges(on.emptyScope(), Position.START, 1)),
    POOL_IN_SYNC(NO_TIMEOUT, (on, timeout) -> on.pool().awaitInSync()),
    FIRST_PEER(NO_TIMEOUT, (on, timeout) -> on.pool().awaitFirstPeer());

    private final Object atTimeout;
    private final BiFunction<WaitsTest, Duration, Object> call;

    Wait(Object atTimeout, BiFunction<WaitsTest, Duration, Object> call) {
      this.atTimeout = atTimeout;
      this.call = call;
    }
  }

  @AfterEach
  void close() {
    team.close();
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void wait_withoutPeer_endsAtTheVirtualTimeoutOrAtClose(Wait wait) {
    network.settle();
    if (wait.atTimeout != NO_TIMEOUT) {
      assertEnds(wait, TIMEOUT, wait.atTimeout, TIMEOUT);
      assertEnds(wait, Duration.ZERO, wait.atTimeout, Duration.ZERO);
      assertEnds(wait, FOREVER.negated(), wait.atTimeout, Duration.ZERO);
    }

    network.environment().timeline().after(TIMEOUT, bob.pleach()::close);
    assertEnds(wait, FOREVER, ReplicaClosedException.class, TIMEOUT);
    assertEnds(wait, TIMEOUT, ReplicaClosedException.class, Duration.ZERO);
  }

  @Test
  void wait_conditionAlreadyMet_succeedsWithAnyTimeout() {
    network.heal();
    assertThat(database.awaitPeers(write, 1, FOREVER)).isTrue();
    network.disconnectAll();

    for (Duration timeout : List.of(FOREVER.negated(), Duration.ZERO, FOREVER)) {
      assertThat(database.awaitPeers(write, 1, timeout)).isTrue();
      assertThat(database.awaitCollection("bank", timeout).name()).isEqualTo("bank");
      assertThat(database.awaitInitialSync("till", timeout)).isTrue();
      assertThat(database.subscriptions("till").awaitComplete(timeout))
          .isEqualTo(Coverage.COMPLETE);
    }
  }

  @Test
  void awaitCollection_keysArriveDuringTheWait_keepsTheDeadline() {
    network.environment().timeline().after(Duration.ofSeconds(2), network::heal);

    assertEnds(Wait.COLLECTION_WITHOUT_KEYS, TIMEOUT, UnknownCollectionException.class, TIMEOUT);
  }

  private void assertEnds(Wait wait, Duration timeout, Object expected, Duration expectedTime) {
    Duration start = network.elapsed();
    Object outcome;
    try {
      Object returned = wait.call.apply(this, timeout);
      outcome = returned instanceof CompletionStage<?> stage ? network.await(stage) : returned;
    } catch (UnknownCollectionException | ReplicaClosedException e) {
      outcome = e.getClass();
    }
    assertThat(outcome).as("%s with %s", wait, timeout).isEqualTo(expected);
    assertThat(network.elapsed().minus(start))
        .as("%s with %s", wait, timeout)
        .isEqualTo(expectedTime);
  }

  private Subscriptions bank() {
    return database.subscriptions("bank");
  }

  private ScopeId emptyScope() {
    database.createCollection("empty");
    return database.scope("empty").scopeId();
  }

  private ReplicationPool pool() {
    return replica.replicate(new Topic("empty"), PoolOptions.defaults());
  }

  private Database joinPrivateDatabase() {
    Database created = ApiBridge.createPrivateDatabase(team.ann.pleach(), "ann");
    return bob.pleach().join(created.members().invite(InviteTerms.of(Role.WRITE)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void awaitInSync_peerConnectsDuringTheWait_waitsForItsJoins(boolean isDuringLocalJoin) {
    TestDevice cat = team.join("cat");
    team.connect();
    team.network.partition(cat);
    CompletableFuture<Void> firstJoin = beginJoin(isDuringLocalJoin ? team.ann : bob);
    CompletableFuture<Void> lateJoin = beginJoin(cat);
    CompletionStage<Void> wait = team.ann.pleach().replica().awaitInSync();
    team.network.pass(Duration.ofSeconds(3));
    team.network.heal();
    team.network.pass(Duration.ofSeconds(20));

    firstJoin.complete(null);
    team.network.pass(Duration.ofSeconds(3));
    assertThat(wait).isNotDone();

    lateJoin.complete(null);
    team.network.await(wait);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 8})
  @Tag("long")
  void awaitInSync_peersKeepConnecting_waitsOnlyForTheFirstEight(int localJoins) {
    team.connect();
    CompletableFuture<Void> join = beginJoin(bob);
    CompletionStage<Void> wait = team.ann.pleach().replica().awaitInSync();
    network.pass(Duration.ofSeconds(1));
    for (int i = 0; i < localJoins; i++) {
      team.database(team.ann).createCollection("collection" + i);
      network.pass(Duration.ofSeconds(1));
      CompletableFuture<Void> localJoin = beginJoin(team.ann);
      endJoin(join);
      join = beginJoin(bob);
      endJoin(localJoin);
    }

    for (int peer = 1; peer <= 9; peer++) {
      TestDevice device = network.device("peer" + peer);
      device.pleach().join(team.invite(device.name(), Role.WRITE));
      CompletableFuture<Void> nextJoin = beginJoin(device);
      network.pass(Duration.ofSeconds(3));
      endJoin(join);

      assertThat(wait.toCompletableFuture().isDone()).as("peer %d", peer).isEqualTo(peer > 8);
      join = nextJoin;
    }
  }

  @Test
  void awaitInSync_peerReconnectsDuringTheWait_waitsForItsJoins() {
    TestDevice cat = team.join("cat");
    team.connect();
    CompletableFuture<Void> firstJoin = beginJoin(bob);
    CompletableFuture<Void> lateJoin = beginJoin(cat);
    CompletionStage<Void> wait = team.ann.pleach().replica().awaitInSync();
    network.pass(Duration.ofSeconds(1));
    network.partition(cat);
    network.pass(Duration.ofSeconds(1));
    network.heal();
    network.pass(Duration.ofSeconds(20));

    endJoin(firstJoin);
    assertThat(wait).isNotDone();

    endJoin(lateJoin);
    assertThat(wait).isCompleted();
  }

  @Test
  void awaitInSync_onlyPeerDisconnects_waitsForItsWrite() {
    team.connect();
    till.insertOne(Document.of("_id", 2));
    CompletionStage<Void> wait = team.ann.pleach().replica().awaitInSync();
    network.partition(bob);
    network.pass(Duration.ofSeconds(90));
    assertThat(wait).isNotDone();

    network.heal();
    network.await(wait);
    assertThat(team.collection(team.ann, "till").findById(2)).isPresent();
  }

  @Test
  void awaitInSync_newPeerFallsSilentAfterTheTransfer_endsAfterAMinute() {
    network.setFrameDelay(Duration.ofMillis(200), Duration.ofMillis(200));
    CompletionStage<Void> wait = replica.awaitInSync();
    network.heal();
    while (network.await(replica.status()).peers().stream()
        .noneMatch(peer -> peer.isInSync() && !peer.shared().isEmpty())) {
      network.pass(Duration.ofMillis(50));
    }
    network.pauseConnections(Duration.ofMinutes(10));

    network.pass(Duration.ofSeconds(70));

    assertThat(wait).isCompleted();
    assertThat(team.collection(team.ann, "till").findById(1)).isPresent();
  }

  private void endJoin(CompletableFuture<Void> join) {
    join.complete(null);
    network.pass(Duration.ofSeconds(3));
  }

  private static CompletableFuture<Void> beginJoin(TestDevice device) {
    CompletableFuture<Void> join = new CompletableFuture<>();
    device.pleach().replica().internal().syncStates().trackJoin(join);
    return join;
  }

  @Tag("long")
  @Test
  @Tag("extended")
  void awaitInSync_peerWithAnInterruptedJoin_waitsForItsCollections() {
    for (int frames = 5; frames < 30; frames++) {
      try (Team team = new Team(true)) {
        TestDevice bob = team.join("bob");
        TestDevice phone = team.network.device("phone");
        team.database(team.ann).members().addRecoveryLink(_ -> {});
        phone.pleach().join(team.database(team.ann).members().inviteOwnDevice(Optional.empty()));
        team.network.meet(phone, team.ann, frames);
        team.network.disconnectAll();
        team.network.pass(Duration.ofSeconds(3));
        team.network.heal();
        team.network.partition(bob, phone);

        team.network.await(bob.pleach().replica().awaitInSync());
        team.network.disconnectAll();

        assertThat(team.collection(phone, "till").countDocuments()).as("%d frames", frames).isOne();
      }
    }
  }
}
