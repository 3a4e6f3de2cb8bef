package dev.pleach.node.internal.cli.options;

import dev.pleach.inspector.internal.text.HostPort;
import dev.pleach.node.internal.http.MetricsServer;
import dev.pleach.node.internal.monitor.Monitor;
import dev.pleach.node.internal.runtime.Counters;
import dev.pleach.node.internal.runtime.NodeRuntime;
import dev.pleach.node.internal.text.AddressConverters;
import dev.pleach.port.Ticker;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Defines the {@code --metrics} option of {@code start}, and runs the server for health checks and
 * metrics.
 */
public final class MetricsOptions {
  @Option(
      names = "--metrics",
      paramLabel = "HOST:PORT",
      converter = AddressConverters.ToHostPort.class,
      description =
          "The address that serves GET /health and GET /metrics (Prometheus), without"
              + " authentication. Default: disabled.")
  private @Nullable HostPort metrics;

  private Optional<Monitor> monitor = Optional.empty();
  private Optional<MetricsServer> server = Optional.empty();

  /**
   * Starts the server if {@code --metrics} is set. The server initially reports that the node is
   * starting.
   */
  public void open(Counters counters) {
    if (metrics != null) {
      Monitor created = new Monitor(counters, Ticker.system());
      monitor = Optional.of(created);
      server = Optional.of(MetricsServer.start(metrics, created));
    }
  }

  public Optional<HostPort> address() {
    return server.map(MetricsServer::address);
  }

  public void watch(NodeRuntime node) {
    monitor.ifPresent(one -> one.watch(node));
  }

  public void unwatch(boolean isStopping) {
    monitor.ifPresent(one -> one.unwatch(isStopping));
  }

  public void close() {
    server.ifPresent(MetricsServer::close);
    monitor.ifPresent(Monitor::close);
  }
}
