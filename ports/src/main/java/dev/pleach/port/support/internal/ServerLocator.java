package dev.pleach.port.support.internal;

import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * Determines whether a server runs on this computer, which includes its containers and virtual
 * machines. Thread-safe. The first call for a host name blocks while the name is resolved.
 */
public final class ServerLocator {
  /** The result for one host. */
  public enum Location {
    THIS_COMPUTER,
    ELSEWHERE,
    /** The name cannot be resolved now. */
    UNKNOWN
  }

  /**
   * Matches the reserved names of this computer, and the names under which a container, a virtual
   * machine or Android's emulator reaches the computer that runs it.
   */
  private static final Pattern LOCAL_HOST =
      Pattern.compile(
          "(?i)((.*\\.)?localhost|host\\.(docker|containers|lima|minikube|orb)\\.internal"
              + "|10\\.0\\.2\\.2)\\.?");

  /** Matches the network interfaces behind which the containers and virtual machines run. */
  private static final Pattern VIRTUAL_NETWORK =
      Pattern.compile(
          "(docker|podman|cni-podman|lxcbr|lxdbr|incusbr|virbr|vboxnet|vmnet)\\d+|br-[0-9a-f]{12}");

  /** A known result is kept, so that a failure of the name service does not change the result. */
  private final Map<String, Location> known = new ConcurrentHashMap<>();

  /** Locates the server with the given host name or IP address. */
  public Location locate(String host) {
    Location location = known.getOrDefault(host, Location.UNKNOWN);
    if (location == Location.UNKNOWN) {
      location = LOCAL_HOST.matcher(host).matches() ? Location.THIS_COMPUTER : resolve(host);
      known.put(host, location);
    }
    return location;
  }

  private static Location resolve(String host) {
    try {
      for (InetAddress address : InetAddress.getAllByName(host)) {
        if (address.isLoopbackAddress() || address.isAnyLocalAddress() || isOwn(address)) {
          return Location.THIS_COMPUTER;
        }
      }
      return Location.ELSEWHERE;
    } catch (IOException | SecurityException _) {
      return Location.UNKNOWN;
    }
  }

  private static boolean isOwn(InetAddress address) throws IOException {
    for (NetworkInterface network : Collections.list(NetworkInterface.getNetworkInterfaces())) {
      for (InterfaceAddress own : network.getInterfaceAddresses()) {
        if (isOwn(address, network.getName(), own.getAddress(), own.getNetworkPrefixLength())) {
          return true;
        }
      }
    }
    return false;
  }

  /** Returns true for the address of an interface, and for the subnet of a virtual network. */
  static boolean isOwn(InetAddress address, String network, InetAddress own, int prefixLength) {
    byte[] bytes = address.getAddress();
    byte[] ownBytes = own.getAddress();
    int hostBits = VIRTUAL_NETWORK.matcher(network).matches() ? 8 * bytes.length - prefixLength : 0;
    return bytes.length == ownBytes.length
        && new BigInteger(1, bytes).xor(new BigInteger(1, ownBytes)).bitLength() <= hostBits;
  }
}
