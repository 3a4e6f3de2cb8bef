package dev.pleach.adapter.libp2p;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import java.io.IOException;
import java.net.Authenticator;
import java.net.InetAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests dialling through the proxy of Java's system properties. */
@Timeout(60)
@Tag("integration")
class ProxyDialTest {
  @AfterEach
  void clearSettings() {
    Authenticator.setDefault(null);
    Stream.of("https.proxyHost", "https.proxyPort", "socksProxyHost", "socksProxyPort")
        .forEach(System::clearProperty);
  }

  private static void use(String prefix, TestProxy proxy) {
    System.setProperty(prefix + "Host", "127.0.0.1");
    System.setProperty(prefix + "Port", "" + proxy.port());
  }

  /** Returns a node that can resolve only the name {@code direct.test}. */
  private static TestNode dialer() {
    TestNode node =
        new TestNode(
            1,
            Libp2pOptions.defaults(),
            name -> {
              if (!name.equals("direct.test")) {
                throw new UnknownHostException(name);
              }
              return new InetAddress[] {InetAddress.getLoopbackAddress()};
            });
    node.transport.start(node);
    return node;
  }

  private static PeerId dial(TestNode from, TestNode to, String name) throws Exception {
    return TestNode.get(
        from.transport.dial(
            new PeerAddress(to.address().text().replace("/ip4/127.0.0.1", "/dns/" + name))));
  }

  @ParameterizedTest
  @CsvSource({
    "https.proxy, '', false",
    "https.proxy, /ws, true",
    "socksProxy, '', true",
    "socksProxy, /ws, false"
  })
  void dial_onlyTheProxyKnowsTheName_connects(String prefix, String suffix, boolean needsPassword)
      throws Exception {
    try (TestProxy proxy = new TestProxy(needsPassword);
        TestNode alice = dialer();
        TestNode bob =
            TestNode.listening(2, Libp2pOptions.defaults(), "/ip4/127.0.0.1/tcp/0" + suffix)) {
      use(prefix, proxy);
      AtomicBoolean wasAsked = new AtomicBoolean();
      Authenticator.setDefault(
          new Authenticator() {
            @Override
            protected PasswordAuthentication getPasswordAuthentication() {
              wasAsked.set(true);
              return new PasswordAuthentication("user", "secret".toCharArray());
            }
          });

      assertThat(dial(alice, bob, "node.test")).isEqualTo(bob.id());
      assertThat(proxy.requestedHosts).containsOnly("node.test");
      assertThat(wasAsked.get()).isEqualTo(needsPassword);
      assertThat(
              alice
                  .host
                  .link(bob.id())
                  .orElseThrow()
                  .socketAddress()
                  .getAddress()
                  .isLoopbackAddress())
          .as("the peer counts as local")
          .isFalse();
    }
  }

  @Test
  void dial_proxyRefuses_dialsDirectlyOnlyIfTheSelectorOffersThat() throws Exception {
    try (TestProxy proxy = new TestProxy(true);
        TestNode alice = dialer();
        TestNode bob = TestNode.listening(2, Libp2pOptions.defaults(), "/ip4/127.0.0.1/tcp/0")) {
      use("https.proxy", proxy);
      assertThatThrownBy(() -> dial(alice, bob, "direct.test"))
          .hasMessageContainingAll("proxy 127.0.0.1:" + proxy.port(), "407");
      assertThatThrownBy(() -> dial(alice, bob, "my_node.test"))
          .hasMessageContaining("407")
          .hasMessageNotContaining("is unknown");

      ProxySelector original = ProxySelector.getDefault();
      ProxySelector.setDefault(
          new ProxySelector() {
            @Override
            public List<Proxy> select(URI uri) {
              return List.of(original.select(uri).get(0), Proxy.NO_PROXY);
            }

            @Override
            public void connectFailed(URI uri, SocketAddress address, IOException failure) {}
          });
      try {
        assertThatThrownBy(() -> dial(alice, bob, "node.test"))
            .hasMessageContainingAll("407", "node.test is unknown");
        assertThat(dial(alice, bob, "direct.test")).isEqualTo(bob.id());
      } finally {
        ProxySelector.setDefault(original);
      }
    }
  }
}
