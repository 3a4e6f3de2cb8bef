package dev.pleach.adapter.libp2p.internal.address;

import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.util.Arrays;

/**
 * Classifies IP addresses as public, special-purpose or on a local network of this machine.
 *
 * <p>An address from an untrusted peer is dialled only if the address is public or is on a network
 * that this node shares with the peer. Otherwise the peer could make this node connect to internal
 * machines.
 */
public final class IpAddresses {
  /** The prefixes of the networks whose addresses are not public (RFC 6890 and others). */
  private static final String[] NON_PUBLIC_NETWORKS = {
    "0.0.0.0/8",
    "10.0.0.0/8",
    "100.64.0.0/10",
    "127.0.0.0/8",
    "169.254.0.0/16",
    "172.16.0.0/12",
    "192.0.0.0/24",
    "192.0.2.0/24",
    "192.168.0.0/16",
    "198.18.0.0/15",
    "198.51.100.0/24",
    "203.0.113.0/24",
    "224.0.0.0/3",
    "::/3",
    "2001::/23",
    "2001:db8::/32",
    "2002::/16",
    "4000::/2",
    "8000::/1"
  };

  private IpAddresses() {}

  /** Returns whether the address belongs to the public internet. */
  public static boolean isPublic(InetAddress ip) {
    return Arrays.stream(NON_PUBLIC_NETWORKS).noneMatch(network -> isInNetwork(ip, network));
  }

  private static boolean isInNetwork(InetAddress ip, String network) {
    int slash = network.indexOf('/');
    try {
      InetAddress base = InetAddress.getByName(network.substring(0, slash));
      return haveSamePrefix(ip, base, Integer.parseInt(network.substring(slash + 1)));
    } catch (java.net.UnknownHostException impossible) {
      throw new IllegalStateException("an IP literal must be valid", impossible);
    }
  }

  /** Returns whether both addresses have the same network prefix of the given number of bits. */
  public static boolean haveSamePrefix(InetAddress one, InetAddress other, int bits) {
    byte[] a = one.getAddress();
    byte[] b = other.getAddress();
    if (a.length != b.length) {
      return false;
    }
    for (int i = 0; i < bits; i++) {
      int mask = 0x80 >> (i & 7);
      if ((a[i >> 3] & mask) != (b[i >> 3] & mask)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns whether the address is a private address on one of this machine's networks, other than
   * the machine's own address.
   */
  public static boolean isOnLocalSubnet(InetAddress ip) {
    boolean isPrivate = ip.isSiteLocalAddress() || isInNetwork(ip, "fc00::/7");
    return isPrivate && LocalInterfaces.subnets().stream().anyMatch(ours -> isOnSubnet(ip, ours));
  }

  private static boolean isOnSubnet(InetAddress ip, InterfaceAddress ours) {
    return !ip.equals(ours.getAddress())
        && haveSamePrefix(ip, ours.getAddress(), ours.getNetworkPrefixLength());
  }
}
