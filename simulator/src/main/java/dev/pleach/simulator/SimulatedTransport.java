package dev.pleach.simulator;

import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Transport;
import dev.pleach.port.TransportException;
import dev.pleach.port.TransportListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Connects one peer to a {@link SimulatedNetwork}. The transport fulfils the contract of {@link
 * Transport}, except for the frame faults that the network conditions inject. Only the simulation
 * thread may use the transport.
 */
public final class SimulatedTransport implements Transport {
  /**
   * The delay before a refused dial fails. During the delay, the winning connection may still
   * arrive.
   */
  private static final Duration OTHER_AWAITED = Duration.ofSeconds(1);

  private final SimulatedNetwork network;
  private final PeerId self;
  private final Incarnation incarnation;
  private final Map<PeerId, LinkEnd> ends = new LinkedHashMap<>();
  private final Map<PeerId, CompletableFuture<PeerId>> dials = new LinkedHashMap<>();
  private @Nullable TransportListener listener;
  private boolean open;

  SimulatedTransport(SimulatedNetwork network, PeerId self, Incarnation incarnation) {
    this.network = network;
    this.self = self;
    this.incarnation = incarnation;
  }

  @Override
  public PeerId self() {
    return self;
  }

  @Override
  public void start(TransportListener heard) {
    if (listener != null) {
      throw new IllegalStateException("the transport of " + self + " has already been started");
    }
    network.listen(this);
    listener = heard;
    open = true;
  }

  @Override
  public List<PeerAddress> listenAddresses() {
    return open ? List.of(SimulatedNetwork.addressOf(self)) : List.of();
  }

  @Override
  public boolean canDial(PeerAddress address) {
    return SimulatedNetwork.peerAt(address).isPresent();
  }

  @Override
  public CompletionStage<PeerId> dial(PeerAddress address) {
    Optional<PeerId> target = SimulatedNetwork.peerAt(address);
    if (target.isEmpty() || target.get().equals(self) || !open) {
      return CompletableFuture.failedFuture(
          new TransportException(
              open ? "not the address of another peer: " + address : "the transport is closed"));
    }
    PeerId peer = target.get();
    return dials.computeIfAbsent(peer, this::beginDial).copy();
  }

  private CompletableFuture<PeerId> beginDial(PeerId peer) {
    CompletableFuture<PeerId> dial = new CompletableFuture<>();
    LinkEnd end = ends.get(peer);
    if (end == null) {
      network.timeline().after(network.handshakePassage(), () -> knock(peer));
    } else if (end.isReported()) {
      after(Duration.ZERO, () -> succeed(peer));
    } // a connection that is about to be reported completes the dial
    after(SimulatedNetwork.DIAL_MAX, () -> fail(dial, peer, "no answer from "));
    return dial;
  }

  /** Handles the arrival of this transport's dial at the remote peer. */
  private void knock(PeerId peer) {
    if (!open || network.isSeparated(self, peer)) {
      return; // the dial will time out
    }
    Optional<SimulatedTransport> target = network.listening(peer);
    if (target.isEmpty()) {
      failLater(peer, Duration.ZERO, "no peer is listening at ");
    } else if (target.get().refuses(self)) {
      failLater(peer, OTHER_AWAITED, "another connection takes precedence for ");
    } else {
      LinkEnd.connect(network, this, target.get());
    }
  }

  private void failLater(PeerId peer, Duration wait, String reason) {
    CompletableFuture<PeerId> dial = dials.get(peer);
    if (dial != null) {
      after(network.passage().plus(wait), () -> fail(dial, peer, reason));
    }
  }

  /**
   * Returns true if a new connection from the dialler is refused in favour of the existing
   * connection. If both peers dialled at the same time, the connection from the peer with the
   * smaller id wins. In all other cases the existing connection is replaced, because a peer that
   * dials again has lost the connection.
   */
  private boolean refuses(PeerId dialler) {
    LinkEnd held = ends.get(dialler);
    return held != null
        && held.isDialler()
        && held.isYoungerThan(SimulatedNetwork.DIAL_MAX)
        && self.compareTo(dialler) < 0;
  }

  private void after(Duration delay, Runnable action) {
    network.timeline().after(delay, () -> incarnation.enter(action));
  }

  private void succeed(PeerId peer) {
    CompletableFuture<PeerId> dial = dials.remove(peer);
    if (dial != null) {
      dial.complete(peer);
    }
  }

  private void fail(CompletableFuture<PeerId> dial, PeerId peer, String reason) {
    if (dials.remove(peer, dial)) {
      dial.completeExceptionally(new TransportException(reason + SimulatedNetwork.addressOf(peer)));
    }
  }

  Optional<LinkEnd> end(PeerId remote) {
    return Optional.ofNullable(ends.get(remote));
  }

  /**
   * Registers a new connection end. Returns the previous end, which is replaced as soon as the new
   * end is reported.
   */
  Optional<LinkEnd> add(LinkEnd end) {
    return Optional.ofNullable(ends.put(end.remote(), end));
  }

  void remove(LinkEnd end) {
    ends.remove(end.remote(), end);
    CompletableFuture<PeerId> dial = dials.get(end.remote());
    if (dial != null && !end.isReported()) {
      after(Duration.ZERO, () -> fail(dial, end.remote(), "the handshake was aborted with "));
    }
  }

  /** Reports a connection to the listener, and then completes the pending dial. */
  void report(LinkEnd end) {
    incarnation.enter(
        () -> {
          TransportListener heard = listener;
          if (heard == null) {
            throw new IllegalStateException(
                "a transport that has not been started cannot accept a connection");
          }
          network.trace().connected(network.timeline().nanos(), self, end.remote());
          end.hearWith(heard.connected(end));
          succeed(end.remote());
        });
  }

  void enter(Runnable call) {
    incarnation.enter(call);
  }

  /**
   * Closes the transport as the port specifies: both the remote ends and the local listeners are
   * notified.
   */
  @Override
  public void close() {
    if (open) {
      open = false;
      network.vanish(this);
      List.copyOf(ends.values()).forEach(end -> end.close("the transport closes"));
      List.copyOf(dials.entrySet())
          .forEach(dial -> fail(dial.getValue(), dial.getKey(), "closed while dialling "));
    }
  }

  /**
   * Stops the transport abruptly, without notifying local listeners. The remote ends detect the
   * failure later.
   */
  public void crash() {
    incarnation.end();
    open = false;
    network.vanish(this);
    new ArrayList<>(ends.values()).forEach(LinkEnd::vanish);
    dials.clear();
  }
}
