package dev.pleach.mvds;

import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Transport;
import dev.pleach.port.TransportException;
import dev.pleach.port.TransportListener;
import dev.pleach.testkit.time.VirtualScheduler;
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

  private static final TransportException UNREACHABLE = new TransportException("nobody is there");

  private final VirtualScheduler time;
  private final Map<PeerAddress, VirtualTransport> transports = new HashMap<>();
  private final Set<PeerId> offline = new HashSet<>();
  private final List<Link> links = new ArrayList<>();
  private ToIntFunction<byte[]> copies = frame -> 1;
  private long frames;
  private long bytes;

  VirtualNetwork(VirtualScheduler time) {
    this.time = time;
  }

  Transport transport(PeerId self) {
    return new VirtualTransport(self);
  }

  static PeerAddress address(PeerId peer) {
    return new PeerAddress("virtual:" + peer);
  }

  /** Sets the function that decides how many copies of each frame arrive. */
  void setDeliveryCount(ToIntFunction<byte[]> number) {
    copies = number;
  }

  long frames() {
    return frames;
  }

  long bytes() {
    return bytes;
  }

  void goOffline(PeerId peer) {
    offline.add(peer);
    closeLinks(peer);
  }

  void goOnline(PeerId peer) {
    VirtualTransport transport = transports.get(address(peer));
    if (offline.remove(peer) && transport != null) {
      transport.listener.networkChanged();
    }
  }

  private void closeLinks(PeerId peer) {
    for (Link link : List.copyOf(links)) {
      if (link.one.self.equals(peer) || link.other.self.equals(peer)) {
        link.close();
      }
    }
  }

  private final class VirtualTransport implements Transport {
    private final PeerId self;
    private TransportListener listener;

    VirtualTransport(PeerId self) {
      this.self = self;
    }

    @Override
    public PeerId self() {
      return self;
    }

    @Override
    public void start(TransportListener receiver) {
      listener = receiver;
      transports.put(address(self), this);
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
      VirtualTransport target = transports.get(address);
      if (target == null
          || transports.get(address(self)) != this
          || offline.contains(self)
          || offline.contains(target.self)) {
        result.completeExceptionally(UNREACHABLE);
        return;
      }
      if (links.stream().noneMatch(link -> link.connects(this, target))) {
        links.add(new Link(this, target));
      }
      result.complete(target.self);
    }

    @Override
    public void close() {
      closeLinks(self);
      transports.remove(address(self), this);
    }
  }

  private final class Link {
    private final Endpoint one;
    private final Endpoint other;
    private boolean isOpen = true;

    Link(VirtualTransport dialler, VirtualTransport target) {
      one = new Endpoint(this, dialler.self, target.self, true);
      other = new Endpoint(this, target.self, dialler.self, false);
      one.listener = dialler.listener.connected(one);
      other.listener = target.listener.connected(other);
    }

    boolean connects(VirtualTransport first, VirtualTransport second) {
      return Set.of(one.self, other.self).equals(Set.of(first.self, second.self));
    }

    void close() {
      if (isOpen) {
        isOpen = false;
        links.remove(this);
        one.listener.closed("the line is closed");
        other.listener.closed("the line is closed");
      }
    }
  }

  private final class Endpoint implements Connection {
    private final Link link;
    private final PeerId self;
    private final PeerId remote;
    private final boolean isDialler;
    private ConnectionListener listener;

    Endpoint(Link link, PeerId self, PeerId remote, boolean isDialler) {
      this.link = link;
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
      if (link.isOpen) {
        frames++;
        bytes += frame.length;
        ConnectionListener receiver = (this == link.one ? link.other : link.one).listener;
        for (int left = copies.applyAsInt(frame); left > 0; left--) {
          time.runAfter(
              LATENCY,
              () -> {
                if (link.isOpen) {
                  receiver.frame(frame.clone());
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
      link.close();
    }
  }
}
