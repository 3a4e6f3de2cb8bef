package dev.pleach.mvds;

import dev.pleach.dag.internal.ExponentialBackoff;
import dev.pleach.mvds.internal.RandomFractions;
import dev.pleach.port.Entropy;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.port.Ticker;
import dev.pleach.port.Transport;
import dev.pleach.port.support.internal.Stages;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Dials the addresses that the application specified, and redials with exponential backoff while a
 * peer is not connected. Must be used only on the serial executor.
 */
final class Dialler {
  private static final Logger LOG = LoggerFactory.getLogger(Dialler.class);
  private static final long FIRST_WAIT_MILLIS = 500;
  private static final long WAIT_MILLIS_MAX = 30_000;

  private final Transport transport;
  private final Scheduler executor;
  private final Ticker ticker;
  private final Entropy entropy;
  private final Predicate<PeerId> isConnected;
  private final Map<PeerAddress, Target> targets = new LinkedHashMap<>();

  private static final class Target {
    int failures;
    long connectedMillis;
    Optional<PeerId> peer = Optional.empty();
    Scheduler.Cancellation pendingRedial = () -> {};
    boolean isDialling;
  }

  Dialler(MessengerPorts ports, Predicate<PeerId> isConnected) {
    this.transport = ports.transport();
    this.executor = ports.scheduler();
    this.ticker = ports.ticker();
    this.entropy = ports.entropy();
    this.isConnected = isConnected;
  }

  private long millis() {
    return ticker.nanos() / 1_000_000;
  }

  void add(PeerAddress address) {
    if (!targets.containsKey(address)) {
      Target target = new Target();
      targets.put(address, target);
      dial(address, target);
    }
  }

  private void dial(PeerAddress address, Target target) {
    target.pendingRedial.cancel();
    if (target.isDialling || target.peer.filter(isConnected).isPresent()) {
      return;
    }
    target.isDialling = true;
    Stages.onEnd(
        transport.dial(address),
        (peer, failure) ->
            executor.run(
                () -> onDialCompleted(address, target, Optional.ofNullable(peer), failure)));
  }

  private void onDialCompleted(
      PeerAddress address, Target target, Optional<PeerId> peer, @Nullable Throwable failure) {
    target.isDialling = false;
    if (!targets.containsKey(address)) {
      return; // the dialler was closed in the meantime
    }
    if (peer.isPresent()) {
      target.peer = peer;
      target.connectedMillis = millis();
    } else if (target.failures++ == 0) {
      LOG.info(
          "{} does not respond and will be dialled again: {}", address, String.valueOf(failure));
    }
    if (peer.filter(isConnected).isEmpty()) {
      scheduleRedial(address, target);
    }
  }

  private void scheduleRedial(PeerAddress address, Target target) {
    long millis = ExponentialBackoff.delay(FIRST_WAIT_MILLIS, target.failures, WAIT_MILLIS_MAX);
    Duration delay = Duration.ofMillis((long) (millis * (0.5 + RandomFractions.next(entropy))));
    target.pendingRedial.cancel();
    target.pendingRedial = executor.runAfter(delay, () -> dial(address, target));
  }

  /** Schedules a redial after the connection to a peer has ended. */
  void onDisconnected(PeerId peer) {
    targets.forEach(
        (address, target) -> {
          if (target.peer.filter(peer::equals).isPresent() && !target.isDialling) {
            boolean wasStable = millis() - target.connectedMillis >= WAIT_MILLIS_MAX;
            target.failures = wasStable ? 0 : target.failures + 1;
            scheduleRedial(address, target);
          }
        });
  }

  /** Redials all addresses immediately, because the device has moved to another network. */
  void networkChanged() {
    targets.forEach(this::dial);
  }

  void close() {
    targets.values().forEach(target -> target.pendingRedial.cancel());
    targets.clear();
  }
}
