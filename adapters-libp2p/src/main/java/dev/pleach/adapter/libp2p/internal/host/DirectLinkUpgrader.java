package dev.pleach.adapter.libp2p.internal.host;

import dev.pleach.adapter.libp2p.Libp2pOptions;
import dev.pleach.adapter.libp2p.Libp2pOptions.Limit;
import dev.pleach.adapter.libp2p.internal.address.IpAddresses;
import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.address.TcpTarget;
import dev.pleach.adapter.libp2p.internal.identify.Identify;
import dev.pleach.adapter.libp2p.internal.nat.HolePunch;
import dev.pleach.adapter.libp2p.internal.nat.RateLimiter;
import dev.pleach.adapter.libp2p.internal.socket.Sockets;
import dev.pleach.adapter.libp2p.internal.stream.Link;
import dev.pleach.adapter.libp2p.internal.stream.StreamProtocol;
import dev.pleach.port.PeerId;
import dev.pleach.port.Ticker;
import dev.pleach.port.support.internal.Stages;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces relayed connections by direct connections, using libp2p's DCUtR protocol. The peer that
 * was dialled through the relay first dials the public addresses of the other peer. It then asks
 * the other peer to dial simultaneously (hole punching). A resulting link replaces the relayed
 * link, by the rules of {@link LinkTable}. If no direct link results, the relayed link remains.
 * Thread-safe.
 */
final class DirectLinkUpgrader {
  private static final Logger LOG = LoggerFactory.getLogger(DirectLinkUpgrader.class);

  /**
   * The pause between two rounds of attempts. Retrying helps because routers are reconfigured and
   * packets are lost.
   */
  private static final int PAUSE_MILLIS = 600_000;

  private final Switch host;
  private final Sockets sockets;
  private final Ticker ticker;
  private final Predicate<InetAddress> isDialable;
  private final RateLimiter dialLimiter;
  private final int addressesMax;
  private final int attemptsMax;
  private final int attemptMillisMax;

  DirectLinkUpgrader(
      Switch host,
      Sockets sockets,
      Libp2pOptions options,
      Ticker ticker,
      Predicate<InetAddress> isDialable,
      RateLimiter dialLimiter) {
    this.host = host;
    this.sockets = sockets;
    this.ticker = ticker;
    this.isDialable = isDialable;
    this.dialLimiter = dialLimiter;
    this.addressesMax = options.limit(Limit.DIRECT_ADDRESSES_MAX);
    this.attemptsMax = options.limit(Limit.DIRECT_ATTEMPTS_MAX);
    this.attemptMillisMax = options.limit(Limit.DIRECT_ATTEMPT_MILLIS_MAX);
  }

  /** Returns the inbound hole punching protocol if this node dialled the peer through a relay. */
  Optional<StreamProtocol> protocol(Link link) {
    return link.isRelayed() && link.isDialer()
        ? Optional.of(
            new StreamProtocol(
                HolePunch.ID,
                1,
                attemptMillisMax,
                stream ->
                    new HolePunch.Responder(
                        stream, () -> ownAddresses(link), (addresses, _) -> dial(link, addresses))))
        : Optional.empty();
  }

  /**
   * Starts the upgrade to a direct connection after the peer's identify message, if the peer
   * dialled this node through a relay.
   */
  void tryUpgrade(Link link, Identify identify) {
    if (!link.isRelayed() || link.isDialer()) {
      return;
    }
    Optional<PeerId> peer = Optional.of(link.remote());
    CompletableFuture<?>[] attempts =
        selectAddresses(identify.listenAddresses(), isDialable)
            .map(address -> host.connect(address, peer))
            .toArray(CompletableFuture[]::new);
    if (identify.protocols().contains(HolePunch.ID)) {
      Stages.onEnd(
          CompletableFuture.allOf(attempts),
          (_, _) -> link.execute(() -> requestHolePunch(link, attemptsMax, true)));
    }
  }

  /** Requests a simultaneous dial from the peer, and retries if no direct link results. */
  private void requestHolePunch(Link link, int attempts, boolean isFirstRound) {
    if (!host.link(link.remote()).equals(Optional.of(link))) {
      return;
    }
    if (attempts == 0) {
      if (isFirstRound) {
        LOG.info("could not connect directly to {}: the connection remains relayed", link.remote());
      }
      host.schedule(
          PAUSE_MILLIS, () -> link.execute(() -> requestHolePunch(link, attemptsMax, false)));
      return;
    }
    boolean isOpened =
        link.open(
            List.of(HolePunch.ID),
            false,
            stream ->
                new HolePunch.Initiator(
                    stream,
                    () -> ownAddresses(link),
                    (addresses, afterMillis) ->
                        host.schedule(afterMillis, () -> dial(link, addresses)),
                    ticker,
                    attemptMillisMax));
    if (isOpened) {
      host.schedule(
          attemptMillisMax,
          () -> link.execute(() -> requestHolePunch(link, attempts - 1, isFirstRound)));
    }
  }

  /** Returns the address at which the relay observes this node, and the listen addresses. */
  private List<Multiaddr> ownAddresses(Link relayed) {
    List<Multiaddr> own = new ArrayList<>(observed(relayed).stream().toList());
    host.listening().stream()
        .filter(address -> literalIp(address).filter(ip -> !ip.isLoopbackAddress()).isPresent())
        .forEach(own::add);
    return own.subList(0, Math.min(own.size(), addressesMax));
  }

  private Optional<Multiaddr> observed(Link relayed) {
    return relayed
        .relay()
        .flatMap(relay -> host.identified(relay.remote()))
        .flatMap(Identify::observed);
  }

  /** Selects the addresses to dial from those that an untrusted peer supplied. */
  private Stream<Multiaddr> selectAddresses(
      List<Multiaddr> addresses, Predicate<InetAddress> ipFilter) {
    return addresses.stream()
        .filter(address -> literalIp(address).filter(ipFilter).isPresent())
        .distinct()
        .limit(addressesMax)
        .filter(_ -> dialLimiter.tryAcquire());
  }

  /**
   * Returns the IP address of a peer's own socket. Host names are ignored, because they could
   * resolve to any address.
   */
  static Optional<InetAddress> literalIp(Multiaddr address) {
    return address
        .tcpTarget()
        .filter(TcpTarget::isLiteral)
        .map(target -> new InetSocketAddress(target.host(), target.port()).getAddress());
  }

  private void dial(Link relayed, List<Multiaddr> addresses) {
    selectAddresses(addresses, isDialable)
        .flatMap(address -> address.tcpTarget().stream())
        .filter(target -> target.webSocket().isEmpty())
        .forEach(target -> punch(relayed, target));
    if (isOnSameNetwork(relayed, addresses)) {
      selectAddresses(addresses, IpAddresses::isOnLocalSubnet)
          .forEach(
              address -> {
                Stages.ignore(host.connect(address, Optional.of(relayed.remote())));
              });
    }
  }

  /**
   * Returns whether the relay is on the local network, or observes the peer at the same address as
   * this node.
   */
  private boolean isOnSameNetwork(Link relayed, List<Multiaddr> addresses) {
    Optional<InetAddress> observedIp = observed(relayed).flatMap(DirectLinkUpgrader::literalIp);
    return observedIp.isPresent()
        && (observedIp.get().isSiteLocalAddress()
            || addresses.stream().anyMatch(address -> literalIp(address).equals(observedIp)));
  }

  /**
   * Dials a peer that is dialling this node at the same time. Uses the local port of the connection
   * to the relay, because the routers already have a mapping for that port. The side that dialled
   * through the relay is also the dialer of the new link.
   */
  private void punch(Link relayed, TcpTarget target) {
    Optional<PeerId> peer = Optional.of(relayed.remote());
    sockets.connectFrom(
        relayed.localAddress(),
        target,
        carrier ->
            relayed.isDialer()
                ? host.dialled(carrier, peer, new CompletableFuture<>())
                : host.accepted(carrier, peer),
        cause -> LOG.debug("hole punching to {} failed: {}", target, cause));
  }
}
