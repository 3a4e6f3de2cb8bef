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
 * How many connections a host takes: what its options say, and no more than the process has file
 * descriptors for, since its store needs some too. Says once a minute that it is full, and what
 * helps. For many threads.
 */
final class Capacity {
  static final int LINE_APART_SECONDS = 60;

  /** One in so many of the sockets is for connections that are being set up. */
  private static final int SET_UP_PART = 8;

  private final Ticker ticker;
  private final Consumer<String> log;
  private final Bound proven;
  private final Bound beingSetUp;

  /**
   * Shares the sockets.
   *
   * @param socketsMax what the process can spare
   */
  Capacity(Libp2pOptions options, int socketsMax, Ticker ticker, Consumer<String> log) {
    this.ticker = ticker;
    this.log = log;
    this.beingSetUp =
        new Bound(
            options,
            Limit.SET_UP_CONNECTIONS_MAX,
            Math.max(1, socketsMax / SET_UP_PART),
            "are being set up");
    this.proven =
        new Bound(options, Limit.CONNECTIONS_MAX, socketsMax - beingSetUp.max, "are open");
  }

  /** Of connections whose peer is proven. */
  Bound proven() {
    return proven;
  }

  /** Of inbound ones whose peer is not proven yet. */
  Bound beingSetUp() {
    return beingSetUp;
  }

  /** One limit, and who was turned away by it. */
  final class Bound {
    private final int max;
    private final String why;
    private long turnedAway;
    private OptionalLong saidNanos = OptionalLong.empty();

    private Bound(Libp2pOptions options, Limit limit, int sockets, String state) {
      this.max = Math.min(options.limit(limit), sockets);
      String remedy =
          max == options.limit(limit)
              ? "raise " + limit + ", as by --transport libp2p," + limit + "=" + 2L * max
              : "let the process open more files, by 'ulimit -n', or LimitNOFILE under systemd";
      this.why = max + " " + state + ", which is the most; " + remedy;
    }

    int max() {
      return max;
    }

    /** Counts a connection that has ended by this limit, and returns why to tell its link. */
    WireFault turnAway() {
      Optional<String> line = count();
      line.ifPresent(log);
      return new WireFault(WireFault.Kind.CLOSED, "too many connections: " + why);
    }

    private synchronized Optional<String> count() {
      long now = ticker.nanos();
      turnedAway++;
      if (saidNanos.isPresent()
          && now - saidNanos.getAsLong() < TimeUnit.SECONDS.toNanos(LINE_APART_SECONDS)) {
        return Optional.empty();
      }
      saidNanos = OptionalLong.of(now);
      return Optional.of("connections are turned away, " + turnedAway + " so far: " + why);
    }
  }
}
