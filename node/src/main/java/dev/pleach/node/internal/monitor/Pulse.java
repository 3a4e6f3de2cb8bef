package dev.pleach.node.internal.monitor;

import dev.pleach.node.internal.runtime.Durations;
import dev.pleach.node.internal.runtime.NodeRuntime;
import dev.pleach.port.Ticker;
import java.time.Duration;
import java.util.Optional;

/**
 * Gives the engine of a node a tiny task now and then, and asks its store whether it is there. So
 * health is known at once, however long these take. For many threads.
 */
final class Pulse {
  /** How long the engine may leave a task waiting before the node is not healthy. */
  static final Duration SILENCE_MAX = Duration.ofSeconds(10);

  private final NodeRuntime node;
  private final Ticker ticker;
  private final Durations waits;

  /** When the task was given that is still waiting. */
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
