package dev.pleach.adapter.libp2p;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.libp2p.internal.socket.NameResolver;
import dev.pleach.port.PeerAddress;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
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

  private static TestNode nodeWithRecords(
      int seed, Libp2pOptions options, Map<String, List<String>> records) {
    TestNode node =
        new TestNode(
            seed,
            options,
            new NameResolver() {
              @Override
              public InetAddress[] lookUp(String name) {
                return BOTH.clone();
              }

              @Override
              public List<String> lookUpText(String name) {
                return records.getOrDefault(name, List.of());
              }
            });
    node.transport.start(node);
    return node;
  }

  @Test
  void dial_relayAtDnsAddr_followsNestedRecordsOfThePeer() throws Exception {
    try (TestNode relay =
        TestNode.listening(3, Libp2pOptions.defaults().asRelay(), "/ip4/127.0.0.1/tcp/0")) {
      String id = "/p2p/" + relay.id();
      String circuit = "/dnsaddr/a.test" + id + "/p2p-circuit";
      Map<String, List<String>> records =
          Map.of(
              "_dnsaddr.a.test",
              List.of(
                  "other",
                  "dnsaddr=/unknown",
                  "dnsaddr=/dnsaddr/a.test" + id,
                  "dnsaddr=/dnsaddr/b.test" + id),
              "_dnsaddr.b.test",
              List.of(
                  "dnsaddr=" + relay.address().text().replace("/ip4/127.0.0.1", "/ip6/::1"),
                  "dnsaddr=" + relay.address().text()));
      try (TestNode alice = nodeWithRecords(1, Libp2pOptions.defaults(), records);
          TestNode bob =
              nodeWithRecords(
                  2, Libp2pOptions.defaults().withListen(new PeerAddress(circuit)), records)) {
        await().until(bob.host::isReserved);
        assertThatThrownBy(
                () ->
                    TestNode.get(
                        alice.transport.dial(new PeerAddress("/dnsaddr/a.test/p2p/" + bob.id()))))
            .hasMessageContaining("no TXT record");
        assertThat(
                TestNode.get(alice.transport.dial(new PeerAddress(circuit + "/p2p/" + bob.id()))))
            .isEqualTo(bob.id());
      }
    }
  }
}
