package dev.pleach.verification.homes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that two peers in separate home networks, each behind a NAT router, share a database
 * through a relay and connect directly where possible.
 *
 * <p>The tests need Linux and root, to create network namespaces, and {@code nft} (Debian:
 * nftables).
 */
@Tag("long")
@Timeout(600)
@Tag("extended")
class NatTraversalTest {
  private static final String CIRCUIT = "/p2p-circuit";
  private static VirtualInternet network;
  private static NodeProcess relay;

  @BeforeAll
  static void startNetwork() throws IOException {
    network = VirtualInternet.createOrSkip();
    relay = new NodeProcess(network, "r", "relay", "/ip4/51.0.0.9/tcp/4001");
  }

  @AfterAll
  static void stopNetwork() throws IOException {
    if (network != null) {
      relay.close();
      network.close();
    }
  }

  /**
   * Starts a peer behind a router of the given kind, or on the public host {@code o} if the kind is
   * {@code open}.
   */
  private static NodeProcess peer(String home, String router) throws Exception {
    if (!router.equals("open")) {
      network.configureRouter(home, router);
    }
    return peerOn(router.equals("open") ? "o" : home, relay);
  }

  private static NodeProcess peerOn(String host, NodeProcess relay, String... limits)
      throws IOException {
    List<String> arguments =
        new ArrayList<>(List.of("/ip4/0.0.0.0/tcp/4001", relay.address() + CIRCUIT));
    arguments.addAll(List.of(limits));
    NodeProcess peer = new NodeProcess(network, host, "peer", arguments.toArray(String[]::new));
    assertThat(peer.request("await-reserved")).isEqualTo("true");
    return peer;
  }

  /** Tests the router combinations of docs/reference/node.md. */
  @ParameterizedTest
  @CsvSource({
    "keeps-ports, keeps-ports, direct",
    "keeps-ports, symmetric,   relayed",
    "symmetric,   keeps-ports, relayed",
    "symmetric,   symmetric,   relayed",
    "open,        keeps-ports, direct",
    "keeps-ports, open,        direct",
    "open,        symmetric,   direct",
    "symmetric,   open,        direct",
    "forwards,    symmetric,   direct",
    "symmetric,   forwards,    direct",
  })
  void routerKinds_determineDirectOrRelayedPath(
      String diallerRouter, String listenerRouter, String path) throws Exception {
    try (NodeProcess a = peer("a", diallerRouter);
        NodeProcess b = peer("b", listenerRouter)) {
      a.request("follow " + b.address());
      if (path.equals("relayed")) {
        b.awaitLog("could not connect directly to " + a.id());
      }
      assertThat(a.request("await-path " + path + " " + b.id())).isEqualTo("true");
      assertThat(b.request("await-path " + path + " " + a.id())).isEqualTo("true");
    }
  }

  @Test
  void forwardedPort_isAnnouncedAfterTheRelayReachesIt() throws Exception {
    try (NodeProcess a = peer("a", "forwards")) {
      assertThat(a.request("await-address /ip4/51.0.0.2/tcp/4001/p2p/")).isEqualTo("true");
    }
  }

  /**
   * Tests two devices behind one router. Like most routers, this router does not support hairpin
   * NAT.
   */
  @Test
  void twoDevicesBehindOneRouter_connectDirectly() throws Exception {
    try (NodeProcess a = peer("a", "symmetric");
        NodeProcess other = peerOn("a2", relay)) {
      a.request("follow " + other.address());
      assertThat(a.request("await-path direct " + other.id())).isEqualTo("true");
      assertThat(other.request("await-path direct " + a.id())).isEqualTo("true");
    }
  }

  @Test
  void peersOnOneNetwork_discoverEachOtherByDatabaseAddress() throws Exception {
    try (NodeProcess a = new NodeProcess(network, "o", "neighbour", "/ip4/0.0.0.0/tcp/4002");
        NodeProcess b = new NodeProcess(network, "r", "neighbour", "/ip4/0.0.0.0/tcp/4002")) {
      String database = a.request("create");
      a.request("write the-hedge-between");
      b.request("join " + database);
      assertThat(b.request("read the-hedge-between")).contains("water the-hedge-between");
    }
  }

  @Test
  void relayInTheSameHomeNetwork_isReplacedByDirectConnection() throws Exception {
    try (NodeProcess inside = new NodeProcess(network, "a3", "relay", "/ip4/10.1.0.12/tcp/4001");
        NodeProcess a = peerOn("a", inside);
        NodeProcess other = peerOn("a2", inside)) {
      a.request("follow " + other.address());
      assertThat(a.request("await-path direct " + other.id())).isEqualTo("true");
    }
  }

  @Test
  void relayedSync_isNotReadableByTheRelay(@TempDir Path folder) throws Exception {
    try (NodeProcess a = peer("a", "symmetric");
        NodeProcess b = peer("b", "symmetric")) {
      String database = a.request("create");
      b.request("follow " + a.address());
      b.request("join " + database);
      a.request("write the-hedge-of-alice");
      assertThat(b.request("read the-hedge-of-alice")).contains("water the-hedge-of-alice");
      b.request("write the-hedge-of-bob");
      assertThat(a.request("read the-hedge-of-bob")).contains("water the-hedge-of-bob");
      assertThat(heapContains(a, folder, "water the-hedge-of-bob")).isTrue();
      assertThat(heapContains(relay, folder, "/libp2p/circuit/relay/0.2.0/stop")).isTrue();
      assertThat(heapContains(relay, folder, "the-hedge-of-")).isFalse();
    }
  }

  /**
   * Tests that both peers can keep writing while their connection changes from relayed to direct.
   * In one case, a byte limit also closes the relayed connection.
   */
  @ParameterizedTest
  @ValueSource(strings = {"RELAYED_BYTES_MAX=2147483647", "RELAYED_BYTES_MAX=100000"})
  void switchFromRelayedToDirect_losesAndDelaysNoWrite(String limit) throws Exception {
    String manyAttempts = "DIRECT_ATTEMPTS_MAX=1000";
    network.configureRouter("a", "closed");
    network.configureRouter("b", "closed");
    try (NodeProcess other =
            new NodeProcess(network, "r", "relay", "/ip4/51.0.0.9/tcp/4002", limit);
        NodeProcess a = peerOn("a", other, manyAttempts);
        NodeProcess b = peerOn("b", other, manyAttempts)) {
      String database = a.request("create");
      b.request("follow " + a.address());
      b.request("join " + database);
      writeRounds(a, b, 0, 10);
      assertThat(a.request("path " + b.id())).isNotEqualTo("direct");
      network.configureRouter("a", "keeps-ports");
      network.configureRouter("b", "keeps-ports");
      int rounds = 10;
      while (!a.request("path " + b.id()).equals("direct")) {
        writeRounds(a, b, rounds, rounds + 1);
        rounds++;
      }
      writeRounds(a, b, rounds, rounds + 10);
      String all = String.valueOf(2 * 10 * (rounds + 10));
      assertThat(a.request("await-count " + all)).isEqualTo(all);
      assertThat(b.request("await-count " + all)).isEqualTo(all);
    }
  }

  /**
   * Tests an address change without any notice to the connected peers, as when a laptop switches
   * from Wi-Fi to a phone's hotspot.
   */
  @Test
  void addressChange_reconnectsAndRenewsTheReservation() throws Exception {
    try (NodeProcess a = peer("a", "keeps-ports");
        NodeProcess b = peer("b", "keeps-ports");
        NodeProcess other = peer("o", "open")) {
      String database = a.request("create");
      b.request("follow " + a.address());
      b.request("join " + database);
      assertThat(b.request("await-path direct " + a.id())).isEqualTo("true");
      writeRounds(a, b, 0, 5);
      network.changeAddress("b", "10.2.0.20");
      writeRounds(a, b, 5, 10);
      network.changeAddress("a", "10.1.0.20");
      writeRounds(a, b, 10, 15); // b had dialled, and is unaware of the change.
      other.request("follow " + a.address());
      other.request("join " + database);
      assertThat(other.request("read b14-9")).isNotEqualTo("missing");
    } finally {
      network.changeAddress("b", "10.2.0.10");
      network.changeAddress("a", "10.1.0.10");
    }
  }

  /**
   * Runs rounds in which both peers concurrently write ten documents, and then wait for the other
   * peer's last document.
   */
  private static void writeRounds(NodeProcess a, NodeProcess b, int from, int to)
      throws IOException {
    for (int round = from; round < to; round++) {
      a.send("write " + tenIds("a", round));
      b.send("write " + tenIds("b", round));
      a.readResponse();
      b.readResponse();
      assertThat(a.request("read b" + round + "-9")).isNotEqualTo("missing");
      assertThat(b.request("read a" + round + "-9")).isNotEqualTo("missing");
    }
  }

  private static String tenIds(String prefix, int round) {
    return IntStream.range(0, 10)
        .mapToObj(number -> prefix + round + "-" + number)
        .collect(Collectors.joining(" "));
  }

  /** Returns true if the string occurs anywhere in the heap of a node, including garbage. */
  private static boolean heapContains(NodeProcess node, Path folder, String text)
      throws IOException {
    Path dump = folder.resolve(System.nanoTime() + ".hprof");
    node.request("dump " + dump);
    String memory = new String(Files.readAllBytes(dump), StandardCharsets.ISO_8859_1);
    Files.delete(dump);
    return memory.contains(text);
  }
}
