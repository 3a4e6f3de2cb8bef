package dev.pleach.adapter.libp2p.internal.mdns;

import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.address.PeerIds;
import dev.pleach.adapter.libp2p.internal.address.TcpTarget;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Tracks the peers on the local network from their announcements. The class reads no clock; the
 * caller passes times in milliseconds. An address is accepted only if it is on the local network,
 * so that a peer cannot make this node dial other networks.
 */
final class Neighbours {
  /** The maximum number of peers. Further peers are ignored until others are removed. */
  static final int PEERS_MAX = 1_024;

  /**
   * A peer on the local network.
   *
   * @param told the peer's latest announcement
   * @param addresses the addresses at which the peer can be dialled; at least one
   * @param untilMillis the time at which the entry expires
   */
  record Neighbour(Announcement told, List<PeerAddress> addresses, long untilMillis) {}

  private final PeerId self;
  private final Predicate<InetAddress> isNear;
  private final Map<PeerId, Neighbour> all = new LinkedHashMap<>();

  Neighbours(PeerId self, Predicate<InetAddress> isNear) {
    this.self = self;
    this.isNear = isNear;
  }

  /** Removes the peer that announced the given name, and returns whether there was one. */
  boolean forget(String name) {
    return all.values().removeIf(one -> one.told.name().equals(name));
  }

  /** Records an announcement, and returns whether the table has changed. */
  boolean hear(Announcement told, long now) {
    List<PeerAddress> addresses = new ArrayList<>();
    Set<PeerId> named = new HashSet<>();
    for (String text : told.addresses()) {
      Optional<PeerId> peer = peerAt(text);
      peer.ifPresent(named::add);
      peer.ifPresent(id -> addresses.add(new PeerAddress(text)));
    }
    if (named.size() != 1) {
      return false; // No dialable peer, or several peers with one name.
    }
    PeerId peer = named.iterator().next();
    if (peer.equals(self) || (!all.containsKey(peer) && all.size() >= PEERS_MAX)) {
      return false;
    }
    long until = now + Math.min(told.ttlSeconds(), Timetable.HOLDS_SECONDS) * 1_000;
    Optional<Neighbour> before =
        Optional.ofNullable(all.put(peer, new Neighbour(told, addresses, until)));
    return before.filter(one -> one.told.equals(told)).isEmpty();
  }

  /** Returns the peer id in an address, if the address is one that this node may dial. */
  private Optional<PeerId> peerAt(String text) {
    try {
      Multiaddr address = Multiaddr.parse(text);
      return address.tcpTarget().filter(this::isNear).isPresent()
          ? address.peerMultihash().flatMap(PeerIds::keyOf).map(PeerId::new)
          : Optional.empty();
    } catch (WireFault e) {
      return Optional.empty(); // An unknown protocol such as QUIC. Another address may work.
    }
  }

  boolean isNear(TcpTarget target) {
    return target.ip().filter(isNear).isPresent();
  }

  /** Removes the peers whose announcements have expired, and returns whether there were any. */
  boolean forget(long now) {
    boolean isAny = false;
    for (Iterator<Neighbour> each = all.values().iterator(); each.hasNext(); ) {
      if (each.next().untilMillis <= now) {
        each.remove();
        isAny = true;
      }
    }
    return isAny;
  }

  /** Returns the time at which the next entry expires. */
  long nextMillis() {
    return all.values().stream().mapToLong(Neighbour::untilMillis).min().orElse(Long.MAX_VALUE);
  }

  Map<PeerId, Neighbour> all() {
    return all;
  }
}
