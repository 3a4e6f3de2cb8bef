package dev.pleach.adapter.libp2p.internal.address;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the classification of IP addresses by {@link IpAddresses}. No address is dialled. */
class IpAddressesTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "0.0.0.0",
        "10.1.2.3",
        "100.64.0.1",
        "100.127.255.255",
        "127.0.0.1",
        "169.254.169.254",
        "172.16.0.1",
        "172.31.255.255",
        "192.0.2.1",
        "192.168.1.1",
        "198.18.0.1",
        "198.51.100.1",
        "203.0.113.1",
        "224.0.0.251",
        "255.255.255.255",
        "::",
        "::1",
        "::ffff:10.0.0.1",
        "64:ff9b::a00:1",
        "2001:db8::1",
        "2002:a00:1::1",
        "fc00::1",
        "fd12::1",
        "fe80::1",
        "ff02::fb"
      })
  void isPublic_specialPurposeAddress_returnsFalse(String ip) throws UnknownHostException {
    assertThat(IpAddresses.isPublic(InetAddress.getByName(ip))).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "1.1.1.1",
        "11.0.0.0",
        "51.0.0.2",
        "100.128.0.1",
        "172.32.0.1",
        "192.169.0.1",
        "223.255.255.255",
        "2001:4860:4860::8888",
        "2a00::1",
        "3fff::1"
      })
  void isPublic_globalAddress_returnsTrue(String ip) throws UnknownHostException {
    assertThat(IpAddresses.isPublic(InetAddress.getByName(ip))).isTrue();
  }

  /**
   * An untrusted peer cannot direct a dial to this machine itself or to a network that this machine
   * is not on.
   */
  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1", "127.0.0.2", "::1", "1.1.1.1", "169.254.169.254"})
  void isOnLocalSubnet_loopbackPublicOrLinkLocal_returnsFalse(String ip)
      throws UnknownHostException {
    assertThat(IpAddresses.isOnLocalSubnet(InetAddress.getByName(ip))).isFalse();
  }

  @Test
  void haveSamePrefix_comparesBitByBit() throws Exception {
    InetAddress ours = InetAddress.getByName("10.1.128.7");
    assertThat(IpAddresses.haveSamePrefix(ours, InetAddress.getByName("10.1.255.1"), 17)).isTrue();
    assertThat(IpAddresses.haveSamePrefix(ours, InetAddress.getByName("10.1.127.1"), 17)).isFalse();
    assertThat(IpAddresses.haveSamePrefix(ours, InetAddress.getByName("10.1.127.1"), 16)).isTrue();
    assertThat(IpAddresses.haveSamePrefix(ours, InetAddress.getByName("10.1.128.7"), 32)).isTrue();
    assertThat(IpAddresses.haveSamePrefix(ours, InetAddress.getByName("10.1.128.6"), 32)).isFalse();
    assertThat(IpAddresses.haveSamePrefix(ours, InetAddress.getByName("2001:db8::1"), 0)).isFalse();
  }
}
