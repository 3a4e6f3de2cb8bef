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
 */
@Tag("long")
@Timeout(600)
class HomesTest {
  private static final String CIRCUIT = "/p2p-circuit";
  private static Internet internet;
  private static Guest relay;

  @BeforeAll
  static void build() throws IOException {
    internet = Internet.orSkip();
    relay = new Guest(internet, "r", "relay", "/ip4/51.0.0.9/tcp/4001");
  }

  @AfterAll
  static void end() throws IOException {
    if (internet != null) {
      relay.close();
      internet.close();
    }
  }

  /**
   * Starts a peer behind a router of the given kind, or on the public host {@code o} if the kind is
   * {@code open}.
   */
  private static Guest peer(String home, String router) throws Exception {
    if (!router.equals("open")) {
      internet.router(home, router);
    }
    return peerOn(router.equals("open") ? "o" : home, relay);
  }

  private static Guest peerOn(String host, Guest relay, String... limits) throws IOException {
    List<String> arguments =
        new ArrayList<>(List.of("/ip4/0.0.0.0/tcp/4001", relay.address() + CIRCUIT));
    arguments.addAll(List.of(limits));
    Guest peer = new Guest(internet, host, "peer", arguments.toArray(String[]::new));
    assertThat(peer.ask("await-reserved")).isEqualTo("true");
    return peer;
  }

  /** Tests the router combinations in the table of docs/NODE.md. */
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
  void routers_decideTheWay(String ofDialler, String ofDialled, String path) throws Exception {
    try (Guest a = peer("a", ofDialler);
        Guest b = peer("b", ofDialled)) {
      a.ask("follow " + b.address());
      if (path.equals("relayed")) {
        b.awaitLog("could not connect directly to " + a.id());
      }
      assertThat(a.ask("await-path " + path + " " + b.id())).isEqualTo("true");
      assertThat(b.ask("await-path " + path + " " + a.id())).isEqualTo("true");
    }
  }

  @Test
  void forwardedPort_isNamedOnceTheRelayHasReachedIt() throws Exception {
    try (Guest a = peer("a", "forwards")) {
      assertThat(a.ask("await-address /ip4/51.0.0.2/tcp/4001/p2p/")).isEqualTo("true");
    }
  }

  /**
   * Tests two devices behind one router. Like most routers, this router does not support hairpin
   * NAT.
   */
  @Test
  void twoDevicesInOneHome_goOnInside() throws Exception {
    try (Guest a = peer("a", "symmetric");
        Guest other = peerOn("a2", relay)) {
      a.ask("follow " + other.address());
      assertThat(a.ask("await-path direct " + other.id())).isEqualTo("true");
      assertThat(other.ask("await-path direct " + a.id())).isEqualTo("true");
    }
  }

  @Test
  void neighboursOnOneNetwork_findEachOtherByTheirDatabaseAlone() throws Exception {
    try (Guest a = new Guest(internet, "o", "neighbour", "/ip4/0.0.0.0/tcp/4002");
        Guest b = new Guest(internet, "r", "neighbour", "/ip4/0.0.0.0/tcp/4002")) {
      String database = a.ask("create");
      a.ask("write the-hedge-between");
      b.ask("join " + database);
      assertThat(b.ask("read the-hedge-between")).contains("water the-hedge-between");
    }
  }

  @Test
  void relayInsideAHome_isLeftToo() throws Exception {
    try (Guest inside = new Guest(internet, "a3", "relay", "/ip4/10.1.0.12/tcp/4001");
        Guest a = peerOn("a", inside);
        Guest other = peerOn("a2", inside)) {
      a.ask("follow " + other.address());
      assertThat(a.ask("await-path direct " + other.id())).isEqualTo("true");
    }
  }

  @Test
  void bothSync_andTheRelayCannotRead(@TempDir Path folder) throws Exception {
    try (Guest a = peer("a", "symmetric");
        Guest b = peer("b", "symmetric")) {
      String database = a.ask("create");
      b.ask("follow " + a.address());
      b.ask("join " + database);
      a.ask("write the-hedge-of-alice");
      assertThat(b.ask("read the-hedge-of-alice")).contains("water the-hedge-of-alice");
      b.ask("write the-hedge-of-bob");
      assertThat(a.ask("read the-hedge-of-bob")).contains("water the-hedge-of-bob");
      assertThat(remembers(a, folder, "water the-hedge-of-bob")).isTrue();
      assertThat(remembers(relay, folder, "/libp2p/circuit/relay/0.2.0/stop")).isTrue();
      assertThat(remembers(relay, folder, "the-hedge-of-")).isFalse();
    }
  }

  /**
   * Tests that both peers can keep writing while their connection changes from relayed to direct.
   * In one case, a byte limit also closes the relayed connection.
   */
  @ParameterizedTest
  @ValueSource(strings = {"RELAYED_BYTES_MAX=2147483647", "RELAYED_BYTES_MAX=100000"})
  void fromTheRelayToADirectWay_nothingIsLostOrLate(String limit) throws Exception {
    String patient = "DIRECT_ATTEMPTS_MAX=1000";
    internet.router("a", "closed");
    internet.router("b", "closed");
    try (Guest other = new Guest(internet, "r", "relay", "/ip4/51.0.0.9/tcp/4002", limit);
        Guest a = peerOn("a", other, patient);
        Guest b = peerOn("b", other, patient)) {
      String database = a.ask("create");
      b.ask("follow " + a.address());
      b.ask("join " + database);
      writeInTurns(a, b, 0, 10);
      assertThat(a.ask("path " + b.id())).isNotEqualTo("direct");
      internet.router("a", "keeps-ports");
      internet.router("b", "keeps-ports");
      int rounds = 10;
      while (!a.ask("path " + b.id()).equals("direct")) {
        writeInTurns(a, b, rounds, rounds + 1);
        rounds++;
      }
      writeInTurns(a, b, rounds, rounds + 10);
      String all = String.valueOf(2 * 10 * (rounds + 10));
      assertThat(a.ask("await-count " + all)).isEqualTo(all);
      assertThat(b.ask("await-count " + all)).isEqualTo(all);
    }
  }

  /**
   * Tests an address change without any notice to the connected peers, as when a laptop switches
   * from Wi-Fi to a phone's hotspot.
   */
  @Test
  void deviceOnAnotherNetwork_isBackAtOnce_andReservesAnew() throws Exception {
    try (Guest a = peer("a", "keeps-ports");
        Guest b = peer("b", "keeps-ports");
        Guest other = peer("o", "open")) {
      String database = a.ask("create");
      b.ask("follow " + a.address());
      b.ask("join " + database);
      assertThat(b.ask("await-path direct " + a.id())).isEqualTo("true");
      writeInTurns(a, b, 0, 5);
      move("b", "10.2.0.20");
      writeInTurns(a, b, 5, 10);
      move("a", "10.1.0.20");
      writeInTurns(a, b, 10, 15); // b had dialled, and is unaware of the change.
      other.ask("follow " + a.address());
      other.ask("join " + database);
      assertThat(other.ask("read b14-9")).isNotEqualTo("missing");
    } finally {
      move("b", "10.2.0.10");
      move("a", "10.1.0.10");
    }
  }

  private static void move(String host, String address) throws Exception {
    internet.ip(host, "addr flush dev eth0");
    internet.ip(host, "addr add " + address + "/24 dev eth0");
    internet.ip(host, "route add default via " + address.replaceAll("\\d+$", "1"));
  }

  /**
   * Runs rounds in which both peers concurrently write ten documents, and then wait for the other
   * peer's last document.
   */
  private static void writeInTurns(Guest a, Guest b, int from, int to) throws IOException {
    for (int round = from; round < to; round++) {
      a.tell("write " + ten("a", round));
      b.tell("write " + ten("b", round));
      a.answer();
      b.answer();
      assertThat(a.ask("read b" + round + "-9")).isNotEqualTo("missing");
      assertThat(b.ask("read a" + round + "-9")).isNotEqualTo("missing");
    }
  }

  private static String ten(String who, int round) {
    return IntStream.range(0, 10)
        .mapToObj(number -> who + round + "-" + number)
        .collect(Collectors.joining(" "));
  }

  /** Returns true if the string occurs anywhere in the heap of a node, including garbage. */
  private static boolean remembers(Guest node, Path folder, String text) throws IOException {
    Path dump = folder.resolve(System.nanoTime() + ".hprof");
    node.ask("dump " + dump);
    String memory = new String(Files.readAllBytes(dump), StandardCharsets.ISO_8859_1);
    Files.delete(dump);
    return memory.contains(text);
  }
}
