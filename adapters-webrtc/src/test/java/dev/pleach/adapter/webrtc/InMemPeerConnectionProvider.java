package dev.pleach.adapter.webrtc;

import dev.pleach.adapter.webrtc.WebRtcOptions.IceServer;
import dev.pleach.adapter.webrtc.internal.channel.PeerConnection;
import dev.pleach.adapter.webrtc.internal.channel.PeerConnectionProvider;
import dev.pleach.adapter.webrtc.internal.eventloop.TransportLoop;
import dev.pleach.adapter.webrtc.internal.signal.ProtocolViolationException;
import dev.pleach.adapter.webrtc.internal.signal.SdpValidator;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Provides in-memory peer connections, which find each other by the fingerprints in their
 * descriptions. A channel opens once each side has received a candidate of the other side. A
 * violation of the contract of {@link PeerConnection} causes an exception.
 */
final class InMemPeerConnectionProvider implements PeerConnectionProvider {
  private static final Map<Integer, Peer> PEERS = new ConcurrentHashMap<>();
  private static final AtomicInteger LAST_NUMBER = new AtomicInteger();

  private final TransportLoop loop;

  InMemPeerConnectionProvider(TransportLoop loop) {
    this.loop = loop;
  }

  @Override
  public PeerConnection connect(
      List<IceServer> servers,
      boolean relayOnly,
      boolean offers,
      PeerConnection.Listener listener) {
    Peer created = new Peer(loop, listener);
    PEERS.put(created.number, created);
    return created;
  }

  private static final class Peer implements PeerConnection {
    private final int number = LAST_NUMBER.incrementAndGet();
    private final TransportLoop loop;
    private final Listener listener;
    private final AtomicLong inFlightBytes = new AtomicLong();
    private volatile Peer other;
    private volatile boolean open;
    private volatile boolean closed;
    private boolean described;
    private boolean hasCandidate;

    /** True once the other side has a candidate for this side. */
    private boolean reached;

    Peer(TransportLoop loop, Listener listener) {
      this.loop = loop;
      this.listener = listener;
    }

    /** Runs a listener callback on the event loop, unless this connection is closed by then. */
    private void dispatch(Runnable task) {
      loop.execute(
          () -> {
            if (!closed) {
              task.run();
            }
          });
    }

    private String description() {
      byte[] fingerprint = ByteBuffer.allocate(32).putInt(number).array();
      return "v=0\r\nm=application 9 UDP/DTLS/SCTP webrtc-datachannel\r\na=fingerprint:sha-256 "
          + HexFormat.ofDelimiter(":").withUpperCase().formatHex(fingerprint)
          + "\r\n";
    }

    private static Peer of(String sdp) throws ProtocolViolationException {
      return PEERS.get(ByteBuffer.wrap(SdpValidator.fingerprint(sdp)).getInt());
    }

    private void publishDescription(Consumer<String> callback) {
      dispatch(
          () -> {
            callback.accept(description());
            listener.candidate("0", 0, "candidate:1 1 udp 1 192.168.1.5 " + number + " typ host");
          });
    }

    @Override
    public void offer(boolean restart, Consumer<String> callback) {
      described = false;
      publishDescription(callback);
    }

    @Override
    public void answer(String offer, Consumer<String> callback) throws ProtocolViolationException {
      described = false;
      other = of(offer);
      publishDescription(
          sdp -> {
            described = true;
            callback.accept(sdp);
          });
    }

    @Override
    public void accept(String answer, Runnable onApplied) throws ProtocolViolationException {
      other = of(answer);
      dispatch(
          () -> {
            described = true;
            onApplied.run();
            openIfReady();
          });
    }

    @Override
    public void candidate(String mid, int line, String text) {
      if (!described) {
        throw new IllegalStateException("a candidate before both descriptions");
      }
      if (!hasCandidate) {
        hasCandidate = true;
        Peer remote = other;
        remote.dispatch(
            () -> {
              remote.reached = true;
              remote.openIfReady();
            });
      }
    }

    private void openIfReady() {
      if (described && reached && !open) {
        listener.connected();
        open = true;
        listener.channelOpen();
      }
    }

    @Override
    public boolean send(byte[] message) {
      Peer remote = other;
      if (!open || closed) {
        return false;
      }
      inFlightBytes.addAndGet(message.length);
      remote.loop.execute(
          () -> {
            inFlightBytes.addAndGet(-message.length);
            if (!remote.closed) {
              remote.listener.message(message);
            }
          });
      return true;
    }

    @Override
    public long buffered() {
      return closed ? 0 : inFlightBytes.get();
    }

    @Override
    public void close() {
      closed = true;
      PEERS.remove(number);
      Peer remote = other;
      if (remote != null) {
        remote.dispatch(() -> remote.listener.ended("the channel closed"));
      }
    }
  }
}
