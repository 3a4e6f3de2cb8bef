package dev.pleach.adapter.libp2p.internal.host;

import dev.pleach.adapter.libp2p.internal.address.TcpTarget;
import dev.pleach.adapter.libp2p.internal.socket.NameResolver;
import dev.pleach.dag.internal.BoundedFifoMap;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Decides whether an address hint from an untrusted peer may be dialled. A node that is connected
 * to an external peer must not be directed to servers on its own network or machine. An address is
 * therefore dialled only if it is at least as far away as the farthest connected peer. Thread-safe.
 */
final class AddressHintFilter {
  /** The network distance of an address, ordered from nearest to farthest. */
  private enum Distance {
    /**
     * A link-local address, which includes the metadata services of cloud providers. Never dialled.
     */
    LINK,
    MACHINE,
    NETWORK,
    WORLD
  }

  /**
   * The maximum number of host names whose distance is cached. The oldest name is evicted first.
   */
  private static final int NAMES_MAX = 256;

  private final NameResolver resolver;
  private final Executor lookupExecutor;
  private final Map<String, Distance> distanceCache = new BoundedFifoMap<>(NAMES_MAX);

  /** The number of connected peers at each distance. */
  private final List<AtomicInteger> peerCounts =
      Arrays.stream(Distance.values()).map(_ -> new AtomicInteger()).toList();

  AddressHintFilter(NameResolver resolver, Executor lookupExecutor) {
    this.resolver = resolver;
    this.lookupExecutor = lookupExecutor;
  }

  /** Records that a peer has connected. */
  void onConnected(InetSocketAddress peer) {
    peerCounts.get(distance(peer.getAddress()).ordinal()).incrementAndGet();
  }

  void onDisconnected(InetSocketAddress peer) {
    peerCounts.get(distance(peer.getAddress()).ordinal()).decrementAndGet();
  }

  /**
   * Returns whether an address may be dialled. A host name is first resolved in the background, so
   * the first call for a name returns false.
   */
  boolean mayDial(TcpTarget target) {
    Distance farthest =
        Arrays.stream(Distance.values())
            .filter(distance -> peerCounts.get(distance.ordinal()).get() > 0)
            .reduce(Distance.MACHINE, (one, other) -> one.compareTo(other) > 0 ? one : other);
    return distance(target).compareTo(farthest) >= 0;
  }

  /**
   * Returns whether an address is at least as far away as an address at which peers reach this
   * node. This node's own host name is assumed to be public, because on this machine it often
   * resolves to loopback.
   */
  boolean isAsFarAs(TcpTarget target, TcpTarget own) {
    Distance ours = own.isLiteral() ? nearest(own) : Distance.WORLD;
    return distance(target).compareTo(ours) >= 0;
  }

  private Distance distance(TcpTarget target) {
    if (target.family() == TcpTarget.Family.LITERAL) {
      return nearest(target);
    }
    synchronized (distanceCache) {
      Distance distance = distanceCache.get(target.host());
      if (distance != null) {
        return distance;
      }
      distanceCache.put(target.host(), Distance.LINK);
    }
    try {
      lookupExecutor.execute(() -> lookUp(target));
    } catch (RejectedExecutionException _) {
      // The transport is closed, so no more addresses are dialled.
    }
    return Distance.LINK;
  }

  private void lookUp(TcpTarget target) {
    Distance distance = nearest(target);
    synchronized (distanceCache) {
      distanceCache.put(target.host(), distance);
    }
  }

  /** Returns the distance of the nearest address of a host. */
  private Distance nearest(TcpTarget target) {
    try {
      return Arrays.stream(resolver.lookUp(target.host()))
          .map(AddressHintFilter::distance)
          .min(Distance::compareTo)
          .orElse(Distance.LINK);
    } catch (UnknownHostException _) {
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
