package dev.pleach.node;

import dev.pleach.node.internal.http.MetricsServer;
import dev.pleach.node.internal.monitor.Monitor;
import dev.pleach.node.internal.runtime.Counters;
import dev.pleach.node.internal.runtime.NodeRuntime;
import dev.pleach.node.internal.text.HostPort;
import dev.pleach.port.Ticker;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option of {@code start} for health and metrics, and what it runs. */
final class MetricsOptions {
  @Option(
      names = "--metrics",
      paramLabel = "HOST:PORT",
      converter = HostPort.Converter.class,
      description =
          "Where GET /health and GET /metrics (Prometheus) are answered, to everybody who reaches"
              + " it; by default nowhere.")
  private @Nullable HostPort metrics;

  private Optional<Monitor> monitor = Optional.empty();
  private Optional<MetricsServer> server = Optional.empty();

  /** Begins to answer, if that is wanted: that the node is starting. */
  void open(Counters counters) {
    if (metrics != null) {
      Monitor made = new Monitor(counters, Ticker.system());
      monitor = Optional.of(made);
      server = Optional.of(MetricsServer.start(metrics, made));
    }
  }

  Optional<HostPort> address() {
    return server.map(MetricsServer::address);
  }

  void watch(NodeRuntime node) {
    monitor.ifPresent(one -> one.watch(node));
  }

  void leave(boolean isForGood) {
    monitor.ifPresent(one -> one.leave(isForGood));
  }

  void close() {
    server.ifPresent(MetricsServer::close);
    monitor.ifPresent(Monitor::close);
  }
}
