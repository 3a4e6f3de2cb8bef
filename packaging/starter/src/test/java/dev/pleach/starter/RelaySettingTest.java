package dev.pleach.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.libp2p.Libp2pOptions;
import dev.pleach.adapter.libp2p.Libp2pTransports;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.SigningKey;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.DatabaseAnnouncement;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.RelayAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the relay setting with a restricted relay on loopback. The devices have no socket of their
 * own.
 */
@Tag("integration")
class RelaySettingTest {
  private static final String TOKEN = "0123456789abcdef0123456789abcdef";
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @TempDir private Path folder;
  private final List<Pleach> nodes = new ArrayList<>();
  private Pleach server;
  private String address;
  private String relay;

  @BeforeEach
  void startRelay() {
    Libp2pOptions libp2p =
        Libp2pOptions.defaults()
            .asRelay()
            .withRelayTokens(TOKEN)
            .withListen(new PeerAddress("/ip4/127.0.0.1/tcp/0"));
    server =
        open("server", options -> options.transport(key -> Libp2pTransports.create(key, libp2p)));
    address = server.replica().listenAddresses().get(0).text();
    relay = address + "/relay-token/" + TOKEN;
  }

  @AfterEach
  void closeNodes() {
    nodes.forEach(Pleach::close);
  }

  private Pleach open(String name, Consumer<PleachOptions.Builder> configuration) {
    Pleach node = Pleach.open(folder.resolve(name), configuration);
    nodes.add(node);
    return node;
  }

  private Pleach open(String name) {
    return open(name, options -> options.listen());
  }

  private Pleach openWithRelay(String name) {
    return open(name, options -> options.listen().relay(relay));
  }

  private CompletableFuture<PeerId> dial(Pleach from, Pleach to) {
    return from.replica()
        .connect(new PeerAddress(address + "/p2p-circuit/p2p/" + to.replica().peerId()))
        .toCompletableFuture();
  }

  private static String otherRelay(int number) {
    byte[] seed = new byte[32];
    seed[0] = (byte) number;
    return "/ip4/127.0.0.1/tcp/0/p2p/" + new PeerId(SigningKey.ofSeed(seed).publicKey());
  }

  @Test
  @Tag("long")
  void invitees_inviterIsAway_reachEachOtherAndInviteOthers() {
    Pleach alice = openWithRelay("alice");
    String link = ApiBridge.createDatabase(alice).invite().link();
    alice.close();

    Database bobs = open("bob").join(link);
    bobs.createCollection("notes");
    open("carol").join(link).awaitCollection("notes", TIMEOUT);
    open("dave", options -> options.listen().findsPeers(false))
        .join(bobs.invite().link())
        .awaitCollection("notes", TIMEOUT);
  }

  @Test
  void setRelay_relayIsAlreadyConnected_makesTheDeviceReachableUntilCleared() {
    Pleach alice = open("alice");
    Pleach bob = open("bob");
    alice.replica().connect(new PeerAddress(address)).toCompletableFuture().join();

    alice.setRelay(relay);
    await().untilAsserted(() -> assertThat(dial(bob, alice)).succeedsWithin(TIMEOUT));

    alice.clearRelays();
    assertThat(alice.replica().listenAddresses()).isEmpty();
    assertThatThrownBy(dial(open("carol"), alice)::join).hasMessageContaining("could not reach");
  }

  @Test
  void relay_afterRestart_isStoredAndAddsToTheListeners() {
    openWithRelay("alice").close();
    Pleach alice = open("alice", options -> options.listen("/ip4/127.0.0.1/tcp/0"));

    assertThat(alice.relays()).containsExactly(RelayAddress.parse(relay));
    assertThat(alice.replica().listenAddresses()).hasSize(2);
  }

  @Test
  void invite_ofInvitee_namesHostAndRelayButNoHostingToken() {
    server.hostFor(
        new HostTerms(
            (peer, token) -> CompletableFuture.completedFuture(Optional.of(token)), 1_000_000, 1));
    String value = relay + "/host-token/secret";
    Database alices =
        ApiBridge.createDatabase(open("alice", options -> options.listen().relay(value)));
    assertThat(alices.hostAt(value).name()).isEqualTo("secret");
    Pleach bob = open("bob");

    Invite invite = bob.join(alices.invite().link()).invite();

    assertThat(invite.peers())
        .extracting(PeerAddress::text)
        .containsExactly(address, address + "/p2p-circuit/p2p/" + bob.replica().peerId(), relay);
    assertThat(alices.invite().peers().toString()).doesNotContain("secret");
    assertThat(invite.toString()).doesNotContain(TOKEN);
    assertThat(bob.replica().canDial(new PeerAddress(relay))).isFalse();
  }

  @Test
  void relayOfInvite_belongsOnlyToItsDatabase() {
    Invite invite = ApiBridge.createDatabase(openWithRelay("alice")).invite();
    try (Pleach bob = open("bob")) {
      bob.join(invite);
    }
    Pleach bob = open("bob");

    assertThat(bob.relays()).containsExactly(RelayAddress.parse(relay));
    assertThat(ApiBridge.createDatabase(bob).invite().peers().toString()).doesNotContain(TOKEN);
    bob.leaveDatabase(invite.database(), UnsentChanges.DISCARD);
    await().until(() -> bob.relays().isEmpty());
  }

  @Test
  void join_manyOrInvalidRelays_keepsTheOwnRelayAndTheLimit() {
    Pleach alice = openWithRelay("alice");
    List<PeerAddress> entries = new ArrayList<>();
    entries.add(new PeerAddress("/relay-token/"));
    entries.add(new PeerAddress(relay + "wrong"));
    for (int i = 0; i < 6; i++) {
      entries.add(new PeerAddress(otherRelay(i) + "/relay-token/" + TOKEN));
    }
    alice.setOnline(false);

    alice.join(new Invite(DatabaseId.of(new byte[32]), entries));

    assertThat(alice.relays()).hasSize(4).startsWith(RelayAddress.parse(relay));
  }

  @Test
  @Tag("long")
  void announce_restrictedRelay_omitsTheToken() {
    Pleach alice = openWithRelay("alice");
    CompletableFuture<DatabaseAnnouncement> received = new CompletableFuture<>();
    server.watchAnnouncements(alice.replica().peerId(), received::complete);
    ApiBridge.createDatabase(alice).announce();

    await().until(received::isDone);
    assertThat(received.join().invite().peers().toString())
        .contains("/p2p-circuit")
        .doesNotContain(TOKEN);
  }

  @Test
  void join_discoveryIsDisabled_usesNoRelay() {
    Pleach bob = open("bob", options -> options.listen().findsPeers(false));
    bob.join(ApiBridge.createDatabase(openWithRelay("alice")).invite());

    assertThat(bob.relays()).isEmpty();
  }

  @Test
  void setRelay_invalidAddress_failsWithoutRevealingTheToken() {
    for (String invalid :
        List.of(
            "",
            "example.org",
            "/dns/example.org/tcp/4001",
            address + "x",
            address + "/relay-token/short",
            address + "/p2p-circuit/p2p/x",
            address.replace("127.0.0.1", "1".repeat(400)))) {
      assertThatThrownBy(() -> server.setRelay(invalid + "/host-token/" + TOKEN))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageNotContaining(TOKEN);
    }
  }
}
