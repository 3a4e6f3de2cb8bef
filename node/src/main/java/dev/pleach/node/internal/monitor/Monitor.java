package dev.pleach.node.internal.monitor;

import dev.pleach.node.internal.runtime.Counters;
import dev.pleach.node.internal.runtime.Durations;
import dev.pleach.node.internal.runtime.NodeRuntime;
import dev.pleach.node.internal.text.PrometheusText;
import dev.pleach.port.Ticker;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows health and metrics of a node from before it is opened until after it is closed. Health
 * waits for nothing, metrics for two seconds at most. For many threads.
 */
public final class Monitor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Monitor.class);
  private static final long BEAT_MILLIS = 1_000;

  /** For what engine, store and disk know; a page is without that after this time. */
  private static final long FIGURES_MILLIS_MAX = 2_000;

  private final Counters counters;
  private final Ticker ticker;
  private final Durations waits = new Durations();

  /** One for the pulse, and one for the figures. */
  private final ScheduledExecutorService threads =
      Executors.newScheduledThreadPool(2, new DefaultThreadFactory("pleach-monitor", true));

  private volatile Optional<Pulse> pulse = Optional.empty();
  private volatile boolean isStopping;
  private CompletableFuture<String> figures = CompletableFuture.completedFuture("");

  public Monitor(Counters counters, Ticker ticker) {
    this.counters = counters;
    this.ticker = ticker;
    var unused =
        threads.scheduleWithFixedDelay(this::beat, BEAT_MILLIS, BEAT_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** The node is up. */
  public void watch(NodeRuntime node) {
    pulse = Optional.of(new Pulse(node, ticker, waits));
  }

  /** The node is about to be closed, for good or to be opened anew. */
  public void leave(boolean isForGood) {
    isStopping = isForGood;
    pulse = Optional.empty();
  }

  void beat() {
    try {
      pulse.ifPresent(Pulse::beat);
    } catch (RuntimeException e) { // or there would be no further beat
      LOG.debug("the node could not be asked", e);
    }
  }

  private Optional<Trouble> trouble() {
    Optional<Pulse> now = pulse;
    return now.isPresent()
        ? now.get().trouble()
        : Optional.of(isStopping ? Trouble.STOPPING : Trouble.STARTING);
  }

  /** Returns a line that says why the node is not healthy, or empty. */
  public Optional<String> complaint() {
    return trouble().map(Trouble::line);
  }

  /** Returns the page for Prometheus. */
  public String metrics() {
    String slow =
        pulse
            .map(now -> figures(now.node()).copy())
            .map(
                soon ->
                    soon.completeOnTimeout("", FIGURES_MILLIS_MAX, TimeUnit.MILLISECONDS).join())
            .orElse("");
    PrometheusText page = new PrometheusText();
    NodeMetrics.health(page, trouble(), waits);
    NodeMetrics.counters(page, counters);
    NodeMetrics.process(page, counters);
    return page + slow;
  }

  /** Scrapes share a question that is under way: none piles up before an engine that hangs. */
  private synchronized CompletableFuture<String> figures(NodeRuntime node) {
    if (figures.isDone()) {
      figures = CompletableFuture.supplyAsync(() -> ask(node), threads);
    }
    return figures;
  }

  private static String ask(NodeRuntime node) {
    PrometheusText page = new PrometheusText();
    try {
      NodeMetrics.disk(page, node);
      if (node.storeTrouble().isEmpty()) {
        NodeMetrics.engine(page, node);
      }
    } catch (RuntimeException e) {
      LOG.debug("some metrics are left out", e);
    }
    return page.toString();
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
