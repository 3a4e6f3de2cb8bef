package dev.pleach.replica.internal.peers;

import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.port.Transport;
import dev.pleach.port.TransportException;
import dev.pleach.replica.ReplicaPorts;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Dials one peer at several addresses. The next address is tried when a dial fails or has not been
 * answered for one second, so that a dead address does not delay a live one. Must be used only on
 * the engine thread.
 */
final class Dial {
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  private final ReplicaPorts ports;
  private final Queue<PeerAddress> next;
  private final BiConsumer<PeerId, PeerAddress> answered;
  private final CompletableFuture<PeerId> result = new CompletableFuture<>();
  private int underWay;
  private Scheduler.@Nullable Cancellation patience;

  private Dial(
      ReplicaPorts ports, List<PeerAddress> addresses, BiConsumer<PeerId, PeerAddress> answered) {
    this.ports = ports;
    this.answered = answered;
    this.next = new ArrayDeque<>(addresses);
  }

  /**
   * Starts to dial. The result completes on the engine thread with the first peer that answers, or
   * fails once all addresses have failed.
   *
   * @param addresses at least one address
   * @param answered receives each peer that answers, with its address
   */
  static CompletionStage<PeerId> begin(
      ReplicaPorts ports, List<PeerAddress> addresses, BiConsumer<PeerId, PeerAddress> answered) {
    Dial dial = new Dial(ports, addresses, answered);
    dial.goOn();
    return dial.result;
  }

  static Optional<Transport> transportFor(ReplicaPorts ports, PeerAddress address) {
    return ports.transports().stream().filter(one -> one.canDial(address)).findFirst();
  }

  private void goOn() {
    if (patience != null) {
      patience.cancel();
      patience = null;
    }
    PeerAddress address = next.poll();
    if (address == null || result.isDone()) {
      return;
    }
    underWay++;
    transportFor(ports, address)
        .map(transport -> transport.dial(address))
        .orElseGet(
            () ->
                CompletableFuture.failedFuture(
                    new TransportException("no transport dials " + address)))
        .whenComplete(
            (peer, failure) -> ports.scheduler().run(() -> ended(address, peer, failure)));
    if (!next.isEmpty()) {
      patience = ports.scheduler().runAfter(PATIENCE, this::goOn);
    }
  }

  private void ended(PeerAddress address, @Nullable PeerId peer, @Nullable Throwable failure) {
    underWay--;
    if (peer != null) {
      answered.accept(peer, address);
      result.complete(peer);
    } else if (next.isEmpty() && underWay == 0) {
      result.completeExceptionally(failure == null ? new TransportException("no answer") : failure);
    }
    goOn();
  }
}
