package dev.pleach.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.docdb.Invite;
import dev.pleach.node.internal.process.NodeProcess;
import dev.pleach.node.internal.text.Json;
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
 */
@Tag("integration")
class WatchedNodeTest {
  private static final Pattern METRIC = Pattern.compile("\\b(pleach|process)_[a-z_]+");

  @TempDir private static Path folder;
  private static NodeProcess node;
  private static Watched watched;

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
    watched = Watched.in(folder.resolve("node.log"));
    client("database", "create");
    client("collection", "create", "secrets");
    client("doc", "insert", "secrets", "{}");
  }

  @AfterAll
  static void end() throws IOException {
    node.close();
    assertThat(events())
        .last()
        .extracting(last -> last.path("message").asText())
        .isEqualTo("stopping");
  }

  private static Run client(String... words) {
    List<String> all = new ArrayList<>(List.of("client", "--http", "http://" + node.http()));
    all.addAll(List.of(words));
    Run run = Run.of(all.toArray(String[]::new));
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
    return watched.await("/metrics", "pleach_peers ").substring("200 ".length());
  }

  private static List<String> named(String text) {
    return METRIC.matcher(text).results().map(MatchResult::group).toList();
  }

  @Test
  void firstLineAndInvites_nameWhatIsAnnounced() {
    String id = "/p2p/" + node.peerId();
    assertThat(node.address()).isEqualTo("/dns/node.example/tcp/443/wss" + id);
    String link = client("database", "share").values().get(0).path("link").asText();
    assertThat(Invite.parse(link).peers())
        .map(PeerAddress::text)
        .containsExactly(node.address(), "/dns/node.example/tcp/4001" + id);
  }

  @Test
  void log_isJson_withTheMessagesOfTheCommand() throws IOException {
    assertThat(events()).allMatch(event -> event.has("time"));
    assertThat(events())
        .map(event -> event.path("level").asText() + " " + event.path("message").asText())
        .anyMatch(line -> line.matches("INFO .* sets listen \\(line 1\\).*"))
        .anyMatch(line -> line.matches("WARN --announce .*4001 is unreachable.*"))
        .anyMatch(line -> line.matches("INFO the node is up: .*a\"node.*"));
  }

  @Test
  void health_isOk_andNothingElseIsThere() throws IOException {
    assertThat(watched.get("/health")).isEqualTo("200 ok\n");
    assertThat(watched.get("/v1/status")).startsWith("404 ");
  }

  @Test
  void metrics_countWrites_andNameNothing() throws IOException {
    assertThat(metrics())
        .containsPattern("\npleach_document_writes_total [1-9]")
        .containsPattern("\npleach_call_duration_seconds_count [1-9]")
        .contains("\npleach_write_errors_total 0\n", "\npleach_databases 1\n")
        .doesNotContain("secrets", node.peerId(), folder.toString());
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void metricsOfThePageAndTheAlerts_areThoseOfTheNode() throws IOException {
    String metrics = metrics();
    List<String> families = named(metrics.replaceAll("(?m)^(?!# TYPE).*", ""));
    assertThat(named(Files.readString(Watched.document("OPERATING.md"))))
        .hasSameElementsAs(families);
    assertThat(named(Files.readString(Watched.document("alerts.yml"))))
        .isNotEmpty()
        .isSubsetOf(named(metrics));
    assertThat(
            Pattern.compile("(kind|reason)!?=(\"\\w+\")")
                .matcher(Files.readString(Watched.document("alerts.yml")))
                .results())
        .allMatch(label -> metrics.contains(label.group(1) + "=" + label.group(2)));
  }

  @Test
  void promtool_acceptsMetricsAndAlerts() throws Exception {
    String promtool = Watched.program("promtool", "prometheus");
    Path page = Files.writeString(folder.resolve("metrics.txt"), metrics());
    assertThat(
            Watched.run(
                new ProcessBuilder(promtool, "check", "metrics").redirectInput(page.toFile())))
        .isEmpty();
    String rules = Watched.document("alerts.yml").toString();
    assertThat(Watched.run(new ProcessBuilder(promtool, "check", "rules", rules)))
        .contains("SUCCESS");
  }

  @Test
  void status_tellsOfTheProcess_alsoInWords() {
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
