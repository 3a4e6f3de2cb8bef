package dev.pleach.adapter.libp2p.internal.address;

import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the addresses of this machine's network interfaces. No method throws, because local data
 * must stay available without a network. The platform's failures include unchecked exceptions:
 * before Android 12, listing the interfaces can throw a {@code NullPointerException}.
 */
public final class LocalInterfaces {
  private static final Logger LOG = LoggerFactory.getLogger(LocalInterfaces.class);

  private LocalInterfaces() {}

  /** Returns the addresses of all interfaces, or an empty optional after a failure. */
  public static Optional<List<InetAddress>> addresses() {
    return collect(network -> Collections.list(network.getInetAddresses()));
  }

  /** Returns the addresses and prefix lengths of all readable interfaces. */
  static List<InterfaceAddress> subnets() {
    return collect(LocalInterfaces::subnetsOf).orElse(List.of());
  }

  /** Returns the addresses and prefix lengths of an interface, or an empty list after a failure. */
  public static List<InterfaceAddress> subnetsOf(NetworkInterface network) {
    try {
      return network.getInterfaceAddresses();
    } catch (RuntimeException e) {
      LOG.debug("cannot read the subnets of a network interface: {}", e.toString());
      return List.of();
    }
  }

  private static <T> Optional<List<T>> collect(Function<NetworkInterface, List<T>> reader) {
    try {
      List<T> values = new ArrayList<>();
      // Android returns null if no interface is visible.
      Enumeration<NetworkInterface> all = NetworkInterface.getNetworkInterfaces();
      while (all != null && all.hasMoreElements()) {
        values.addAll(reader.apply(all.nextElement()));
      }
      return Optional.of(values);
    } catch (SocketException | RuntimeException e) {
      LOG.debug("cannot list the network interfaces: {}", e.toString());
      return Optional.empty();
    }
  }
}
