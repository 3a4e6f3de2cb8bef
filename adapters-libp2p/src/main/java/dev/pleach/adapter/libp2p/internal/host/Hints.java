package dev.pleach.adapter.libp2p.internal.host;

import dev.pleach.adapter.libp2p.internal.address.TcpTarget;
import dev.pleach.adapter.libp2p.internal.socket.Names;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Judges addresses that strangers tell us: whoever talks with somebody outside must not be led to
 * servers of his own network, or of his own machine. So an address is followed only if it is no
 * nearer than the farthest peer there is. For many threads.
 */
final class Hints {
  /** How far away an address is; the nearest first. */
  private enum Distance {
    /** A device on the same cable, and what clouds tell their machines there: never followed. */
    LINK,
    MACHINE,
    NETWORK,
    WORLD
  }

  /** Names whose distance is known; the oldest goes first. */
  private static final int NAMES_MAX = 256;

  private final Names names;
  private final Executor lookUps;
  private final Map<String, Distance> known =
      new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Distance> eldest) {
          return size() > NAMES_MAX;
        }
      };

  /** The peers that are connected, by their distance. */
  private final List<AtomicInteger> peers =
      Arrays.stream(Distance.values()).map(any -> new AtomicInteger()).toList();

  Hints(Names names, Executor lookUps) {
    this.names = names;
    this.lookUps = lookUps;
  }

  /** A peer is connected from now on. */
  void linked(InetSocketAddress peer) {
    peers.get(distance(peer.getAddress()).ordinal()).incrementAndGet();
  }

  void unlinked(InetSocketAddress peer) {
    peers.get(distance(peer.getAddress()).ordinal()).decrementAndGet();
  }

  /**
   * Returns whether an address may be followed. A name is looked up first, so the answer is no
   * until it is asked again.
   */
  boolean mayFollow(TcpTarget target) {
    Distance farthest =
        Arrays.stream(Distance.values())
            .filter(distance -> peers.get(distance.ordinal()).get() > 0)
            .reduce(Distance.MACHINE, (one, other) -> one.compareTo(other) > 0 ? one : other);
    return distance(target).compareTo(farthest) >= 0;
  }

  /**
   * Returns whether an address is no nearer than one at which others reach us. A name of ours is
   * taken for public: on this machine it often stands for loopback.
   */
  boolean isAsFarAs(TcpTarget target, TcpTarget own) {
    Distance ours = own.literal() ? nearest(own) : Distance.WORLD;
    return distance(target).compareTo(ours) >= 0;
  }

  private Distance distance(TcpTarget target) {
    if (target.family() == TcpTarget.Family.LITERAL) {
      return nearest(target);
    }
    synchronized (known) {
      Distance distance = known.get(target.host());
      if (distance != null) {
        return distance;
      }
      known.put(target.host(), Distance.LINK);
    }
    try {
      lookUps.execute(() -> lookUp(target));
    } catch (RejectedExecutionException e) {
      // The transport has closed: nothing is followed any more.
    }
    return Distance.LINK;
  }

  private void lookUp(TcpTarget target) {
    Distance distance = nearest(target);
    synchronized (known) {
      known.put(target.host(), distance);
    }
  }

  /** Returns the distance of the nearest address of a host. */
  private Distance nearest(TcpTarget target) {
    try {
      return Arrays.stream(names.lookUp(target.host()))
          .map(Hints::distance)
          .min(Distance::compareTo)
          .orElse(Distance.LINK);
    } catch (UnknownHostException e) {
      return Distance.LINK;
    }
  }

  private static Distance distance(InetAddress ip) {
    byte[] bytes = ip.getAddress();
    if (ip.isLinkLocalAddress() || ip.isMulticastAddress()) {
      return Distance.LINK;
    }
    if (ip.isLoopbackAddress() || ip.isAnyLocalAddress()) {
      return Distance.MACHINE;
    }
    boolean isCarrierGrade = bytes.length == 4 && bytes[0] == 100 && (bytes[1] & 0xc0) == 64;
    boolean isUniqueLocal = bytes.length == 16 && (bytes[0] & 0xfe) == 0xfc;
    return ip.isSiteLocalAddress() || isCarrierGrade || isUniqueLocal
        ? Distance.NETWORK
        : Distance.WORLD;
  }
}
