package dev.pleach.verification.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.adapter.webrtc.WebRtcOptions;
import dev.pleach.adapter.webrtc.WebRtcTransports;
import dev.pleach.dag.Digest;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Pleach;
import dev.pleach.node.signal.SignalOptions;
import dev.pleach.node.signal.SignalServer;
import dev.pleach.node.signal.TokenKey;
import dev.pleach.port.Entropy;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Topic;
import dev.pleach.replica.PoolOptions;
import dev.pleach.replica.ReplicaStatus;
import dev.pleach.replica.ReplicationPool;
import dev.pleach.replica.SyncReason;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what the WebRTC guide says about the rooms of databases and about tokens. */
@Tag("integration")
@Tag("long")
class DatabaseRoomTest {
  private static final TokenKey KEY = TokenKey.of(new byte[32]);
  private static final long EXPIRY = 1_000;
  private static final String FOR_ALL = KEY.issue(TokenKey.ALL_ROOMS, EXPIRY, 2, "all");
  private static final String FOR_TOPIC =
      KEY.issue(TokenKey.roomOfTopic("hedge"), EXPIRY, 2, "one");

  @TempDir private Path folder;
  private final AtomicLong serverSeconds = new AtomicLong(EXPIRY);
  private final List<Pleach> devices = new ArrayList<>();
  private SignalServer server;

  @BeforeEach
  void startServer() {
    assumeTrue(WebRtcTransports.missing().isEmpty(), "the WebRTC library is missing");
    InetSocketAddress loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    server =
        SignalServer.start(SignalOptions.on(loopback, KEY), Entropy.system(), serverSeconds::get);
  }

  @AfterEach
  void close() {
    devices.forEach(Pleach::close);
    if (server != null) {
      server.close();
    }
  }

  private WebRtcOptions withQuery(String query) {
    return WebRtcOptions.defaults().withServers(URI.create(server.url() + "/" + query));
  }

  private Pleach open(WebRtcOptions webRtc, boolean findsPeers) {
    Pleach device =
        Pleach.open(
            folder.resolve("device-" + devices.size()),
            options ->
                options
                    .findsPeers(findsPeers)
                    .transport(key -> WebRtcTransports.create(key, webRtc)));
    devices.add(device);
    return device;
  }

  private static ReplicationPool joinTopic(Pleach device, String topic) {
    return device.replica().replicate(new Topic(topic), PoolOptions.defaults());
  }

  private static Optional<String> failureOf(ReplicationPool pool) {
    return pool.status().toCompletableFuture().join().unreachable();
  }

  /** Pages of earlier releases joined this topic explicitly. */
  @Test
  void join_peerWaitsInTheTopicOfEarlierPages_syncs() {
    Pleach page = open(withQuery("").withTokens(FOR_ALL), false);
    Database garden = ApiBridge.createDatabase(page);
    garden.createCollection("todos").insertOne(Document.of("_id", "hedge"));
    joinTopic(page, Digest.sha256(garden.address().getBytes(UTF_8)).hex());

    Database joined = open(withQuery("?token=" + FOR_ALL), true).join(garden.invite().link());

    var todos = joined.awaitCollection("todos", Duration.ofMinutes(1));
    await().until(() -> todos.find().toList().equals(List.of(Document.of("_id", "hedge"))));
  }

  @ParameterizedTest
  @ValueSource(strings = {"missing", "malformed", "expired", "forTopic"})
  void watchSyncState_tokenDoesNotAdmit_reportsTheRefusal(String kind) {
    String token = kind.equals("expired") ? FOR_ALL : kind.equals("forTopic") ? FOR_TOPIC : kind;
    serverSeconds.set(kind.equals("expired") ? EXPIRY + 1 : EXPIRY);
    Pleach device = open(withQuery(kind.equals("missing") ? "" : "?token=" + token), true);
    device.setOnline(false);
    Database garden = ApiBridge.createDatabase(device);
    garden.createCollection("todos").insertOne(Document.of("_id", "hedge"));
    List<SyncReason> reasons = new CopyOnWriteArrayList<>();
    // In one case, the database loses its room to further databases.
    Stream.generate(() -> ApiBridge.createDatabase(device))
        .limit(kind.equals("missing") ? 64 : 0)
        .forEach(Database::release);
    var _ = garden.watchSyncState(state -> state.reason().ifPresent(reasons::add));
    await().until(() -> reasons.contains(SyncReason.OFFLINE));

    device.setOnline(true);

    await().until(() -> reasons.contains(SyncReason.TOKEN_REFUSED));
    assertThat(device.diagnose().toJson())
        .contains("token_refused")
        .doesNotContain(FOR_ALL, FOR_TOPIC);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void syncState_tokenOnlyForExplicitTopic_reportsOnlyItsExpiry(boolean isInAddress) {
    WebRtcOptions webRtc =
        isInAddress ? withQuery("?token=" + FOR_TOPIC) : withQuery("").withTokens(FOR_TOPIC);
    Pleach device = open(webRtc, true);
    Database garden = ApiBridge.createDatabase(device);

    // The server answers in order, so it has refused the database when it admits the topic.
    ReplicationPool topic = joinTopic(device, "hedge");
    await().until(() -> failureOf(topic).isEmpty());
    assertThat(garden.syncState().reason()).contains(SyncReason.NO_ROUTE);

    serverSeconds.incrementAndGet();
    device.setOnline(false);
    device.setOnline(true);
    await().until(() -> garden.syncState().reason().equals(Optional.of(SyncReason.TOKEN_REFUSED)));
  }

  /** A page of an application with one database for each list can store many databases. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void join_databaseBeyondTheLimitIsOpenedOrAnotherIsLeft_syncs(boolean isOpened) {
    WebRtcOptions webRtc = withQuery("?token=" + FOR_ALL);
    Pleach crowded = open(webRtc, true);
    crowded.setOnline(false);
    Database garden = ApiBridge.createDatabase(crowded);
    garden.createCollection("todos").insertOne(Document.of("_id", "hedge"));
    List<Database> others =
        Stream.generate(() -> ApiBridge.createDatabase(crowded)).limit(64).toList();

    if (isOpened) {
      crowded.database(garden.id());
    } else {
      crowded.leaveDatabase(others.get(0).id());
    }
    crowded.setOnline(true);

    Database joined = open(webRtc, true).join(garden.invite().link());
    var todos = joined.awaitCollection("todos", Duration.ofMinutes(1));
    await().until(() -> todos.countDocuments() == 1);
  }

  @Test
  void join_filterOfTopicRejectsPeer_connectsOnlyToAcceptedPeer() {
    WebRtcOptions webRtc = withQuery("?token=" + KEY.issue(TokenKey.ALL_ROOMS, EXPIRY, 9, "nine"));
    Pleach accepted = open(webRtc, true);
    PeerId acceptedId = statusOf(accepted).peer();
    Pleach alice = open(webRtc, true);
    Pleach bob = open(webRtc, true);
    for (Pleach device : List.of(alice, bob)) {
      PoolOptions filter = PoolOptions.defaults().withPeers(acceptedId::equals);
      device.replica().replicate(new Topic("topic of " + statusOf(device).peer()), filter);
    }
    Database garden = ApiBridge.createDatabase(alice);
    garden.createCollection("todos").insertOne(Document.of("_id", "hedge"));

    // Alice and Bob meet in the room first, so they would connect before the accepted peer does.
    Database bobGarden = bob.join(garden.invite().link());
    accepted.join(garden.invite().link());

    var todos = bobGarden.awaitCollection("todos", Duration.ofMinutes(1));
    await().until(() -> todos.countDocuments() == 1);
    assertThat(statusOf(bob).peers()).extracting(peer -> peer.peer()).containsExactly(acceptedId);
  }

  private static ReplicaStatus statusOf(Pleach device) {
    return device.replica().status().toCompletableFuture().join();
  }

  /** A device that listens in one room, with a token for that room, works as intended. */
  @Test
  void syncState_tokenOnlyForListenAddress_reportsNoRefusal() {
    WebRtcOptions webRtc = withQuery("").withTokens(KEY.issue("our-room", EXPIRY, 2, "two"));
    Pleach listener = open(webRtc.withListen(new PeerAddress("/pleach-room/our-room")), true);
    Database garden = ApiBridge.createDatabase(listener);
    garden.createCollection("todos").insertOne(Document.of("_id", "hedge"));

    // The server has refused the room of the database before a peer can connect.
    Pleach guest = open(webRtc, false);
    guest.join(garden.invite().link()).awaitCollection("todos", Duration.ofMinutes(1));
    guest.close();

    await().until(() -> statusOf(listener).peers().isEmpty());
    assertThat(garden.syncState().reason()).isNotEqualTo(Optional.of(SyncReason.TOKEN_REFUSED));
  }

  @Test
  void replicate_databasesOccupyAllRooms_joinsTheTopic() {
    Pleach device =
        open(withQuery("?token=" + FOR_ALL).withLimit(WebRtcOptions.Limit.ROOMS_MAX, 2), true);
    ApiBridge.createDatabase(device);
    ApiBridge.createDatabase(device);

    ReplicationPool topic = joinTopic(device, "hedge");

    await().untilAsserted(() -> assertThat(failureOf(topic)).isEmpty());
  }
}
