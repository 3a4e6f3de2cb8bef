package dev.pleach.node.internal.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.node.internal.runtime.Counters;
import dev.pleach.node.internal.runtime.DataDirectory;
import dev.pleach.node.internal.runtime.NodeAdapters;
import dev.pleach.node.internal.runtime.NodeRuntime;
import dev.pleach.port.Scheduler;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the health and the metrics that {@link Monitor} reports. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class MonitorTest {
  @TempDir private Path folder;
  private final AtomicLong nanos = new AtomicLong();
  private final Scheduler engineThread =
      Scheduler.onOwnThread("engine", Throwable::printStackTrace);

  private NodeRuntime open() {
    NodeAdapters parts =
        new NodeAdapters(NodeAdapters.AdapterSpec.parse("", "memory"), List.of(), List.of());
    return NodeRuntime.open(
        DataDirectory.of(folder),
        parts,
        List.of(),
        List.of(),
        options -> options.scheduler(engineThread));
  }

  @Test
  void health_followsNodeLifecycle() {
    try (Monitor monitor = new Monitor(new Counters(), nanos::get);
        NodeRuntime node = open()) {
      assertThat(monitor.unhealthyReason().orElseThrow()).startsWith("starting: ");
      monitor.watch(node);
      assertThat(monitor.unhealthyReason()).isEmpty();
      monitor.unwatch(true);
      assertThat(monitor.unhealthyReason().orElseThrow()).startsWith("stopping: ");
      assertThat(monitor.metrics()).contains("pleach_unhealthy{reason=\"stopping\"} 1\n");
    }
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void health_engineHangs_isReportedWithoutBlocking() {
    CompletableFuture<Void> release = new CompletableFuture<>();
    try (Monitor monitor = new Monitor(new Counters(), nanos::get);
        NodeRuntime node = open()) {
      engineThread.run(release::join);
      monitor.watch(node);
      monitor.runProbe();
      nanos.set(HealthProbe.ENGINE_TIMEOUT.toNanos() - 1);
      assertThat(monitor.unhealthyReason()).isEmpty();
      nanos.incrementAndGet();
      assertThat(monitor.unhealthyReason().orElseThrow()).startsWith("engine_silent: ");
      assertThat(monitor.metrics())
          .contains("pleach_unhealthy{reason=\"engine_silent\"} 1\n", "pleach_heap_used_bytes")
          .doesNotContain("pleach_peers");
      release.complete(null);
      node.replica().status().toCompletableFuture().join();
      assertThat(monitor.unhealthyReason()).isEmpty();
      assertThat(monitor.metrics()).contains("pleach_engine_wait_seconds_sum 10\n");
    }
  }
}
