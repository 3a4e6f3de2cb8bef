package dev.pleach.verification.homes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pleach.verification.Repository;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests the upgrade from a relayed to a direct connection with js-libp2p. js-libp2p cannot dial
 * from a given port, so one peer has a public address. The other peer is behind a router and learns
 * that address through the relay.
 */
@Tag("interop")
@Timeout(300)
@Tag("extended")
class JsNatTraversalInteropTest {
  private static final Path NODE = Repository.root().resolve("target/interop/bin/node");
  private static final Path FIXTURE = Repository.root().resolve("adapters-libp2p/src/test/js");
  private static final Path PEER = FIXTURE.resolve("peer.mjs");
  private static final String CIRCUIT = "/p2p-circuit";

  /** Runs {@code peer.mjs} as a process on a simulated host. */
  private static final class JsPeerProcess implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private final Process process;
    private final BufferedReader out;
    private final BufferedWriter in;
    final String id;

    JsPeerProcess(VirtualInternet network, String host, String... listen) throws IOException {
      List<String> command = new ArrayList<>(List.of(NODE.toString(), PEER.toString()));
      command.addAll(List.of(listen));
      this.process =
          new ProcessBuilder(network.commandOn(host, command))
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      this.out = process.inputReader(StandardCharsets.UTF_8);
      this.in = process.outputWriter(StandardCharsets.UTF_8);
      this.id = next("peerId").path("peerId").asText();
    }

    private JsonNode next(String field) throws IOException {
      JsonNode line = JSON.readTree(out.readLine());
      while (!line.has(field)) {
        line = JSON.readTree(out.readLine());
      }
      return line;
    }

    JsonNode request(String command, String name, String value) throws IOException {
      in.write(JSON.writeValueAsString(Map.of("id", "1", "do", command, name, value)) + "\n");
      in.flush();
      return next("id");
    }

    @Override
    public void close() {
      process.destroy();
    }
  }

  private static void assumeInstalled() {
    assumeTrue(
        Files.isExecutable(NODE) && Files.isDirectory(FIXTURE.resolve("node_modules")),
        "js-libp2p is not installed: run .ci/interop-setup, or build with -Pinterop");
  }

  @Test
  void pleachDialsJsThroughRelay_upgradesToDirect() throws Exception {
    assumeInstalled();
    try (VirtualInternet network = VirtualInternet.createOrSkip();
        NodeProcess relay = new NodeProcess(network, "r", "relay", "/ip4/51.0.0.9/tcp/4001");
        JsPeerProcess js =
            new JsPeerProcess(network, "o", "/ip4/51.0.0.8/tcp/4001", relay.address() + CIRCUIT);
        NodeProcess pleachPeer = new NodeProcess(network, "a", ScriptedLibp2pHost.class, "peer")) {
      String address = relay.address() + CIRCUIT + "/p2p/" + js.id;
      assertThat(pleachPeer.request("dial " + address)).contains(js.id);
      assertThat(pleachPeer.request("await-direct " + js.id)).isEqualTo("true");
    }
  }

  @Test
  void jsDialsPleachThroughRelay_upgradesToDirect() throws Exception {
    assumeInstalled();
    try (VirtualInternet network = VirtualInternet.createOrSkip();
        NodeProcess relay = new NodeProcess(network, "r", "relay", "/ip4/51.0.0.9/tcp/4001");
        NodeProcess pleachPeer =
            new NodeProcess(
                network,
                "o",
                ScriptedLibp2pHost.class,
                "peer",
                "/ip4/51.0.0.8/tcp/4001",
                relay.address() + CIRCUIT);
        JsPeerProcess js = new JsPeerProcess(network, "a", "/ip4/0.0.0.0/tcp/4001")) {
      assertThat(pleachPeer.request("await-reserved")).isEqualTo("true");
      String address = relay.address() + CIRCUIT + "/p2p/" + pleachPeer.request("id");
      assertThat(js.request("dial", "addr", address).path("peer").asText())
          .isEqualTo(pleachPeer.request("id"));
      assertThat(pleachPeer.request("await-direct " + js.id)).isEqualTo("true");
      assertThat(
              js.request("connections", "peer", pleachPeer.request("id")).path("addrs").toString())
          .contains("/ip4/51.0.0.8/tcp/4001");
    }
  }
}
