package dev.pleach.node.signal;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that clients are identified by their real address, regardless of the headers that the
 * clients send.
 */
class ClientAddressKeyTest {
  private static String forwarded(String... headers) {
    return ClientAddressKey.forwarded(List.of(headers), "proxy");
  }

  private static String direct(String address) throws UnknownHostException {
    return ClientAddressKey.of(InetAddress.getByName(address));
  }

  @Test
  void forwarded_severalEntries_usesLastEntry() throws UnknownHostException {
    String real = direct("203.0.113.7");
    assertThat(forwarded("203.0.113.7")).isEqualTo(real);
    assertThat(forwarded("1.1.1.1, 203.0.113.7")).isEqualTo(real);
    assertThat(forwarded("1.1.1.1", "203.0.113.7")).as("a separate header").isEqualTo(real);
    assertThat(forwarded("203.0.113.7:5555")).isEqualTo(real);
  }

  @Test
  void forwarded_sameIpv6Network_returnsSameKey() throws UnknownHostException {
    String real = direct("2001:db8:1:2::1");
    assertThat(forwarded("2001:db8:1:2:ffff::9")).isEqualTo(real);
    assertThat(forwarded("[2001:db8:1:2:ffff::9]:5555")).isEqualTo(real);
    assertThat(forwarded("2001:db8:1:3::1")).isNotEqualTo(real);
  }

  @Test
  void forwarded_invalidAddress_returnsProxyKey() {
    assertThat(forwarded()).isEqualTo("proxy");
    for (String bad : List.of("", "unknown", "host.example", "x".repeat(8_000), "1.2.3", "[::1")) {
      assertThat(forwarded(bad)).as(bad).isEqualTo("proxy");
    }
  }
}
