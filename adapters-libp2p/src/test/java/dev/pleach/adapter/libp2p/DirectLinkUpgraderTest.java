package dev.pleach.adapter.libp2p;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.libp2p.Libp2pOptions.Limit;
import dev.pleach.adapter.libp2p.internal.address.IpAddresses;
import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.bytes.Varint;
import dev.pleach.adapter.libp2p.internal.nat.AutoNat;
import dev.pleach.adapter.libp2p.internal.stream.Link;
import dev.pleach.port.PeerAddress;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests how relayed peers establish a direct connection. All nodes use loopback, which some tests
 * treat as a public address. {@code NatTraversalTest} in the verification module tests with real
 * routers.
 */
@Timeout(180)
@Tag("integration")
class DirectLinkUpgraderTest {
  private static final Libp2pOptions DEFAULTS = Libp2pOptions.defaults();
  private static final Predicate<InetAddress> ANY = ip -> true;

  private static TestNode node(int seed, Libp2pOptions options, Predicate<InetAddress> isDialable) {
    TestNode node = new TestNode(seed, options, InetAddress::getAllByName, isDialable);
    node.transport.start(node);
    return node;
  }

  private static Libp2pOptions atRelay(TestNode relay) {
    return DEFAULTS.withListen(new PeerAddress(relay.address().text() + "/p2p-circuit"));
  }

  private static boolean isDirect(TestNode from, TestNode to) {
    return from.host.link(to.id()).filter(link -> !link.isRelayed()).isPresent();
  }

  @Test
  void relayedDialer_withPublicAddress_isUpgradedToDirectLink() throws Exception {
    try (TestNode relay = TestNode.started(1, DEFAULTS.asRelay());
        TestNode bob = node(2, atRelay(relay), ANY);
        TestNode alice = TestNode.started(3)) {
      await().until(bob.host::isReserved);
      TestNode.RecordedConnection first = alice.dial(bob);
      await().until(() -> isDirect(alice, bob) && isDirect(bob, alice));
      TestNode.await(first.closed);
      TestNode.await(alice.connected).connection.send(new byte[] {7});
      TestNode.await(TestNode.await(bob.connected).closed);
      assertThat(TestNode.await(bob.connected).nextFrame()).containsExactly(7);
    }
  }

  /** An untrusted peer cannot make a node dial the node's own machine. */
  @Test
  void addressesThatAreNotPublic_areNotDialled() throws Exception {
    Set<InetAddress> checked = ConcurrentHashMap.newKeySet();
    Predicate<InetAddress> recordingFilter =
        ip -> {
          checked.add(ip);
          return IpAddresses.isPublic(ip);
        };
    try (TestNode relay = TestNode.started(1, DEFAULTS.asRelay());
        TestNode bob = node(2, atRelay(relay), recordingFilter);
        TestNode alice = TestNode.started(3)) {
      await().until(bob.host::isReserved);
      checked.clear();
      TestNode.RecordedConnection first = alice.dial(bob);
      await().until(() -> checked.contains(InetAddress.getLoopbackAddress()));
      first.connection.send(new byte[] {7});
      assertThat(TestNode.await(bob.connected).nextFrame()).containsExactly(7);
      assertThat(isDirect(alice, bob)).isFalse();
    }
  }

  // ---- AutoNAT

  private static final String REFUSED = "0801" + "1a02" + "0865";

  /**
   * Asks a relay to dial the peer at the given addresses, and returns the response in hexadecimal.
   */
  private static String requestDialBack(TestNode relay, TestNode peer, List<String> addresses)
      throws Exception {
    peer.dial(relay);
    StringBuilder inner =
        new StringBuilder("0a26" + HexFormat.of().formatHex(peer.id().multihash()));
    for (String address : addresses) {
      String addressHex = HexFormat.of().formatHex(Multiaddr.parse(address).encode());
      inner.append("12").append(length(addressHex.length() / 2)).append(addressHex);
    }
    String dial = "0a" + length(inner.length() / 2) + inner;
    byte[] message = HexFormat.of().parseHex("0800" + "12" + length(dial.length() / 2) + dial);
    StreamRecorder response = new StreamRecorder();
    Link link = peer.host.link(relay.id()).orElseThrow();
    link.execute(
        () ->
            link.open(
                List.of(AutoNat.ID),
                false,
                stream -> response.sendAndStayOpen(stream, Varint.prefixed(message))));
    await().until(() -> response.remoteClosed);
    return HexFormat.of().formatHex(response.received()).substring(2);
  }

  private static String length(int size) {
    return HexFormat.of().toHexDigits((byte) size);
  }

  @Test
  void autoNat_dialsOnlyTheRequestersIpAddress() throws Exception {
    try (TestNode relay = node(1, DEFAULTS.asRelay().withListen(TestNode.LOOPBACK), ANY);
        TestNode bob = TestNode.started(2)) {
      String own = bob.address().text().replaceAll("/p2p/.*", "");
      assertThat(requestDialBack(relay, bob, List.of(own)))
          .startsWith("0801")
          .contains("0800" + "1a08");
      assertThat(bob.host.link(relay.id()).orElseThrow().isDialer()).isTrue();
    }
    try (TestNode relay = node(1, DEFAULTS.asRelay().withListen(TestNode.LOOPBACK), ANY);
        TestNode bob = TestNode.started(2)) {
      String foreignAddress =
          bob.address().text().replaceAll("/p2p/.*", "").replace("0.0.1", "0.0.2");
      assertThat(requestDialBack(relay, bob, List.of(foreignAddress))).isEqualTo(REFUSED);
    }
  }

  /** The number of dialled addresses from an untrusted peer does not exceed the limits. */
  @Test
  void autoNat_moreAddressesThanLimit_dialsOnlyUpToLimit() throws Exception {
    for (Limit limit :
        new Limit[] {Limit.DIRECT_ADDRESSES_MAX, Limit.DIRECT_DIALS_PER_MINUTE_MAX}) {
      Libp2pOptions options =
          DEFAULTS
              .asRelay()
              .withListen(TestNode.LOOPBACK)
              .withLimit(limit, 1)
              .withLimit(Limit.SET_UP_MILLIS_MAX, 1_000);
      try (TestNode relay = node(1, options, ANY);
          TestNode bob = TestNode.started(2);
          ServerSocket first = new ServerSocket(0, 2, InetAddress.getLoopbackAddress());
          ServerSocket second = new ServerSocket(0, 2, InetAddress.getLoopbackAddress())) {
        requestDialBack(relay, bob, List.of(address(first), address(second)));
        try (Socket dialled = first.accept()) {
          assertThat(dialled.isConnected()).isTrue();
        }
        second.setSoTimeout(1);
        assertThatThrownBy(second::accept).isInstanceOf(SocketTimeoutException.class);
      }
    }
  }

  private static String address(ServerSocket socket) {
    return "/ip4/127.0.0.1/tcp/" + socket.getLocalPort();
  }

  @Test
  void autoNat_loopbackAddress_isRefused() throws Exception {
    try (TestNode relay = TestNode.started(1, DEFAULTS.asRelay());
        TestNode bob = TestNode.started(2)) {
      String own = bob.address().text().replaceAll("/p2p/.*", "");
      assertThat(requestDialBack(relay, bob, List.of(own))).isEqualTo(REFUSED);
    }
  }
}
