package dev.pleach.verification.homes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the links and the discovery of idle devices with the default limits, behind routers whose
 * NAT mappings expire after 45 seconds. Each test has its own {@link VirtualInternet}.
 */
@Tag("soak")
@Timeout(900)
@Execution(ExecutionMode.CONCURRENT)
class IdleDevicesTest {
  private static final String LISTEN = "/ip4/0.0.0.0/tcp/4001";
  private static final int NAT_TIMEOUT_SECONDS = 45;

  /** An idle period that outlasts the messages that follow a new connection. */
  private static final Duration SHORT_IDLE = Duration.ofMinutes(1);

  /** An idle period that also outlasts NAT mappings, mDNS records and announcements. */
  private static final Duration LONG_IDLE = Duration.ofMinutes(5);

  private final List<NodeProcess> nodes = new ArrayList<>();
  private VirtualInternet network;
  private NodeProcess relay;
  private NodeProcess a;
  private NodeProcess b;
  private String database;
  private String peerLimit = "";

  @BeforeEach
  void startNetwork() throws Exception {
    network = VirtualInternet.createOrSkip();
    network.setNatTimeout("a", NAT_TIMEOUT_SECONDS);
    network.setNatTimeout("b", NAT_TIMEOUT_SECONDS);
  }

  @AfterEach
  void stopNetwork() throws IOException {
    for (NodeProcess node : nodes) {
      node.close();
    }
    if (network != null) {
      network.close();
    }
  }

  @ParameterizedTest
  @CsvSource({"keeps-ports, direct", "symmetric, relayed"})
  void idleDevices_behindNat_keepTheLinkAndDiscoverANewcomer(String router, String path)
      throws Exception {
    connectHomes(router, path);
    assertLinkSurvives(LONG_IDLE);
    assertNewcomerSyncs(startPeer("o"));
  }

  @Test
  void idleDevices_onOneNetwork_keepTheLinkAndDiscoverANewcomer() throws Exception {
    a = start("a", "neighbour", LISTEN);
    b = start("a2", "neighbour", LISTEN);
    shareDatabase("direct");
    assertLinkSurvives(LONG_IDLE);
    assertNewcomerSyncs(start("a3", "neighbour", LISTEN));
  }

  @ParameterizedTest
  @CsvSource({"keeps-ports, direct", "symmetric, relayed"})
  void idleLink_packetsAreDropped_isClosedOnBothSides(String router, String path) throws Exception {
    connectHomes(router, path);
    assertLinkSurvives(SHORT_IDLE);

    network.dropPackets("b");
    poll().until(this::links, List.of("none", "none")::equals);

    network.configureRouter("b", router);
    assertSyncs(a, b);
  }

  /** The second case shows that the device notices the change without the timeout of a ping. */
  @ParameterizedTest
  @ValueSource(strings = {"", "ANSWER_MILLIS_MAX=3600000"})
  void idleDevice_addressChanges_reconnectsAndSyncs(String limit) throws Exception {
    peerLimit = limit;
    connectHomes("keeps-ports", "direct");
    assertLinkSurvives(SHORT_IDLE);
    String original = b.request("link " + a.id());

    network.changeAddress("b", "10.2.0.20");

    poll().until(() -> !b.request("link " + a.id()).equals(original));
    assertSyncs(a, b);
  }

  private void connectHomes(String router, String path) throws Exception {
    network.configureRouter("a", router);
    network.configureRouter("b", router);
    relay = start("r", "relay", "/ip4/51.0.0.9/tcp/4001");
    a = startPeer("a");
    b = startPeer("b");
    shareDatabase(path);
  }

  private NodeProcess startPeer(String host) throws IOException {
    NodeProcess peer = start(host, "peer", LISTEN, relay.address() + "/p2p-circuit", peerLimit);
    assertThat(peer.request("await-reserved")).isEqualTo("true");
    return peer;
  }

  private NodeProcess start(String host, String role, String... arguments) throws IOException {
    NodeProcess node = new NodeProcess(network, host, role, arguments);
    nodes.add(node);
    return node;
  }

  private void shareDatabase(String path) throws IOException {
    database = a.request("create");
    b.request("join " + database);
    assertThat(a.request("await-path " + path + " " + b.id())).isEqualTo("true");
    assertThat(b.request("await-path " + path + " " + a.id())).isEqualTo("true");
  }

  /** Returns the identity of the link on each side. A reconnection changes both identities. */
  private List<String> links() throws IOException {
    return List.of(a.request("link " + b.id()), b.request("link " + a.id()));
  }

  private void assertLinkSurvives(Duration idle) throws IOException {
    List<String> original = poll().until(this::links, links -> !links.contains("none"));
    poll().during(idle).atMost(idle.plusMinutes(1)).until(this::links, original::equals);
  }

  /** Gives the newcomer only the address of the database, so that a link requires discovery. */
  private void assertNewcomerSyncs(NodeProcess newcomer) throws IOException {
    newcomer.request("join " + database);
    for (NodeProcess node : List.of(a, b)) {
      poll().until(() -> !node.request("link " + newcomer.id()).equals("none"));
      assertSyncs(node, newcomer);
    }
  }

  private static void assertSyncs(NodeProcess first, NodeProcess second) throws IOException {
    assertWriteArrives(first, second);
    assertWriteArrives(second, first);
  }

  private static void assertWriteArrives(NodeProcess from, NodeProcess to) throws IOException {
    String id = from.id() + "-" + to.id();
    from.request("write " + id);
    poll().untilAsserted(() -> assertThat(to.request("read " + id)).contains("water " + id));
  }

  private static ConditionFactory poll() {
    return await().pollInterval(Duration.ofSeconds(1)).atMost(Duration.ofMinutes(3));
  }
}
