package dev.pleach.adapter.webrtc;

import dev.pleach.adapter.webrtc.WebRtcOptions.IceServer;
import dev.pleach.adapter.webrtc.internal.channel.PeerConnection;
import dev.pleach.adapter.webrtc.internal.channel.PeerConnections;
import dev.pleach.adapter.webrtc.internal.lane.Loop;
import dev.pleach.adapter.webrtc.internal.signal.Sdp;
import dev.pleach.adapter.webrtc.internal.signal.SignalFault;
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
final class MemoryPeers implements PeerConnections {
  private static final Map<Integer, Peer> ALL = new ConcurrentHashMap<>();
  private static final AtomicInteger NUMBERED = new AtomicInteger();

  private final Loop loop;

  MemoryPeers(Loop loop) {
    this.loop = loop;
  }

  @Override
  public PeerConnection connect(
      List<IceServer> servers,
      boolean relayOnly,
      boolean offers,
      PeerConnection.Listener listener) {
    Peer made = new Peer(loop, listener);
    ALL.put(made.number, made);
    return made;
  }

  private static final class Peer implements PeerConnection {
    private final int number = NUMBERED.incrementAndGet();
    private final Loop loop;
    private final Listener listener;
    private final AtomicLong underWay = new AtomicLong();
    private volatile Peer other;
    private volatile boolean open;
    private volatile boolean closed;
    private boolean described;
    private boolean hasCandidate;

    /** True once the other side has a candidate for this side. */
    private boolean reached;

    Peer(Loop loop, Listener listener) {
      this.loop = loop;
      this.listener = listener;
    }

    /** Runs a listener callback on the event loop, unless this connection is closed by then. */
    private void tell(Runnable call) {
      loop.execute(
          () -> {
            if (!closed) {
              call.run();
            }
          });
    }

    private String description() {
      byte[] fingerprint = ByteBuffer.allocate(32).putInt(number).array();
      return "v=0\r\nm=application 9 UDP/DTLS/SCTP webrtc-datachannel\r\na=fingerprint:sha-256 "
          + HexFormat.ofDelimiter(":").withUpperCase().formatHex(fingerprint)
          + "\r\n";
    }

    private static Peer of(String sdp) throws SignalFault {
      return ALL.get(ByteBuffer.wrap(Sdp.fingerprint(sdp)).getInt());
    }

    private void made(Consumer<String> then) {
      tell(
          () -> {
            then.accept(description());
            listener.candidate("0", 0, "candidate:1 1 udp 1 192.168.1.5 " + number + " typ host");
          });
    }

    @Override
    public void offer(boolean restart, Consumer<String> then) {
      described = false;
      made(then);
    }

    @Override
    public void answer(String offer, Consumer<String> then) throws SignalFault {
      described = false;
      other = of(offer);
      made(
          sdp -> {
            described = true;
            then.accept(sdp);
          });
    }

    @Override
    public void accept(String answer, Runnable taken) throws SignalFault {
      other = of(answer);
      tell(
          () -> {
            described = true;
            taken.run();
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
        Peer there = other;
        there.tell(
            () -> {
              there.reached = true;
              there.openIfReady();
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
      Peer there = other;
      if (!open || closed) {
        return false;
      }
      underWay.addAndGet(message.length);
      there.loop.execute(
          () -> {
            underWay.addAndGet(-message.length);
            if (!there.closed) {
              there.listener.message(message);
            }
          });
      return true;
    }

    @Override
    public long buffered() {
      return closed ? 0 : underWay.get();
    }

    @Override
    public void close() {
      closed = true;
      ALL.remove(number);
      Peer there = other;
      if (there != null) {
        there.tell(() -> there.listener.ended("the channel closed"));
      }
    }
  }
}
