package dev.pleach.adapter.libp2p;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pleach.port.PeerAddress;
import java.net.InetAddress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests dialling by host name, with a fake resolver that maps names to loopback addresses. */
@Timeout(120)
@Tag("integration")
class HostNameDialTest {
  private static final InetAddress[] BOTH = {ip("127.0.0.1"), ip("::1")};

  private static InetAddress ip(String literal) {
    try {
      return InetAddress.getByName(literal);
    } catch (java.net.UnknownHostException e) {
      throw new AssertionError(e);
    }
  }

  private static TestNode nodeWithFakeResolver() {
    TestNode node = new TestNode(1, Libp2pOptions.defaults(), name -> BOTH.clone());
    node.transport.start(node);
    return node;
  }

  /**
   * The peer listens on one address of the host name, and the other address refuses connections.
   */
  @ParameterizedTest
  @CsvSource({
    "/ip4/127.0.0.1, dns",
    "/ip6/::1, dns",
    "/ip4/127.0.0.1, dns4",
    "/ip6/::1, dns6",
  })
  void dial_hostName_reachesPeerOnEitherAddress(String listenIp, String kind) throws Exception {
    try (TestNode alice = nodeWithFakeResolver();
        TestNode bob = TestNode.listening(2, Libp2pOptions.defaults(), listenIp + "/tcp/0")) {
      String dnsAddress = bob.address().text().replace(listenIp, "/" + kind + "/node.test");
      assertThat(TestNode.get(alice.transport.dial(new PeerAddress(dnsAddress))))
          .isEqualTo(bob.id());
      await().until(() -> alice.host.connections() == 1 && bob.host.connections() == 1);
    }
  }

  @Test
  void dial_dns6Name_doesNotTryIpv4() throws Exception {
    try (TestNode alice = nodeWithFakeResolver();
        TestNode bob = TestNode.listening(2, Libp2pOptions.defaults(), "/ip4/127.0.0.1/tcp/0")) {
      String dnsAddress = bob.address().text().replace("/ip4/127.0.0.1", "/dns6/node.test");
      assertThatThrownBy(() -> TestNode.get(alice.transport.dial(new PeerAddress(dnsAddress))))
          .hasMessageContaining("refused")
          .hasMessageNotContaining("127.0.0.1");
      assertThat(alice.host.connections()).isZero();
    }
  }
}
