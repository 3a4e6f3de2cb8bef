package dev.pleach.node.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.docdb.Invite;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.CommandRun;
import dev.pleach.node.internal.process.NodeProcess;
import dev.pleach.port.PeerAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a node with the settings that an operator uses: announced addresses, metrics and a JSON
 * log.
 *
 * <p>The check of the metrics and alerts needs {@code promtool} (Debian: prometheus).
 */
@Tag("integration")
class NodeMonitoringTest {
  private static final Pattern METRIC = Pattern.compile("\\b(pleach|process)_[a-z_]+");

  @TempDir private static Path folder;
  private static NodeProcess node;
  private static OperatorClient operatorClient;

  @BeforeAll
  static void start() throws IOException {
    Files.writeString(
        folder.resolve("node.conf"),
        """
        listen = /ip4/127.0.0.1/tcp/0/ws
        announce = wss://node.example
        announce = tcp://node.example:4001
        metrics = 127.0.0.1:0
        log-format = json
        """);
    List<String> options = List.of("--config", folder.resolve("node.conf").toString());
    node = NodeProcess.start(folder.resolve("a\"node"), folder.resolve("node.log"), options);
    operatorClient = OperatorClient.fromLog(folder.resolve("node.log"));
    client("database", "create", "--public");
    client("collection", "create", "secrets");
    client("doc", "insert", "secrets", "{}");
  }

  @AfterAll
  static void tearDown() throws IOException {
    node.close();
    assertThat(events())
        .last()
        .extracting(last -> last.path("message").asText())
        .isEqualTo("stopping");
  }

  private static CommandRun client(String... arguments) {
    List<String> all = new ArrayList<>(List.of("client", "--http", "http://" + node.http()));
    all.addAll(List.of(arguments));
    CommandRun run = CommandRun.of(all.toArray(String[]::new));
    assertThat(run.exitCode()).as(run.messages()).isZero();
    return run;
  }

  private static List<JsonNode> events() throws IOException {
    return Files.readAllLines(folder.resolve("node.log")).stream()
        .filter(
            line -> !line.startsWith("Picked up ")) // the JVM prints this for its option variables
        .map(line -> Json.parse(line, line))
        .toList();
  }

  private static String metrics() throws IOException {
    return operatorClient.await("/metrics", "pleach_peers ").substring("200 ".length());
  }

  private static List<String> metricNames(String text) {
    return METRIC.matcher(text).results().map(MatchResult::group).toList();
  }

  @Test
  void announce_firstLineAndInvites_containAnnouncedAddresses() {
    String id = "/p2p/" + node.peerId();
    assertThat(node.address()).isEqualTo("/dns/node.example/tcp/443/wss" + id);
    String link = client("database", "share").values().get(0).path("link").asText();
    assertThat(Invite.parse(link).peers())
        .map(PeerAddress::text)
        .containsExactly(node.address(), "/dns/node.example/tcp/4001" + id);
  }

  @Test
  void log_jsonFormat_includesCommandMessages() throws IOException {
    assertThat(events()).allMatch(event -> event.has("time"));
    assertThat(events())
        .map(event -> event.path("level").asText() + " " + event.path("message").asText())
        .anyMatch(line -> line.matches("INFO .* sets listen \\(line 1\\).*"))
        .anyMatch(line -> line.matches("WARN --announce .*4001 is unreachable.*"))
        .anyMatch(line -> line.matches("INFO the node is up: .*a\"node.*"));
  }

  @Test
  void metricsAddress_servesHealthButNotApi() throws IOException {
    assertThat(operatorClient.get("/health")).isEqualTo("200 ok\n");
    assertThat(operatorClient.get("/v1/status")).startsWith("404 ");
  }

  @Test
  void metrics_afterWrite_countWritesAndRevealNoNames() throws IOException {
    assertThat(metrics())
        .containsPattern("\npleach_document_writes_total [1-9]")
        .containsPattern("\npleach_call_duration_seconds_count [1-9]")
        .contains("\npleach_write_errors_total 0\n", "\npleach_databases 1\n")
        .doesNotContain("secrets", node.peerId(), folder.toString());
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void metrics_inDocsAndAlerts_matchNodeMetrics() throws IOException {
    String metrics = metrics();
    List<String> families = metricNames(metrics.replaceAll("(?m)^(?!# TYPE).*", ""));
    assertThat(
            metricNames(Files.readString(OperatorClient.docsFile("how-to/operate/production.md"))))
        .hasSameElementsAs(families);
    assertThat(metricNames(Files.readString(OperatorClient.docsFile("alerts.yml"))))
        .isNotEmpty()
        .isSubsetOf(metricNames(metrics));
    assertThat(
            Pattern.compile("(kind|reason)!?=(\"\\w+\")")
                .matcher(Files.readString(OperatorClient.docsFile("alerts.yml")))
                .results())
        .allMatch(label -> metrics.contains(label.group(1) + "=" + label.group(2)));
  }

  @Test
  void promtool_acceptsMetricsAndAlerts() throws Exception {
    String promtool = OperatorClient.program("promtool", "prometheus");
    Path page = Files.writeString(folder.resolve("metrics.txt"), metrics());
    assertThat(
            OperatorClient.run(
                new ProcessBuilder(promtool, "check", "metrics").redirectInput(page.toFile())))
        .isEmpty();
    String rules = OperatorClient.docsFile("alerts.yml").toString();
    assertThat(OperatorClient.run(new ProcessBuilder(promtool, "check", "rules", rules)))
        .contains("SUCCESS");
  }

  @Test
  void status_jsonAndText_includeProcessFigures() {
    JsonNode status = client("status", "--json").values().get(0);
    assertThat(status.path("version").asText()).isNotEmpty();
    assertThat(status.path("uptimeSeconds").isIntegralNumber()).isTrue();
    assertThat(List.of("/memory/heap", "/memory/heapMax", "/disk/free", "/counters/writes"))
        .allMatch(field -> status.at(field).asLong() > 0);
    assertThat(status.at("/counters/problems/store_failed").asLong(-1)).isZero();
    assertThat(client("status", "--text").output())
        .contains(", up for ", "heap usage ", " free\n", " writes, no write errors");
  }
}
