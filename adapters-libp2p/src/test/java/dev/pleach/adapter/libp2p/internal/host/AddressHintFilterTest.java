package dev.pleach.adapter.libp2p.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.address.TcpTarget;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests which address hints from untrusted peers may be dialled. No address is actually dialled.
 */
class AddressHintFilterTest {
  private static final String PUBLIC_IP = "198.51.100.7";
  private static final String PRIVATE_IP = "192.168.1.2";
  private static final String LOOPBACK_IP = "127.0.0.1";

  private final Queue<Runnable> lookUps = new ArrayDeque<>();
  private final AddressHintFilter filter =
      new AddressHintFilter(AddressHintFilterTest::lookUp, lookUps::add);

  private static InetAddress[] lookUp(String name) throws UnknownHostException {
    return switch (name) {
      case "home.example" ->
          new InetAddress[] {InetAddress.getByName(PUBLIC_IP), InetAddress.getByName(PRIVATE_IP)};
      case "node.example" -> new InetAddress[] {InetAddress.getByName(PUBLIC_IP)};
      case "nobody.example" -> throw new UnknownHostException(name);
      default -> new InetAddress[] {InetAddress.getByName(name)};
    };
  }

  private boolean mayDial(String host, String... peers) {
    try {
      TcpTarget target = Multiaddr.parse(host + "/tcp/4001").tcpTarget().orElseThrow();
      List<InetSocketAddress> sockets =
          Arrays.stream(peers).map(peer -> new InetSocketAddress(peer, 1)).toList();
      sockets.forEach(filter::onConnected);
      boolean isAllowed = filter.mayDial(target);
      sockets.forEach(filter::onDisconnected);
      return isAllowed;
    } catch (WireFault e) {
      throw new AssertionError(e);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "/ip4/203.0.113.9, true, true, true",
    "/ip6/2001:db8::1, true, true, true",
    "/ip4/10.1.2.3, false, true, true",
    "/ip4/172.16.0.1, false, true, true",
    "/ip4/100.64.0.1, false, true, true",
    "/ip6/fd00::1, false, true, true",
    "/ip4/127.0.0.1, false, false, true",
    "/ip4/0.0.0.0, false, false, true",
    "/ip6/::1, false, false, true",
    "/ip6/::ffff:127.0.0.1, false, false, true",
    "/ip4/169.254.1.1, false, false, false",
    "/ip6/fe80::1, false, false, false",
    "/ip4/224.0.0.1, false, false, false",
  })
  void mayDial_requiresAtLeastDistanceOfFarthestPeer(
      String host, boolean withPublicPeer, boolean withPrivatePeers, boolean withLoopbackPeers) {
    assertThat(mayDial(host, LOOPBACK_IP, PRIVATE_IP, PUBLIC_IP)).isEqualTo(withPublicPeer);
    assertThat(mayDial(host, LOOPBACK_IP, PRIVATE_IP)).isEqualTo(withPrivatePeers);
    assertThat(mayDial(host, LOOPBACK_IP)).isEqualTo(withLoopbackPeers);
  }

  @ParameterizedTest
  @CsvSource({
    "/dns/home.example, /ip4/203.0.113.9, true",
    "/dns/home.example, /ip4/10.1.2.3, false",
    "/ip4/198.51.100.7, /ip4/127.0.0.1, false",
    "/ip4/192.168.1.2, /ip4/10.1.2.3, true",
    "/ip4/192.168.1.2, /ip4/127.0.0.1, false"
  })
  void isAsFarAs_comparesWithAnnouncedAddress(String own, String host, boolean expected)
      throws WireFault {
    TcpTarget ours = Multiaddr.parse(own + "/tcp/443").tcpTarget().orElseThrow();
    TcpTarget hint = Multiaddr.parse(host + "/tcp/4001").tcpTarget().orElseThrow();
    assertThat(filter.isAsFarAs(hint, ours)).isEqualTo(expected);
  }

  @Test
  void mayDial_hostName_isAllowedOnlyAfterResolution() {
    assertThat(mayDial("/dns4/node.example", PUBLIC_IP)).isFalse();
    assertThat(mayDial("/dns4/home.example", PUBLIC_IP)).isFalse();
    assertThat(mayDial("/dns/nobody.example", PUBLIC_IP)).isFalse();
    assertThat(lookUps).hasSize(3);
    lookUps.forEach(Runnable::run);
    assertThat(mayDial("/dns4/node.example", PUBLIC_IP)).isTrue();
    assertThat(mayDial("/dns4/home.example", PUBLIC_IP))
        .as("one address of the name is private")
        .isFalse();
    assertThat(mayDial("/dns/nobody.example", PUBLIC_IP)).isFalse();
    assertThat(lookUps).as("looked up once").hasSize(3);
  }
}
