package dev.pleach.node.internal.monitor;

import dev.pleach.node.internal.runtime.DurationHistogram;
import dev.pleach.node.internal.runtime.NodeRuntime;
import dev.pleach.port.Ticker;
import dev.pleach.port.support.internal.Stages;
import java.time.Duration;
import java.util.Optional;

/**
 * Probes the health of a node periodically: submits a small task to the engine, and checks that the
 * store is reachable. The latest result is available immediately, however long a probe takes.
 *
 * <p>Thread-safe.
 */
final class HealthProbe {
  /** The time that a probe task may wait for the engine before the node is unhealthy. */
  static final Duration ENGINE_TIMEOUT = Duration.ofSeconds(10);

  private final NodeRuntime node;
  private final Ticker ticker;
  private final DurationHistogram waits;

  /** The submission time of the probe task that is still waiting, if any. */
  private volatile Optional<Long> pendingSince = Optional.empty();

  private volatile boolean isStoreUnreachable;

  HealthProbe(NodeRuntime node, Ticker ticker, DurationHistogram waits) {
    this.node = node;
    this.ticker = ticker;
    this.waits = waits;
  }

  NodeRuntime node() {
    return node;
  }

  synchronized void probe() {
    if (pendingSince.isEmpty()) {
      long began = ticker.nanos();
      pendingSince = Optional.of(began);
      Stages.onEnd(
          node.replica().state("node/pulse"),
          (_, _) -> {
            waits.add(ticker.nanos() - began);
            pendingSince = Optional.empty();
          });
    }
    isStoreUnreachable = node.storeFailure().isPresent();
  }

  Optional<HealthFailure> failure() {
    if (isStoreUnreachable) {
      return Optional.of(HealthFailure.STORE_AWAY);
    }
    if (node.writesRefused().isPresent()) {
      return Optional.of(HealthFailure.WRITES_REFUSED);
    }
    return pendingSince
        .filter(since -> ticker.nanos() - since >= ENGINE_TIMEOUT.toNanos())
        .map(_ -> HealthFailure.ENGINE_SILENT);
  }
}
