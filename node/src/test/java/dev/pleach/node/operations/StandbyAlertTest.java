package dev.pleach.node.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import dev.pleach.node.internal.monitor.Monitor;
import dev.pleach.node.internal.runtime.Counters;
import dev.pleach.node.internal.runtime.DataDirectory;
import dev.pleach.node.internal.runtime.NodeAdapters;
import dev.pleach.node.internal.runtime.NodeRuntime;
import dev.pleach.port.Provider;
import dev.pleach.port.Store;
import dev.pleach.port.StoreProvider;
import dev.pleach.port.Ticker;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the alerts for standbys and shards.
 *
 * <p>The test needs {@code promtool} (Debian: prometheus).
 */
@Tag("integration")
@Tag("extended")
class StandbyAlertTest {
  /** All three nodes report "starting". The node "standby" takes over after 30 minutes. */
  private static final String RULE_TEST =
      """
      rule_files: [alerts.yml]
      tests:
        - interval: 1m
          input_series:
            - series: pleach_unhealthy{instance="standby", reason="starting"}
              values: 1x45
            - series: pleach_standby{instance="standby"}
              values: 1x29 0x15
            - series: pleach_unhealthy{instance="slow", reason="starting"}
              values: 1x45
            - series: pleach_standby{instance="slow"}
              values: 0x45
            - series: pleach_unhealthy{instance="older-version", reason="starting"}
              values: 1x45
          promql_expr_test:
            - expr: count by (instance) (ALERTS{alertname="PleachStartsSlowly", alertstate="firing"})
              eval_time: 35m
              exp_samples:
                - {labels: '{instance="slow"}', value: 1}
                - {labels: '{instance="older-version"}', value: 1}
            - expr: count(ALERTS{instance="standby"})
              eval_time: 25m
              exp_samples: []
            - expr: count(ALERTS{instance="standby", alertstate="firing"})
              eval_time: 42m
              exp_samples:
                - {labels: '{}', value: 1}
      """;

  private static final String SHARD_RULE_TEST =
      """
      rule_files: [alerts.yml]
      tests:
        - interval: 1m
          input_series:
            - series: pleach_unhealthy{shard="healthy", instance="0", reason="starting"}
              values: 0x20
            - series: pleach_standby{shard="healthy", instance="0"}
              values: 0x20
            - series: pleach_unhealthy{shard="healthy", instance="1", reason="starting"}
              values: 1x20
            - series: pleach_standby{shard="healthy", instance="1"}
              values: 1x20
            - series: pleach_unhealthy{shard="alone", instance="0", reason="starting"}
              values: 0x20
            - series: pleach_standby{shard="alone", instance="0"}
              values: 0x20
            - series: pleach_unhealthy{shard="waiting", instance="0", reason="starting"}
              values: 1x20
            - series: pleach_standby{shard="waiting", instance="0"}
              values: 1x20
            - series: pleach_unhealthy{shard="waiting", instance="1", reason="starting"}
              values: 1x20
            - series: pleach_standby{shard="waiting", instance="1"}
              values: 1x20
          promql_expr_test:
            - expr: count by (alertname, shard, severity) (ALERTS{shard!="", alertstate="firing"})
              eval_time: 15m
              exp_samples:
                - {labels: '{alertname="PleachNoStandby", shard="alone", severity="warning"}', value: 1}
                - {labels: '{alertname="PleachShardDown", shard="waiting", severity="critical"}', value: 1}
      """;

  @TempDir private Path folder;

  @Test
  void startsSlowly_standby_firesOnlyIfTheTakeoverIsSlow() throws Exception {
    assertRuleTestPasses(RULE_TEST);
  }

  @Test
  void shardAlerts_noActiveNodeOrNoStandby_fire() throws Exception {
    assertRuleTestPasses(SHARD_RULE_TEST);
  }

  private void assertRuleTestPasses(String rules) throws Exception {
    String promtool = OperatorClient.program("promtool", "prometheus");
    Files.copy(OperatorClient.docsFile("alerts.yml"), folder.resolve("alerts.yml"));
    Path test = Files.writeString(folder.resolve("test.yml"), rules);

    assertThat(OperatorClient.run(new ProcessBuilder(promtool, "test", "rules", test.toString())))
        .contains("SUCCESS");
  }

  @Test
  @Tag("long")
  void metrics_anotherNodeHoldsTheSchema_reportStandbyUntilTheTakeover() throws IOException {
    Counters counters = new Counters();
    try (EmbeddedPostgres server = startServer();
        Monitor monitor = new Monitor(counters, Ticker.system())) {
      NodeAdapters.AdapterSpec store =
          NodeAdapters.AdapterSpec.parse("--store", "postgres,standby=true")
              .with("url", server.getJdbcUrl("postgres", "postgres"));
      CompletableFuture<NodeRuntime> standby;
      try (Store active = Provider.named(StoreProvider.class, "postgres").open(store.settings())) {
        standby = CompletableFuture.supplyAsync(() -> open(store, counters));
        await().until(() -> monitor.metrics().contains("\npleach_standby 1\n"));
        assertThat(monitor.unhealthyReason().orElseThrow()).startsWith("starting: ");
      }

      standby.join().close();

      assertThat(monitor.metrics()).contains("\npleach_standby 0\n");
    }
  }

  @Test
  @Tag("long")
  void health_standbyCannotReachTheServer_reportsStoreAway() throws IOException {
    Counters counters = new Counters();
    ExecutorService executor = Executors.newSingleThreadExecutor();
    try (Socket unconnected = new Socket();
        Monitor monitor = new Monitor(counters, Ticker.system())) {
      unconnected.bind(new InetSocketAddress("127.0.0.1", 0)); // reserves a port without listening
      NodeAdapters.AdapterSpec store =
          NodeAdapters.AdapterSpec.parse("--store", "postgres,standby=true")
              .with("url", "jdbc:postgresql://127.0.0.1:" + unconnected.getLocalPort() + "/pleach");
      var _ = executor.submit(() -> open(store, counters));

      await().until(() -> monitor.metrics().contains("{reason=\"store_away\"} 1"));
    } finally {
      executor.shutdownNow();
    }
  }

  private NodeRuntime open(NodeAdapters.AdapterSpec store, Counters counters) {
    NodeAdapters parts = new NodeAdapters(store, List.of(), List.of());
    return NodeRuntime.open(
        DataDirectory.of(folder), parts, List.of(), List.of(), options -> options, counters);
  }

  private static EmbeddedPostgres startServer() {
    try {
      return EmbeddedPostgres.builder().setServerConfig("fsync", "on").start();
    } catch (IOException | RuntimeException e) {
      return abort("PostgreSQL cannot be started on this machine: " + e);
    }
  }
}
