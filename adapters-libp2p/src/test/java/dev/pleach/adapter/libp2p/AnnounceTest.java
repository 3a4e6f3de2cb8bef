package dev.pleach.adapter.libp2p;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.port.PeerAddress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the addresses that are announced instead of the socket addresses. None of the announced
 * addresses is dialled.
 */
@Tag("integration")
class AnnounceTest {
  private static final String PUBLIC = "/dns/node.example/tcp/443/wss";

  private static Libp2pOptions announcing(String address) {
    return Libp2pOptions.defaults().withAnnounce(new PeerAddress(address));
  }

  @ParameterizedTest
  @CsvSource({
    "wss://node.example, /dns/node.example/tcp/443/wss",
    "HTTPS://Node.Example/, /dns/node.example/tcp/443/wss",
    "ws://node.example, /dns/node.example/tcp/80/ws",
    "wss://node.example:8443/a/b, /dns/node.example/tcp/8443/wss/http-path/a%2Fb",
    "wss://node.example/my%20app/, /dns/node.example/tcp/443/wss/http-path/my%20app%2F",
    "wss://node.example/p2p/app, /dns/node.example/tcp/443/wss/http-path/p2p%2Fapp",
    "tcp://203.0.113.7:4001, /ip4/203.0.113.7/tcp/4001",
    "tcp://[2001:db8::1]:4001, /ip6/2001:db8::1/tcp/4001",
    "/dns4/node.example/tcp/443/tls/ws, /dns4/node.example/tcp/443/tls/ws"
  })
  void withAnnounce_urlOrMultiaddr_convertsToMultiaddr(String given, String expected) {
    assertThat(announcing(given).withoutMdns().announce())
        .containsExactly(new PeerAddress(expected));
  }

  @ParameterizedTest
  @CsvSource({
    "node.example:443, wss://node.example:443 for WebSocket",
    "203.0.113.7:4001, tcp://203.0.113.7:4001 for plain TCP",
    "tcp://node.example, tcp://node.example:4001",
    "wss://node.example:70000, not a port",
    "wss://user@node.example, such as wss://",
    "/dns/node.example, such as wss://",
    "/ip4/0.0.0.0/tcp/4001, that others dial",
    "/dns/node.example/tcp/0, that others dial"
  })
  void withAnnounce_undialableAddress_throwsWithRemedy(String given, String remedy) {
    assertThatThrownBy(() -> announcing(given))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("'" + given + "'", remedy);
  }

  @Test
  void announcedAddress_replacesSocketAddress_exceptOnLocalNetwork() throws Exception {
    try (TestNode alice = TestNode.started(1, announcing(PUBLIC));
        TestNode bob = TestNode.started(2)) {
      assertThat(alice.transport.listenAddresses())
          .containsExactly(new PeerAddress(PUBLIC + "/p2p/" + alice.id()));
      Multiaddr socket = alice.host.localListenAddresses().get(0);
      assertThat(TestNode.get(bob.transport.dial(new PeerAddress(socket.toString()))))
          .isEqualTo(alice.id());
      await().until(() -> bob.host.identified(alice.id()).isPresent());
      assertThat(bob.host.identified(alice.id()).orElseThrow().listenAddresses())
          .containsExactly(Multiaddr.parse(PUBLIC));
      assertThat(alice.transport.canFollow(bob.address()))
          .as("a hint that points to its own machine")
          .isFalse();
    }
  }

  @Test
  void announcedAddress_withPeerId_requiresOwnPeerId() {
    String withPeerId;
    try (TestNode alice = TestNode.started(1)) {
      withPeerId = PUBLIC + "/p2p/" + alice.id();
    }
    try (TestNode alice = TestNode.started(1, announcing(withPeerId))) {
      assertThat(alice.transport.listenAddresses()).containsExactly(new PeerAddress(withPeerId));
    }
    assertThatThrownBy(() -> TestNode.started(2, announcing(withPeerId)))
        .hasMessageContainingAll(withPeerId, "omit /p2p/");
  }
}
