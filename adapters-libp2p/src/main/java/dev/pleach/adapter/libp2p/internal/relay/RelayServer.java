package dev.pleach.adapter.libp2p.internal.relay;

import dev.pleach.adapter.libp2p.Libp2pOptions;
import dev.pleach.adapter.libp2p.Libp2pOptions.Limit;
import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.adapter.libp2p.internal.stream.Link;
import dev.pleach.adapter.libp2p.internal.stream.MuxedStream;
import dev.pleach.adapter.libp2p.internal.stream.SingleMessageHandler;
import dev.pleach.adapter.libp2p.internal.stream.StreamProtocol;
import dev.pleach.dag.Digest;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.PeerId;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Implements the server side of circuit relay v2. Stores the reservations of connected peers, and
 * connects other peers to them. Thread-safe.
 */
public final class RelayServer {
  private static final int IP6_NETWORK_BYTES = 8;

  /**
   * A peer's reservation, which is valid only while the link on which it was requested stays open.
   */
  private record Reservation(Link link, long expires) {}

  private final SigningKey identity;
  private final Libp2pOptions options;
  private final Function<PeerId, Optional<Link>> links;
  private final Supplier<List<Multiaddr>> addresses;
  private final LongSupplier unixSeconds;
  private final RelayMessage.CircuitLimits limits;
  private final Map<PeerId, Reservation> reservations = new HashMap<>();

  /** The number of relayed connections that have each peer at one end. */
  private final Map<PeerId, Integer> circuits = new HashMap<>();

  /**
   * Creates a relay server.
   *
   * @param links returns the link to a peer, if there is one
   * @param addresses supplies the addresses at which this node can be dialled, with its peer id
   */
  public RelayServer(
      SigningKey identity,
      Libp2pOptions options,
      Function<PeerId, Optional<Link>> links,
      Supplier<List<Multiaddr>> addresses,
      LongSupplier unixSeconds) {
    this.identity = identity;
    this.options = options;
    this.links = links;
    this.addresses = addresses;
    this.unixSeconds = unixSeconds;
    this.limits =
        new RelayMessage.CircuitLimits(
            options.limit(Limit.RELAYED_SECONDS_MAX), options.limit(Limit.RELAYED_BYTES_MAX));
  }

  /** Returns the inbound hop protocol for a direct link. */
  public StreamProtocol protocol(Link link) {
    int streams = options.limit(Limit.RELAYED_PER_PEER_MAX) + 1;
    return new StreamProtocol(RelayMessage.HOP, streams, 0, stream -> new HopHandler(stream, link));
  }

  // ---- reservations

  private boolean mayReserve(byte[] request) throws WireFault {
    return options.relayTokenHashes().isEmpty()
        || options.relayTokenHashes().contains(Digest.sha256(RelayMessage.decodeToken(request)));
  }

  private synchronized boolean reserve(Link link, long expires) {
    reservations.entrySet().removeIf(entry -> !isAlive(entry.getKey(), entry.getValue()));
    if (!reservations.containsKey(link.remote())) {
      ByteBuffer source = sourceNetwork(link);
      long countFromSource =
          reservations.values().stream()
              .map(existing -> sourceNetwork(existing.link))
              .filter(source::equals)
              .count();
      if (reservations.size() >= options.limit(Limit.RELAY_RESERVATIONS_MAX)
          || countFromSource >= options.limit(Limit.RELAY_RESERVATIONS_PER_IP_MAX)) {
        return false;
      }
    }
    reservations.put(link.remote(), new Reservation(link, expires));
    return true;
  }

  /**
   * Returns the source of a link: an IPv4 address, or an IPv6 /64 network, because a household owns
   * an entire /64.
   */
  private static ByteBuffer sourceNetwork(Link link) {
    byte[] ip = link.socketAddress().getAddress().getAddress();
    return ByteBuffer.wrap(ip.length == 4 ? ip : Arrays.copyOf(ip, IP6_NETWORK_BYTES));
  }

  private boolean isAlive(PeerId peer, Reservation reservation) {
    return reservation.expires > unixSeconds.getAsLong()
        && links.apply(peer).equals(Optional.of(reservation.link));
  }

  private synchronized Optional<Link> reservedLink(PeerId peer) {
    Reservation existing = reservations.get(peer);
    return existing == null || !isAlive(peer, existing)
        ? Optional.empty()
        : Optional.of(existing.link);
  }

  // ---- connections

  private synchronized boolean tryAddCircuit(PeerId dialler, PeerId target) {
    int max = options.limit(Limit.RELAYED_PER_PEER_MAX);
    if (circuits.getOrDefault(dialler, 0) >= max || circuits.getOrDefault(target, 0) >= max) {
      return false;
    }
    circuits.merge(dialler, 1, Integer::sum);
    circuits.merge(target, 1, Integer::sum);
    return true;
  }

  private synchronized void removeCircuit(PeerId dialler, PeerId target) {
    for (PeerId peer : List.of(dialler, target)) {
      circuits.computeIfPresent(peer, (_, count) -> count == 1 ? null : count - 1);
    }
  }

  /** Handles a peer's request for a reservation or for a connection to another peer. */
  private final class HopHandler extends SingleMessageHandler {
    private final Link link;

    HopHandler(MuxedStream stream, Link link) {
      super(stream, "relay message");
      this.link = link;
    }

    @Override
    protected void onMessage(byte[] bytes) throws WireFault {
      RelayMessage message = RelayMessage.decodeHop(bytes);
      if (message.type() == RelayMessage.HOP_RESERVE && !mayReserve(bytes)) {
        refuse(RelayMessage.PERMISSION_DENIED);
      } else if (message.type() == RelayMessage.HOP_RESERVE) {
        long expires = unixSeconds.getAsLong() + options.limit(Limit.RELAY_RESERVATION_SECONDS_MAX);
        respond(
            reserve(link, expires)
                ? RelayMessage.reserved(
                    expires,
                    addresses.get(),
                    RelayMessage.voucher(identity, link.remote(), expires),
                    limits)
                : RelayMessage.hopStatus(RelayMessage.RESERVATION_REFUSED));
      } else if (message.type() != RelayMessage.HOP_CONNECT) {
        refuse(RelayMessage.UNEXPECTED_MESSAGE);
      } else if (message.peer().isEmpty()) {
        refuse(RelayMessage.MALFORMED_MESSAGE);
      } else {
        connect(message.peer().get());
      }
    }

    MuxedStream stream() {
      return stream;
    }

    private void connect(PeerId peer) {
      Optional<Link> target = reservedLink(peer);
      if (target.isEmpty()) {
        refuse(RelayMessage.NO_RESERVATION);
      } else if (!tryAddCircuit(link.remote(), peer)) {
        refuse(RelayMessage.RESOURCE_LIMIT_EXCEEDED);
      } else {
        Link to = target.get();
        to.execute(
            () -> {
              if (!to.open(
                  List.of(RelayMessage.STOP),
                  false,
                  targetStream -> new StopRequest(targetStream, to, this))) {
                onTargetUnreachable(peer);
              }
            });
      }
    }

    /** Reports that the target peer could not be reached. May be called from any thread. */
    void onTargetUnreachable(PeerId peer) {
      removeCircuit(link.remote(), peer);
      link.execute(() -> refuse(RelayMessage.CONNECTION_FAILED));
    }

    void onTargetReached(StreamBridge bridge) {
      link.execute(
          () -> {
            try {
              send(RelayMessage.connected(limits));
              transferTo(bridge.dialler());
            } catch (WireFault fault) {
              stream.reset();
              bridge.dialler().ended(fault.text());
            }
          });
    }

    private void refuse(int status) {
      respond(RelayMessage.hopStatus(status));
    }

    private void respond(byte[] message) {
      send(message);
      stream.closeWrite();
    }
  }

  /** Asks the dialled peer to accept a relayed connection. */
  private final class StopRequest extends SingleMessageHandler {
    private final Link link;
    private final HopHandler hopHandler;

    StopRequest(MuxedStream stream, Link link, HopHandler hopHandler) {
      super(stream, "relay message");
      this.link = link;
      this.hopHandler = hopHandler;
    }

    @Override
    public void opened() {
      send(RelayMessage.stopConnect(hopHandler.link.remote(), limits));
    }

    @Override
    protected void onMessage(byte[] bytes) throws WireFault {
      RelayMessage response = RelayMessage.decodeStop(bytes);
      if (response.type() != RelayMessage.STOP_STATUS || response.status() != RelayMessage.OK) {
        throw new WireFault(WireFault.Kind.CLOSED, "the peer refused: status " + response.status());
      }
      PeerId dialler = hopHandler.link.remote();
      PeerId target = link.remote();
      StreamBridge bridge =
          new StreamBridge(
              hopHandler.link,
              hopHandler.stream(),
              link,
              stream,
              limits,
              () -> removeCircuit(dialler, target));
      transferTo(bridge.target());
      hopHandler.onTargetReached(bridge);
    }

    @Override
    protected void failed(String why) {
      hopHandler.onTargetUnreachable(link.remote());
    }
  }
}
