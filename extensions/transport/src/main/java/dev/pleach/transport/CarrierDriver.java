package dev.pleach.transport;

import dev.pleach.dag.internal.ExponentialBackoff;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls a carrier on a worker thread, reopens the carrier after a failure, and limits the queued
 * packets in both directions. Packets above the limit are dropped. Thread-safe.
 */
final class CarrierDriver {
  static final int QUEUE_BYTES_MAX = 8 << 20;

  private static final Logger LOG = LoggerFactory.getLogger(MessageTransport.class);
  private static final int QUEUE_ENTRY_BYTES = 256;
  private static final long RETRY_MILLIS_MIN = 250;
  private static final long RETRY_MILLIS_MAX = 8_000;

  /** Receives the events of the carrier on the event loop. */
  interface Listener {
    void receive(Packet packet);

    void carrierRecovered();
  }

  private final String name;
  private final PeerId self;
  private final MessageCarrier carrier;
  private final Scheduler loop;
  private final Scheduler worker;
  private final AtomicLong inboundBytes = new AtomicLong();
  private final AtomicLong outboundBytes = new AtomicLong();
  private volatile Optional<String> lastFailure = Optional.empty();

  // Only the worker accesses the following fields.
  private @Nullable CarrierReceiver current;
  private Scheduler.Cancellation retry = () -> {};
  private long retryMillis = RETRY_MILLIS_MIN;

  CarrierDriver(
      String name, PeerId self, MessageCarrier carrier, Scheduler parent, Scheduler loop) {
    this.name = name;
    this.self = self;
    this.carrier = carrier;
    this.loop = loop;
    this.worker = parent.newWorker("pleach-" + name + "-carrier", EventLoop::logFailure);
  }

  /** Opens the carrier without waiting for a scheduled retry, unless the carrier is open. */
  void start(Listener listener) {
    worker.run(
        () -> {
          if (current == null) {
            retry.cancel();
            retryMillis = RETRY_MILLIS_MIN;
            open(listener);
          }
        });
  }

  /** Sends the queued packets, closes the carrier, and then runs the callback. */
  void stop(Runnable onStopped) {
    worker.run(
        () -> {
          retry.cancel();
          closeIfOpen();
          onStopped.run();
        });
  }

  /** Returns the last failure of the carrier, unless a later call has succeeded. */
  Optional<String> lastFailure() {
    return lastFailure;
  }

  void send(PeerId to, Packet packet) {
    enqueue(worker, outboundBytes, packet, () -> transmit(to, packet));
  }

  private void transmit(PeerId to, Packet packet) {
    if (current == null) {
      return;
    }
    try {
      carrier.send(to, packet.encode());
      lastFailure = Optional.empty();
    } catch (Exception e) {
      lastFailure = Optional.of("the carrier cannot send: " + e);
      LOG.debug("the carrier of the transport {} cannot send to {}", name, to, e);
    }
  }

  private static void enqueue(Scheduler executor, AtomicLong queued, Packet packet, Runnable task) {
    int bytes = packet.body().length + QUEUE_ENTRY_BYTES;
    if (queued.addAndGet(bytes) > QUEUE_BYTES_MAX) {
      queued.addAndGet(-bytes);
      return;
    }
    executor.run(
        () -> {
          queued.addAndGet(-bytes);
          task.run();
        });
  }

  private void open(Listener listener) {
    CarrierReceiver receiver = new CarrierReceiver(listener);
    current = receiver;
    try {
      carrier.open(self, receiver);
      if (lastFailure.isPresent()) {
        lastFailure = Optional.empty();
        loop.run(listener::carrierRecovered);
      }
      // A carrier that fails directly after each opening must not reset the delay.
      retry =
          worker.runAfter(
              Duration.ofMillis(RETRY_MILLIS_MAX), () -> retryMillis = RETRY_MILLIS_MIN);
    } catch (Exception e) {
      reopenLater(receiver, e);
    }
  }

  private void reopenLater(CarrierReceiver failed, Throwable cause) {
    if (!failed.equals(current)) {
      return;
    }
    if (retryMillis == RETRY_MILLIS_MIN) {
      LOG.warn(
          "the carrier of the transport {} failed and will be reopened: {}",
          name,
          String.valueOf(cause));
    }
    lastFailure = Optional.of("the carrier is not open: " + cause);
    closeIfOpen();
    retry.cancel();
    retry = worker.runAfter(Duration.ofMillis(retryMillis), () -> open(failed.listener));
    retryMillis = ExponentialBackoff.next(retryMillis, RETRY_MILLIS_MAX);
  }

  private void closeIfOpen() {
    if (current != null) {
      current = null;
      closeCarrier();
    }
  }

  /** Closes the carrier on the calling thread, which also ends a blocked call of the worker. */
  void closeCarrier() {
    try {
      carrier.close();
    } catch (Exception e) {
      LOG.debug("the carrier of the transport {} failed to close", name, e);
    }
  }

  private final class CarrierReceiver implements MessageCarrier.Receiver {
    private final Listener listener;

    CarrierReceiver(Listener listener) {
      this.listener = listener;
    }

    @Override
    public void receive(byte[] message) {
      Packet.decode(message)
          .ifPresent(packet -> enqueue(loop, inboundBytes, packet, () -> listener.receive(packet)));
    }

    @Override
    public void fail(Throwable cause) {
      worker.run(() -> reopenLater(this, cause));
    }
  }
}
