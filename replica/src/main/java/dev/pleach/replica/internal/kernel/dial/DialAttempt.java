package dev.pleach.replica.internal.kernel.dial;

import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.port.Transport;
import dev.pleach.port.TransportException;
import dev.pleach.port.support.internal.FutureBackports;
import dev.pleach.port.support.internal.Stages;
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
public final class DialAttempt {
  private static final Duration NEXT_ADDRESS_DELAY = Duration.ofSeconds(1);

  private final ReplicaPorts ports;
  private final Queue<PeerAddress> remaining;
  private final BiConsumer<PeerId, PeerAddress> onAnswered;
  private final CompletableFuture<PeerId> result = new CompletableFuture<>();
  private int inFlight;
  private Scheduler.@Nullable Cancellation nextAddressTimer;

  private DialAttempt(
      ReplicaPorts ports, List<PeerAddress> addresses, BiConsumer<PeerId, PeerAddress> onAnswered) {
    this.ports = ports;
    this.onAnswered = onAnswered;
    this.remaining = new ArrayDeque<>(addresses);
  }

  /**
   * Starts to dial. The result completes on the engine thread with the first peer that answers, or
   * fails once all addresses have failed.
   *
   * @param addresses at least one address
   * @param onAnswered receives each peer that answers, with its address
   */
  public static CompletionStage<PeerId> start(
      ReplicaPorts ports, List<PeerAddress> addresses, BiConsumer<PeerId, PeerAddress> onAnswered) {
    DialAttempt dial = new DialAttempt(ports, addresses, onAnswered);
    dial.dialNext();
    return dial.result;
  }

  public static Optional<Transport> transportFor(ReplicaPorts ports, PeerAddress address) {
    return ports.transports().stream().filter(one -> one.canDial(address)).findFirst();
  }

  private void dialNext() {
    if (nextAddressTimer != null) {
      nextAddressTimer.cancel();
      nextAddressTimer = null;
    }
    PeerAddress address = remaining.poll();
    if (address == null || result.isDone()) {
      return;
    }
    inFlight++;
    Stages.onEnd(
        transportFor(ports, address)
            .map(transport -> transport.dial(address))
            .orElseGet(
                () ->
                    FutureBackports.failedFuture(
                        new TransportException("no transport dials " + address))),
        (peer, failure) -> ports.scheduler().run(() -> onDialEnded(address, peer, failure)));
    if (!remaining.isEmpty()) {
      nextAddressTimer = ports.scheduler().runAfter(NEXT_ADDRESS_DELAY, this::dialNext);
    }
  }

  private void onDialEnded(
      PeerAddress address, @Nullable PeerId peer, @Nullable Throwable failure) {
    inFlight--;
    if (peer != null) {
      onAnswered.accept(peer, address);
      result.complete(peer);
    } else if (remaining.isEmpty() && inFlight == 0) {
      result.completeExceptionally(failure == null ? new TransportException("no answer") : failure);
    }
    dialNext();
  }
}
