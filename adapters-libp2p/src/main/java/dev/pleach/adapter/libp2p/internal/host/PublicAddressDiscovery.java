package dev.pleach.adapter.libp2p.internal.host;

import dev.pleach.adapter.libp2p.Libp2pOptions;
import dev.pleach.adapter.libp2p.Libp2pOptions.Limit;
import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.adapter.libp2p.internal.identify.Identify;
import dev.pleach.adapter.libp2p.internal.nat.AutoNat;
import dev.pleach.adapter.libp2p.internal.nat.RateLimiter;
import dev.pleach.adapter.libp2p.internal.socket.Sockets;
import dev.pleach.adapter.libp2p.internal.stream.Link;
import dev.pleach.adapter.libp2p.internal.stream.ProtocolStack;
import dev.pleach.adapter.libp2p.internal.stream.StreamProtocol;
import dev.pleach.port.PeerId;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Discovers the public addresses at which a router forwards connections to this node. A dialled
 * peer reports the IP address at which it observes this node. If that peer supports AutoNAT, as
 * relays do, it tests whether this node can be dialled at that address. Thread-safe.
 */
final class PublicAddressDiscovery {
  private static final int STREAMS_MAX = 2;

  private final Switch host;
  private final Sockets sockets;
  private final Predicate<InetAddress> isDialable;
  private final RateLimiter dialLimiter;
  private final int addressesMax;

  /** The address at which each connected peer has successfully dialled this node. */
  private final Map<PeerId, Multiaddr> confirmed = new ConcurrentHashMap<>();

  PublicAddressDiscovery(
      Switch host,
      Sockets sockets,
      Libp2pOptions options,
      Predicate<InetAddress> isDialable,
      RateLimiter dialLimiter) {
    this.host = host;
    this.sockets = sockets;
    this.isDialable = isDialable;
    this.dialLimiter = dialLimiter;
    this.addressesMax = options.limit(Limit.DIRECT_ADDRESSES_MAX);
  }

  List<Multiaddr> confirmed() {
    return confirmed.values().stream().distinct().toList();
  }

  /**
   * Removes the address that a disconnected peer had confirmed, because the address may no longer
   * be valid.
   */
  void removePeer(PeerId peer) {
    confirmed.remove(peer);
  }

  /**
   * Handles a peer's identify message, and asks the peer to test the candidate public addresses.
   */
  void onIdentified(Link link, Identify identify, List<Multiaddr> own) {
    Optional<InetAddress> observedIp =
        identify.observed().flatMap(DirectLinkUpgrader::literalIp).filter(isDialable);
    if (observedIp.isEmpty() || !link.isDialer() || !identify.protocols().contains(AutoNat.ID)) {
      return;
    }
    List<Multiaddr> candidates =
        own.stream()
            .flatMap(address -> withIp(address, observedIp.get()).stream())
            .distinct()
            .limit(addressesMax)
            .toList();
    if (!candidates.isEmpty() && candidates.stream().noneMatch(own::contains)) {
      link.open(
          List.of(AutoNat.ID),
          false,
          stream ->
              new AutoNat.Client(
                  stream,
                  host.self(),
                  candidates,
                  confirmedAddress -> confirmed.put(link.remote(), confirmedAddress)));
    }
  }

  /** Returns a listen address with its IP address replaced by the given one. */
  private static Optional<Multiaddr> withIp(Multiaddr own, InetAddress ip) {
    Optional<InetAddress> localIp = DirectLinkUpgrader.literalIp(own);
    if (localIp.isEmpty()
        || localIp.get().isLoopbackAddress()
        || localIp.get().getAddress().length != ip.getAddress().length) {
      return Optional.empty();
    }
    try {
      int port = own.tcpTarget().orElseThrow().port();
      return Optional.of(own.withHostAndPort(new InetSocketAddress(ip, port)));
    } catch (WireFault impossible) {
      throw new IllegalStateException("an address of unchanged length must be valid", impossible);
    }
  }

  // ---- AutoNAT server

  /** Returns the AutoNAT protocol that a relay offers to directly connected peers. */
  Optional<StreamProtocol> protocol(Link link) {
    return link.isRelayed()
        ? Optional.empty()
        : Optional.of(
            new StreamProtocol(
                AutoNat.ID,
                STREAMS_MAX,
                0,
                stream -> new AutoNat.Server(stream, link, requested -> dial(link, requested))));
  }

  /**
   * Dials a peer at the requested addresses, but only at those with the IP address from which the
   * peer has connected.
   */
  private CompletableFuture<AutoNat.Response> dial(Link link, List<Multiaddr> requested) {
    Optional<InetAddress> from = Optional.of(link.socketAddress().getAddress()).filter(isDialable);
    List<Multiaddr> selected =
        requested.stream()
            .filter(
                address -> from.isPresent() && from.equals(DirectLinkUpgrader.literalIp(address)))
            .limit(addressesMax)
            .filter(_ -> dialLimiter.tryAcquire())
            .toList();
    if (selected.isEmpty()) {
      return CompletableFuture.completedFuture(
          new AutoNat.Response(AutoNat.DIAL_REFUSED, Optional.empty()));
    }
    List<Probe> probes =
        selected.stream().map(address -> new Probe(address, link.remote())).toList();
    return CompletableFuture.allOf(
            probes.stream().map(each -> each.reached).toArray(CompletableFuture[]::new))
        .thenApply(
            _ ->
                probes.stream()
                    .filter(each -> each.reached.join())
                    .findFirst()
                    .map(each -> AutoNat.Response.reached(each.address))
                    .orElse(new AutoNat.Response(AutoNat.DIAL_ERROR, Optional.empty())));
  }

  /**
   * A test connection that closes as soon as the peer is authenticated, because another connection
   * to the peer exists.
   */
  private final class Probe implements Link.Host {
    final Multiaddr address;
    final CompletableFuture<Boolean> reached = new CompletableFuture<>();

    Probe(Multiaddr address, PeerId peer) {
      this.address = address;
      sockets.connect(
          address.tcpTarget().orElseThrow(),
          carrier -> new Link(this, carrier, true, Optional.of(peer)),
          _ -> reached.complete(false));
    }

    @Override
    public ProtocolStack createStack(Link link, boolean dialer, Optional<PeerId> expected) {
      return host.createStack(link, dialer, expected);
    }

    @Override
    public long nowMillis() {
      return host.nowMillis();
    }

    @Override
    public void secured(Link link) throws WireFault {
      reached.complete(true);
      throw new WireFault(WireFault.Kind.CLOSED, "the connection was only an AutoNAT probe");
    }

    @Override
    public void streamFailed(Link link, String protocol, WireFault fault) {}

    @Override
    public void ended(Link link, WireFault fault) {
      reached.complete(false);
    }

    @Override
    public void onInternalError(Link link, Throwable cause) {
      host.onInternalError(link, cause);
    }
  }
}
