package dev.pleach.adapter.libp2p.internal.host;

import dev.pleach.adapter.libp2p.Libp2pOptions;
import dev.pleach.adapter.libp2p.Libp2pOptions.Limit;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.port.Ticker;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Computes the connection limits of a host and logs rejected connections. The limits come from the
 * options. They are reduced to fit the file descriptors of the process, because the store also
 * needs descriptors. When a limit is reached, a log line with the remedy is written at most once a
 * minute. Thread-safe.
 */
final class ConnectionLimits {
  static final int LOG_INTERVAL_SECONDS = 60;

  /** One socket in this many is reserved for connections that are being set up. */
  private static final int SET_UP_DIVISOR = 8;

  private final Ticker ticker;
  private final Consumer<String> log;
  private final Bound authenticated;
  private final Bound beingSetUp;

  /**
   * Divides the available sockets between the two limits.
   *
   * @param socketsMax the number of sockets that the process can spare
   */
  ConnectionLimits(Libp2pOptions options, int socketsMax, Ticker ticker, Consumer<String> log) {
    this.ticker = ticker;
    this.log = log;
    this.beingSetUp =
        new Bound(
            options,
            Limit.SET_UP_CONNECTIONS_MAX,
            Math.max(1, socketsMax / SET_UP_DIVISOR),
            "are being set up");
    this.authenticated =
        new Bound(options, Limit.CONNECTIONS_MAX, socketsMax - beingSetUp.max, "are open");
  }

  /** Returns the limit on connections whose peer is authenticated. */
  Bound authenticated() {
    return authenticated;
  }

  /** Returns the limit on inbound connections whose peer is not yet authenticated. */
  Bound beingSetUp() {
    return beingSetUp;
  }

  /** One connection limit, with the number of connections that it has rejected. */
  final class Bound {
    private final int max;
    private final String explanation;
    private long rejectedCount;
    private OptionalLong lastLoggedNanos = OptionalLong.empty();

    private Bound(Libp2pOptions options, Limit limit, int sockets, String state) {
      this.max = Math.min(options.limit(limit), sockets);
      String remedy =
          max == options.limit(limit)
              ? "raise " + limit + ", for example with --transport libp2p," + limit + "=" + 2L * max
              : "let the process open more files, with 'ulimit -n', or with LimitNOFILE under systemd";
      this.explanation = max + " " + state + ", which is the maximum; " + remedy;
    }

    int max() {
      return max;
    }

    /**
     * Counts a connection that is closed because of this limit, and returns the fault with which to
     * close its link.
     */
    WireFault reject() {
      Optional<String> line = countRejection();
      line.ifPresent(log);
      return new WireFault(WireFault.Kind.CLOSED, "too many connections: " + explanation);
    }

    private synchronized Optional<String> countRejection() {
      long now = ticker.nanos();
      rejectedCount++;
      if (lastLoggedNanos.isPresent()
          && now - lastLoggedNanos.getAsLong() < TimeUnit.SECONDS.toNanos(LOG_INTERVAL_SECONDS)) {
        return Optional.empty();
      }
      lastLoggedNanos = OptionalLong.of(now);
      return Optional.of(
          "connections are being rejected, " + rejectedCount + " so far: " + explanation);
    }
  }
}
