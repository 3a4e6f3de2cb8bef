package dev.pleach.port.support.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.port.support.internal.ServerLocator.Location;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Uses only addresses and reserved names, so that no test asks a name server. */
class ServerLocatorTest {
  private final ServerLocator locator = new ServerLocator();

  @ParameterizedTest
  @CsvSource({
    "localhost, THIS_COMPUTER",
    "Bucket.LocalHost., THIS_COMPUTER",
    "127.0.0.1, THIS_COMPUTER",
    "127.8.9.10, THIS_COMPUTER",
    "0.0.0.0, THIS_COMPUTER",
    "[::1], THIS_COMPUTER",
    "[::ffff:127.0.0.1], THIS_COMPUTER",
    "host.docker.internal, THIS_COMPUTER",
    "203.0.113.7, ELSEWHERE",
    "[2001:db8::7], ELSEWHERE",
    "[no:address], UNKNOWN"
  })
  void locate_host_returnsItsLocation(String host, Location expected) {
    assertThat(locator.locate(host)).isEqualTo(expected);
  }

  @Test
  void locate_addressOfEachNetworkInterface_isThisComputer() throws IOException {
    assertThat(NetworkInterface.networkInterfaces().flatMap(NetworkInterface::inetAddresses))
        .isNotEmpty()
        .allMatch(own -> locator.locate(own.getHostAddress()) == Location.THIS_COMPUTER);
  }

  @ParameterizedTest
  @CsvSource({
    "eth0, 172.17.0.1, true",
    "eth0, 172.17.0.2, false",
    "br0, 172.17.0.2, false",
    "docker0, 172.17.255.2, true",
    "br-0123456789ab, 172.17.0.2, true",
    "docker0, 172.16.0.2, false",
    "docker0, ::ac11:2, false"
  })
  void isOwn_neighbourInTheSubnet_countsOnlyInAVirtualNetwork(
      String network, String address, boolean expected) {
    InetAddress own = InetAddress.ofLiteral("172.17.0.1");

    assertThat(ServerLocator.isOwn(InetAddress.ofLiteral(address), network, own, 16))
        .isEqualTo(expected);
  }
}
