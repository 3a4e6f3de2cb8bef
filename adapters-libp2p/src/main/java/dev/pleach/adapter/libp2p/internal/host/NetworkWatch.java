package dev.pleach.adapter.libp2p.internal.host;

import dev.pleach.adapter.libp2p.internal.address.IpAddresses;
import dev.pleach.adapter.libp2p.internal.stream.Link;
import dev.pleach.port.PeerId;
import java.net.InetAddress;
import java.net.SocketException;
import java.util.Collections;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Detects that the device has moved to another network, for example from Wi-Fi to mobile data, by
 * polling the device's IP addresses. Closes the links on the previous network, because no other
 * event reports the change and those links would stay silent indefinitely. Thread-safe.
 */
final class NetworkWatch {
  /** The polling interval. One poll costs less than a tenth of a millisecond per interface. */
  private static final int LOOK_MILLIS = 1_000;

  /**
   * The delay between closing the links and reporting the change, so that listeners see the closes
   * before they dial again.
   */
  private static final int SETTLE_MILLIS = 100;

  private final Switch host;
  private final int dialMillisMax;
  private Set<InetAddress> known = Set.of();

  /**
   * The peers that had dialled this node over a network that is no longer available. They have not
   * noticed yet.
   */
  private final Set<PeerId> forsaken = ConcurrentHashMap.newKeySet();

  NetworkWatch(Switch host, int dialMillisMax) {
    this.host = host;
    this.dialMillisMax = dialMillisMax;
  }

  void begin() {
    known = ours(known);
    host.later(LOOK_MILLIS, this::look);
  }

  private void look() {
    Set<InetAddress> now = ours(known);
    if (!now.equals(known)) {
      known = now;
      host.proven().stream().filter(link -> !isOn(now, link)).forEach(this::leave);
      host.later(SETTLE_MILLIS, host::networkChanged);
    }
    host.later(LOOK_MILLIS, this::look);
  }

  private static Set<InetAddress> ours(Set<InetAddress> otherwise) {
    try {
      return IpAddresses.interfaces().stream()
          .flatMap(each -> Collections.list(each.getInetAddresses()).stream())
          .filter(ip -> !isOfNoNetwork(ip))
          .collect(Collectors.toUnmodifiableSet());
    } catch (SocketException e) {
      return otherwise;
    }
  }

  private static boolean isOn(Set<InetAddress> ours, Link link) {
    InetAddress local = link.localAddress().getAddress();
    return isOfNoNetwork(local) || ours.contains(local);
  }

  /**
   * Returns whether the address is a loopback or link-local address. Such addresses appear and
   * disappear with containers and cables, and do not indicate the route to other networks.
   */
  private static boolean isOfNoNetwork(InetAddress ip) {
    return ip.isLoopbackAddress() || ip.isLinkLocalAddress();
  }

  private void leave(Link link) {
    if (!link.isDialer()) {
      forsaken.add(link.remote());
    }
    link.close("this device has left the network");
  }

  /**
   * Dials the disconnected peers through relays. This node has become reachable at a relay, so
   * those peers may be reachable there too. A peer that still considers the old link new refuses
   * another link, so each peer is dialled a second time after a delay.
   */
  void callBack() {
    for (PeerId peer : forsaken) {
      if (forsaken.remove(peer)) {
        dial(peer);
        host.later(dialMillisMax, () -> dial(peer));
      }
    }
  }

  private void dial(PeerId peer) {
    if (host.link(peer).isEmpty()) {
      host.dialAtRelays(peer);
    }
  }
}
