package dev.pleach.node.internal.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.node.CommandRun;
import dev.pleach.node.Main;
import dev.pleach.node.internal.process.NodeProcess;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the client finds its node. No test connects to the default address. */
@Tag("integration")
class NodeAddressTest {
  @TempDir private Path folder;

  @Test
  void defaultAddress_noVariable_isOnLoopback() {
    assertThat(NodeClient.defaultAddress(Map.of())).hasToString("http://127.0.0.1:8001");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "no port"})
  void defaultAddress_invalidVariable_namesVariableAndValue(String value) {
    assertThatThrownBy(() -> NodeClient.defaultAddress(Map.of("PLEACH_HTTP", value)))
        .hasMessageContainingAll("PLEACH_HTTP", "'" + value + "'");
  }

  @Test
  void client_variable_selectsNodeUnlessOptionIsGiven() throws Exception {
    try (NodeProcess node = start()) {
      assertThat(runInfo(node.http())).contains(node.peerId());
      assertThat(runInfo("no port", "--http", node.http())).contains(node.peerId());
    }
  }

  @Test
  void client_portForPeers_pointsToHttpAddress() {
    try (NodeProcess node = start()) {
      String port = node.address().replaceFirst(".*/tcp/(\\d+).*", "$1");
      CommandRun run = CommandRun.of("client", "--http", "127.0.0.1:" + port, "status");
      assertThat(run.messages()).contains(port, "not a --listen port");
      assertThat(run.exitCode()).isEqualTo(1);
    }
  }

  private NodeProcess start() {
    return NodeProcess.start(
        folder.resolve("data"), folder.resolve("log"), List.of("--listen", "/ip4/127.0.0.1/tcp/0"));
  }

  private static String runInfo(String variable, String... options) throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    ProcessBuilder builder =
        new ProcessBuilder(
            java, "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"));
    builder.command().addAll(List.of(Main.class.getName(), "client", "p2p", "info"));
    builder.command().addAll(List.of(options));
    builder.environment().put("PLEACH_HTTP", variable);
    Process client = builder.redirectErrorStream(true).start();
    String output = new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(client.waitFor()).as(output).isZero();
    return output;
  }
}
