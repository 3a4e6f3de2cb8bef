package dev.pleach.simulator;

import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Transport;
import dev.pleach.port.TransportException;
import dev.pleach.port.TransportListener;
import dev.pleach.simulator.internal.runtime.Incarnation;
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
  private static final Duration REFUSED_DIAL_DELAY = Duration.ofSeconds(1);

  private final SimulatedNetwork network;
  private final PeerId self;
  private final Incarnation incarnation;
  private final Map<PeerId, SimulatedConnection> ends = new LinkedHashMap<>();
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
  public void start(TransportListener transportListener) {
    if (listener != null) {
      throw new IllegalStateException("the transport of " + self + " has already been started");
    }
    network.register(this);
    listener = transportListener;
    open = true;
  }

  @Override
  public List<PeerAddress> listenAddresses() {
    return open ? List.of(network.cachedAddressOf(self)) : List.of();
  }

  @Override
  public boolean canDial(PeerAddress address) {
    return network.peerAt(address).isPresent();
  }

  @Override
  public CompletionStage<PeerId> dial(PeerAddress address) {
    Optional<PeerId> target = network.peerAt(address);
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
    SimulatedConnection end = ends.get(peer);
    if (end == null) {
      network.timeline().after(network.nextHandshakeDelay(), () -> onDialArrived(peer));
    } else if (end.isReported()) {
      after(Duration.ZERO, () -> completeDial(peer));
    } // a connection that is about to be reported completes the dial
    after(SimulatedNetwork.DIAL_MAX, () -> failDial(dial, peer, "no answer from "));
    return dial;
  }

  /** Handles the arrival of this transport's dial at the remote peer. */
  private void onDialArrived(PeerId peer) {
    if (!open || network.isSeparated(self, peer)) {
      return; // the dial will time out
    }
    Optional<SimulatedTransport> target = network.findTransport(peer);
    if (target.isEmpty()) {
      failDialLater(peer, Duration.ZERO, "no peer is listening at ");
    } else if (target.get().refuses(self)) {
      failDialLater(peer, REFUSED_DIAL_DELAY, "another connection takes precedence for ");
    } else {
      SimulatedConnection.connect(network, this, target.get());
    }
  }

  private void failDialLater(PeerId peer, Duration wait, String reason) {
    CompletableFuture<PeerId> dial = dials.get(peer);
    if (dial != null) {
      after(network.nextDelay().plus(wait), () -> failDial(dial, peer, reason));
    }
  }

  /**
   * Returns true if a new connection from the dialler is refused in favour of the existing
   * connection. If both peers dialled at the same time, the connection from the peer with the
   * smaller id wins. In all other cases the existing connection is replaced, because a peer that
   * dials again has lost the connection.
   */
  private boolean refuses(PeerId dialler) {
    SimulatedConnection existing = ends.get(dialler);
    return existing != null
        && existing.isDialler()
        && existing.isYoungerThan(SimulatedNetwork.DIAL_MAX)
        && self.compareTo(dialler) < 0;
  }

  private void after(Duration delay, Runnable action) {
    network.timeline().after(delay, () -> incarnation.runIfAlive(action));
  }

  private void completeDial(PeerId peer) {
    CompletableFuture<PeerId> dial = dials.remove(peer);
    if (dial != null) {
      dial.complete(peer);
    }
  }

  private void failDial(CompletableFuture<PeerId> dial, PeerId peer, String reason) {
    if (dials.remove(peer, dial)) {
      dial.completeExceptionally(new TransportException(reason + network.cachedAddressOf(peer)));
    }
  }

  Optional<SimulatedConnection> connectionTo(PeerId remote) {
    return Optional.ofNullable(ends.get(remote));
  }

  /**
   * Registers a new connection end. Returns the previous end, which is replaced as soon as the new
   * end is reported.
   */
  Optional<SimulatedConnection> add(SimulatedConnection end) {
    return Optional.ofNullable(ends.put(end.remote(), end));
  }

  void remove(SimulatedConnection end) {
    ends.remove(end.remote(), end);
    CompletableFuture<PeerId> dial = dials.get(end.remote());
    if (dial != null && !end.isReported()) {
      after(Duration.ZERO, () -> failDial(dial, end.remote(), "the handshake was aborted with "));
    }
  }

  /** Reports a connection to the listener, and then completes the pending dial. */
  void report(SimulatedConnection end) {
    incarnation.runIfAlive(
        () -> {
          TransportListener transportListener = listener;
          if (transportListener == null) {
            throw new IllegalStateException(
                "a transport that has not been started cannot accept a connection");
          }
          network.trace().connected(network.timeline().nanos(), self, end.remote());
          end.setListener(transportListener.connected(end));
          completeDial(end.remote());
        });
  }

  void runIfAlive(Runnable call) {
    incarnation.runIfAlive(call);
  }

  /**
   * Closes the transport as the port specifies: both the remote ends and the local listeners are
   * notified.
   */
  @Override
  public void close() {
    if (open) {
      open = false;
      network.unregister(this);
      List.copyOf(ends.values()).forEach(end -> end.close("the transport closes"));
      List.copyOf(dials.entrySet())
          .forEach(dial -> failDial(dial.getValue(), dial.getKey(), "closed while dialling "));
    }
  }

  /**
   * Stops the transport abruptly, without notifying local listeners. The remote ends detect the
   * failure later.
   */
  public void crash() {
    incarnation.end();
    open = false;
    network.unregister(this);
    new ArrayList<>(ends.values()).forEach(SimulatedConnection::crash);
    dials.clear();
  }
}
