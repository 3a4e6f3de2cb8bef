package dev.pleach.transport;

import dev.pleach.port.Entropy;
import dev.pleach.port.Scheduler;
import dev.pleach.port.Ticker;
import java.time.Duration;

/**
 * The timeouts and ports of a {@link MessageTransport}.
 *
 * @param dialTimeout the time after which an incomplete handshake fails; 10 seconds by default
 * @param idleTimeout the time without an acknowledgement after which a connection closes; 30
 *     seconds by default. An idle connection sends a heartbeat after a third of this time
 * @param scheduler creates the two {@linkplain Scheduler#newWorker workers} of the transport
 * @param ticker the source of elapsed time
 * @param entropy the source of the handshake keys
 */
public record MessageTransportOptions(
    Duration dialTimeout,
    Duration idleTimeout,
    Scheduler scheduler,
    Ticker ticker,
    Entropy entropy) {
  /**
   * Validates the timeouts.
   *
   * @throws IllegalArgumentException if a timeout is not between 100 ms and one day
   */
  public MessageTransportOptions {
    validate("dialTimeout", dialTimeout);
    validate("idleTimeout", idleTimeout);
  }

  private static void validate(String name, Duration value) {
    if (value.compareTo(Duration.ofMillis(100)) < 0 || value.compareTo(Duration.ofDays(1)) > 0) {
      throw new IllegalArgumentException(
          name + " must be between 100 ms and one day, got " + value);
    }
  }

  /** Returns the default timeouts, with daemon threads and the system's clock and randomness. */
  public static MessageTransportOptions defaults() {
    return new MessageTransportOptions(
        Duration.ofSeconds(10),
        Duration.ofSeconds(30),
        Scheduler.onOwnThread("pleach-transport", EventLoop::logFailure),
        Ticker.system(),
        Entropy.system());
  }

  /** Returns these options with another dial timeout. */
  public MessageTransportOptions withDialTimeout(Duration value) {
    return new MessageTransportOptions(value, idleTimeout, scheduler, ticker, entropy);
  }

  /** Returns these options with another idle timeout. */
  public MessageTransportOptions withIdleTimeout(Duration value) {
    return new MessageTransportOptions(dialTimeout, value, scheduler, ticker, entropy);
  }

  /** Returns these options with other ports, for example the ports of a simulation. */
  public MessageTransportOptions withPorts(Scheduler workers, Ticker clock, Entropy random) {
    return new MessageTransportOptions(dialTimeout, idleTimeout, workers, clock, random);
  }
}
