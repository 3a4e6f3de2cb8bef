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
final class LocalPeerTable {
  /** The maximum number of peers. Further peers are ignored until others are removed. */
  static final int PEERS_MAX = 1_024;

  /**
   * A peer on the local network.
   *
   * @param announcement the peer's latest announcement
   * @param addresses the addresses at which the peer can be dialled; at least one
   * @param expiresMillis the time at which the entry expires
   */
  record LocalPeer(Announcement announcement, List<PeerAddress> addresses, long expiresMillis) {}

  private final PeerId self;
  private final Predicate<InetAddress> isOnLocalNetwork;
  private final Map<PeerId, LocalPeer> all = new LinkedHashMap<>();

  LocalPeerTable(PeerId self, Predicate<InetAddress> isOnLocalNetwork) {
    this.self = self;
    this.isOnLocalNetwork = isOnLocalNetwork;
  }

  /** Removes the peer that announced the given name, and returns whether there was one. */
  boolean evict(String name) {
    return all.values().removeIf(one -> one.announcement.name().equals(name));
  }

  /** Records an announcement, and returns whether the table has changed. */
  boolean update(Announcement announcement, long now) {
    List<PeerAddress> addresses = new ArrayList<>();
    Set<PeerId> peerIds = new HashSet<>();
    for (String text : announcement.addresses()) {
      Optional<PeerId> peer = peerAt(text);
      peer.ifPresent(peerIds::add);
      peer.ifPresent(_ -> addresses.add(new PeerAddress(text)));
    }
    if (peerIds.size() != 1) {
      return false; // No dialable peer, or several peers with one name.
    }
    PeerId peer = peerIds.iterator().next();
    if (peer.equals(self) || (!all.containsKey(peer) && all.size() >= PEERS_MAX)) {
      return false;
    }
    long until =
        now + Math.min(announcement.ttlSeconds(), AnnouncementSchedule.TTL_SECONDS) * 1_000;
    Optional<LocalPeer> before =
        Optional.ofNullable(all.put(peer, new LocalPeer(announcement, addresses, until)));
    return before.filter(one -> one.announcement.equals(announcement)).isEmpty();
  }

  /** Returns the peer id in an address, if the address is one that this node may dial. */
  private Optional<PeerId> peerAt(String text) {
    try {
      Multiaddr address = Multiaddr.parse(text);
      return address.tcpTarget().filter(this::isOnLocalNetwork).isPresent()
          ? address.peerMultihash().flatMap(PeerIds::keyOf).map(PeerId::new)
          : Optional.empty();
    } catch (WireFault _) {
      return Optional.empty(); // An unknown protocol such as QUIC. Another address may work.
    }
  }

  boolean isOnLocalNetwork(TcpTarget target) {
    return target.ip().filter(isOnLocalNetwork).isPresent();
  }

  /** Removes the peers whose announcements have expired, and returns whether there were any. */
  boolean evict(long now) {
    boolean hasRemoved = false;
    for (Iterator<LocalPeer> each = all.values().iterator(); each.hasNext(); ) {
      if (each.next().expiresMillis <= now) {
        each.remove();
        hasRemoved = true;
      }
    }
    return hasRemoved;
  }

  /** Returns the time at which the next entry expires. */
  long nextExpiryMillis() {
    return all.values().stream().mapToLong(LocalPeer::expiresMillis).min().orElse(Long.MAX_VALUE);
  }

  Map<PeerId, LocalPeer> all() {
    return all;
  }
}
