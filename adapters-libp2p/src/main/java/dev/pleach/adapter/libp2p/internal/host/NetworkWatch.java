package dev.pleach.adapter.libp2p.internal.host;

import dev.pleach.adapter.libp2p.internal.address.Reach;
import dev.pleach.adapter.libp2p.internal.stream.Link;
import dev.pleach.port.PeerId;
import java.net.InetAddress;
import java.net.SocketException;
import java.util.Collections;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Notices that the device has come to another network, as from Wi-Fi to a phone's: its own
 * addresses are others. Nothing else says so, and a link over the last one is silent for ever: it
 * is ended here. For many threads.
 */
final class NetworkWatch {
  /** Between two looks; one costs less than a tenth of a millisecond for each interface. */
  private static final int LOOK_MILLIS = 1_000;

  /** From the end of the links until it was heard, and others are to be dialled. */
  private static final int SETTLE_MILLIS = 100;

  private final Switch host;
  private final int dialMillisMax;
  private Set<InetAddress> known = Set.of();

  /** Peers that had dialled us over a network that is gone. They do not know yet. */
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
      return Reach.interfaces().stream()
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

  /** Such addresses come and go with containers and cables, and say nothing about the way out. */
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
   * We can be reached at a relay, so others may be too. A peer that holds the old link for a new
   * one refuses another, and is dialled once more when it has learnt better.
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
