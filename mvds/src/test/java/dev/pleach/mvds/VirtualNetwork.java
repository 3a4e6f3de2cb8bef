package dev.pleach.mvds;

import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Transport;
import dev.pleach.port.TransportException;
import dev.pleach.port.TransportListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.ToIntFunction;

/**
 * Simulates a network in virtual time. Frames have a latency, and frames in flight are lost when a
 * peer goes offline. Unlike a real transport, the network can also drop and duplicate frames on
 * request.
 */
final class VirtualNetwork {
  static final Duration LATENCY = Duration.ofMillis(50);

  private static final TransportException NOBODY = new TransportException("nobody is there");

  private final VirtualTime time;
  private final Map<PeerAddress, Port> ports = new HashMap<>();
  private final Set<PeerId> away = new HashSet<>();
  private final List<Line> lines = new ArrayList<>();
  private ToIntFunction<byte[]> copies = frame -> 1;
  private long frames;
  private long bytes;

  VirtualNetwork(VirtualTime time) {
    this.time = time;
  }

  Transport transport(PeerId self) {
    return new Port(self);
  }

  static PeerAddress address(PeerId peer) {
    return new PeerAddress("virtual:" + peer);
  }

  /** Sets the function that decides how many copies of each frame arrive. */
  void deliver(ToIntFunction<byte[]> number) {
    copies = number;
  }

  long frames() {
    return frames;
  }

  long bytes() {
    return bytes;
  }

  void leave(PeerId peer) {
    away.add(peer);
    breakLines(peer);
  }

  void comeBack(PeerId peer) {
    Port port = ports.get(address(peer));
    if (away.remove(peer) && port != null) {
      port.listener.networkChanged();
    }
  }

  private void breakLines(PeerId peer) {
    for (Line line : List.copyOf(lines)) {
      if (line.one.self.equals(peer) || line.other.self.equals(peer)) {
        line.close();
      }
    }
  }

  private final class Port implements Transport {
    private final PeerId self;
    private TransportListener listener;

    Port(PeerId self) {
      this.self = self;
    }

    @Override
    public PeerId self() {
      return self;
    }

    @Override
    public void start(TransportListener heard) {
      listener = heard;
      ports.put(address(self), this);
    }

    @Override
    public List<PeerAddress> listenAddresses() {
      return List.of(address(self));
    }

    @Override
    public boolean canDial(PeerAddress address) {
      return address.text().startsWith("virtual:");
    }

    @Override
    public CompletionStage<PeerId> dial(PeerAddress address) {
      CompletableFuture<PeerId> result = new CompletableFuture<>();
      time.runAfter(LATENCY, () -> connect(address, result));
      return result;
    }

    private void connect(PeerAddress address, CompletableFuture<PeerId> result) {
      Port target = ports.get(address);
      if (target == null
          || ports.get(address(self)) != this
          || away.contains(self)
          || away.contains(target.self)) {
        result.completeExceptionally(NOBODY);
        return;
      }
      if (lines.stream().noneMatch(line -> line.joins(this, target))) {
        lines.add(new Line(this, target));
      }
      result.complete(target.self);
    }

    @Override
    public void close() {
      breakLines(self);
      ports.remove(address(self), this);
    }
  }

  private final class Line {
    private final End one;
    private final End other;
    private boolean isOpen = true;

    Line(Port dialler, Port target) {
      one = new End(this, dialler.self, target.self, true);
      other = new End(this, target.self, dialler.self, false);
      one.listener = dialler.listener.connected(one);
      other.listener = target.listener.connected(other);
    }

    boolean joins(Port first, Port second) {
      return Set.of(one.self, other.self).equals(Set.of(first.self, second.self));
    }

    void close() {
      if (isOpen) {
        isOpen = false;
        lines.remove(this);
        one.listener.closed("the line is closed");
        other.listener.closed("the line is closed");
      }
    }
  }

  private final class End implements Connection {
    private final Line line;
    private final PeerId self;
    private final PeerId remote;
    private final boolean isDialler;
    private ConnectionListener listener;

    End(Line line, PeerId self, PeerId remote, boolean isDialler) {
      this.line = line;
      this.self = self;
      this.remote = remote;
      this.isDialler = isDialler;
    }

    @Override
    public PeerId remote() {
      return remote;
    }

    @Override
    public boolean isDialler() {
      return isDialler;
    }

    @Override
    public int frameBytesMax() {
      return 65_536;
    }

    @Override
    public boolean send(byte[] frame) {
      if (line.isOpen) {
        frames++;
        bytes += frame.length;
        ConnectionListener heard = (this == line.one ? line.other : line.one).listener;
        for (int left = copies.applyAsInt(frame); left > 0; left--) {
          time.runAfter(
              LATENCY,
              () -> {
                if (line.isOpen) {
                  heard.frame(frame.clone());
                }
              });
        }
      }
      return true;
    }

    @Override
    public void consumed(int frameBytes) {}

    @Override
    public void close(String reason) {
      line.close();
    }
  }
}
