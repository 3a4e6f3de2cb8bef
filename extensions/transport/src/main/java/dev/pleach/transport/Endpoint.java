package dev.pleach.transport;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.port.TransportListener;
import dev.pleach.port.support.internal.FaultLog;
import dev.pleach.transport.noise.NoiseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Routes packets to handshakes and connections, and maintains at most one connection to each peer.
 * A packet that is not authenticated never affects an open connection. Runs on the event loop.
 */
final class Endpoint implements CarrierDriver.Listener {
  /** The number of connections at which the dials of further peers are ignored. */
  static final int CONNECTIONS_MAX = 1_024;

  private static final Logger LOG = LoggerFactory.getLogger(MessageTransport.class);

  private final SigningKey key;
  private final PeerId self;
  private final MessageTransportOptions options;
  private final TransportListener listener;
  private final CarrierDriver carrier;
  private final SecureConnection.Context context;
  private final InboundHandshakes inbound;
  private final FaultLog faults;
  private final Map<PeerId, Dial> dials = new LinkedHashMap<>();
  private final Map<PeerId, SecureConnection> byPeer = new LinkedHashMap<>();
  private final Map<Long, SecureConnection> byId = new HashMap<>();
  private boolean isRunning;

  Endpoint(
      String name,
      SigningKey key,
      MessageCarrier medium,
      MessageTransportOptions options,
      Scheduler loop,
      TransportListener listener) {
    this.key = key;
    this.self = new PeerId(key.publicKey());
    this.options = options;
    this.listener = listener;
    this.carrier = new CarrierDriver(name, self, medium, options.scheduler(), loop);
    int segmentBytes = medium.messageBytesMax() - PacketCipher.OVERHEAD_BYTES;
    this.context =
        new SecureConnection.Context(
            loop, options.ticker(), carrier, segmentBytes, options.idleTimeout());
    this.inbound = new InboundHandshakes(key, options);
    this.faults = new FaultLog(options.ticker(), LOG::warn);
  }

  void start() {
    isRunning = true;
    carrier.start(this);
  }

  void stop(Runnable onStopped) {
    isRunning = false;
    dials.values().forEach(dial -> dial.fail("the transport has stopped"));
    dials.clear();
    new ArrayList<>(byPeer.values()).forEach(open -> open.closeNow("the transport has stopped"));
    carrier.stop(onStopped);
  }

  void abortCarrier() {
    carrier.closeCarrier();
  }

  void dial(PeerId peer, DialRequest request) {
    if (!isRunning) {
      request.fail("the transport is offline");
    } else if (byPeer.containsKey(peer)) {
      request.result().complete(peer);
    } else {
      dials.computeIfAbsent(peer, this::startDial).add(request);
    }
  }

  private Dial startDial(PeerId peer) {
    Handshake handshake = Handshake.initiate(key, peer, options.entropy());
    Dial dial = new Dial(handshake, context.loop(), carrier, options.dialTimeout());
    dial.start(() -> dials.remove(peer));
    return dial;
  }

  @Override
  public void carrierRecovered() {
    if (isRunning) {
      listener.networkChanged();
    }
  }

  @Override
  public void receive(Packet packet) {
    if (!isRunning) {
      return;
    }
    try {
      SecureConnection connection = byId.get(packet.id());
      if (connection == null) {
        receiveHandshake(packet);
      } else if (packet.type() == Packet.DATA) {
        connection.receive(packet);
      }
    } catch (NoiseException e) {
      faults.say(
          "dropped an invalid packet ("
              + e.getMessage()
              + "); if this repeats, check that the carrier neither truncates nor pads messages");
    }
  }

  private void receiveHandshake(Packet packet) throws NoiseException {
    Optional<Dial> dial =
        dials.values().stream().filter(each -> each.id() == packet.id()).findAny();
    if (dial.isPresent()) {
      receiveAsDialler(dial.get(), packet);
    } else if (packet.type() == Packet.HELLO) {
      inbound
          .findOrStart(packet)
          .ifPresent(found -> carrier.send(found.remote(), found.firstPacket()));
    } else if (packet.type() == Packet.CONFIRM) {
      Optional<Handshake> handshake = inbound.find(packet.id());
      if (handshake.isPresent() && accepts(handshake.get().remote())) {
        open(handshake.get().remote(), false, handshake.get().readConfirm(packet));
      }
    }
  }

  private void receiveAsDialler(Dial dial, Packet packet) throws NoiseException {
    Optional<PacketCipher> cipher = dial.cipher();
    if (cipher.isEmpty() && packet.type() == Packet.REPLY) {
      dial.receiveReply(packet);
    } else if (cipher.isPresent() && packet.type() == Packet.DATA) {
      PacketCipher.Content first = cipher.get().decrypt(packet);
      open(dial.remote(), true, cipher.get()).receive(first);
    }
  }

  /** Decides about a dial of a peer. If both sides have sent CONFIRM, the lower id's dial wins. */
  private boolean accepts(PeerId peer) {
    Dial own = dials.get(peer);
    if (own != null) {
      return own.cipher().isEmpty() || peer.compareTo(self) < 0;
    }
    return byPeer.size() < CONNECTIONS_MAX || byPeer.containsKey(peer);
  }

  private SecureConnection open(PeerId peer, boolean isDialler, PacketCipher cipher) {
    // A delayed CONFIRM packet of an earlier handshake must not replace the new connection.
    inbound.removeAll(peer);
    SecureConnection previous = byPeer.get(peer);
    if (previous != null) {
      previous.closeNow("the peer has opened a new connection");
    }
    SecureConnection connection =
        new SecureConnection(context, peer, isDialler, cipher, this::remove);
    byPeer.put(peer, connection);
    byId.put(connection.id(), connection);
    connection.open(listener);
    Optional.ofNullable(dials.remove(peer)).ifPresent(Dial::succeed);
    return connection;
  }

  private void remove(SecureConnection connection) {
    byPeer.remove(connection.remote());
    byId.remove(connection.id());
  }
}
