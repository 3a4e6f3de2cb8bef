package dev.pleach.node.internal.monitor;

import dev.pleach.node.internal.runtime.Durations;
import dev.pleach.node.internal.runtime.NodeRuntime;
import dev.pleach.port.Ticker;
import java.time.Duration;
import java.util.Optional;

/**
 * Probes the health of a node periodically: submits a small task to the engine, and checks that the
 * store is reachable. The latest result is available immediately, however long a probe takes.
 *
 * <p>Thread-safe.
 */
final class Pulse {
  /** The time that a probe task may wait for the engine before the node is unhealthy. */
  static final Duration SILENCE_MAX = Duration.ofSeconds(10);

  private final NodeRuntime node;
  private final Ticker ticker;
  private final Durations waits;

  /** The submission time of the probe task that is still waiting, if any. */
  private volatile Optional<Long> asked = Optional.empty();

  private volatile boolean isStoreAway;

  Pulse(NodeRuntime node, Ticker ticker, Durations waits) {
    this.node = node;
    this.ticker = ticker;
    this.waits = waits;
  }

  NodeRuntime node() {
    return node;
  }

  synchronized void beat() {
    if (asked.isEmpty()) {
      long began = ticker.nanos();
      asked = Optional.of(began);
      var unused =
          node.replica()
              .state("node/pulse")
              .whenComplete(
                  (nothing, failure) -> {
                    waits.add(ticker.nanos() - began);
                    asked = Optional.empty();
                  });
    }
    isStoreAway = node.storeTrouble().isPresent();
  }

  Optional<Trouble> trouble() {
    if (isStoreAway) {
      return Optional.of(Trouble.STORE_AWAY);
    }
    if (node.writesRefused().isPresent()) {
      return Optional.of(Trouble.WRITES_REFUSED);
    }
    return asked
        .filter(since -> ticker.nanos() - since >= SILENCE_MAX.toNanos())
        .map(since -> Trouble.ENGINE_SILENT);
  }
}
