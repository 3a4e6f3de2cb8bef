package dev.pleach.adapter.libp2p;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.port.Broadcaster;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.Topic;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests gossip with js-libp2p, where each side verifies the other's signatures. */
@Tag("interop")
@Timeout(300)
@Tag("extended")
class JsGossipInteropTest {
  private static final Topic TOPIC = new Topic("hedges");
  private static final String QUOTED_TOPIC = JsPeer.quoted(TOPIC);
  private static final String ANY_PORT = "/ip4/127.0.0.1/tcp/0";

  private final Set<String> received = ConcurrentHashMap.newKeySet();
  private TestNode ours;

  @BeforeEach
  void start() {
    ours = TestNode.started(1);
    broadcaster(ours).subscribe(TOPIC, (from, bytes) -> received.add(from + " " + sha256(bytes)));
  }

  @AfterEach
  void stop() {
    try (TestNode closed = ours) {
      assertThat(closed.faults).isEmpty();
    }
  }

  private static Broadcaster broadcaster(TestNode node) {
    return node.transport.broadcaster().orElseThrow();
  }

  private static String sha256(byte[] bytes) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    } catch (java.security.NoSuchAlgorithmException e) {
      throw new AssertionError(e);
    }
  }

  /** Publishes a message until the js-libp2p peer has received it. */
  private static void assertJsReceives(JsPeer js, TestNode author, int size) {
    byte[] message = new byte[size];
    String expected = "message " + author.id() + " " + TOPIC + " " + size + " " + sha256(message);
    await()
        .until(
            () -> {
              broadcaster(author).publish(TOPIC, message);
              return js.events.contains(expected);
            });
  }

  /** Makes the js-libp2p peer publish a message until the Java node has received it. */
  private void assertJavaReceives(JsPeer js, int size) {
    await()
        .until(
            () -> {
              String hash =
                  run(js, "publish", "topic", QUOTED_TOPIC, "size", "" + size)
                      .get("sha256")
                      .toString();
              return received.contains(js.id() + " " + hash);
            });
  }

  private static Map<String, Object> run(JsPeer js, String command, String... arguments) {
    try {
      return js.run(command, arguments);
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void publish_eitherSideDials_deliversInBothDirections(boolean weDial) throws Exception {
    try (JsPeer js = JsPeer.start(ANY_PORT, "meshed")) {
      js.run("subscribe", "topic", QUOTED_TOPIC);
      if (weDial) {
        TestNode.get(ours.transport.dial(new PeerAddress(js.address())));
      } else {
        js.run("dial", "addr", JsPeer.quoted(ours.address()));
      }
      for (int size : new int[] {1, 600, Broadcaster.MESSAGE_BYTES_MAX}) {
        assertJsReceives(js, ours, size);
        assertJavaReceives(js, size);
      }
      Map<String, Object> seen = js.run("gossip", "topic", QUOTED_TOPIC);
      assertThat(seen.get("listeners")).asList().containsExactly(ours.id().toString());
      assertThat(seen.get("mesh")).asList().containsExactly(ours.id().toString());
    }
  }

  /**
   * Outside every mesh, js-libp2p exchanges messages only through offers and requests. This works
   * only if both sides use the same message ids.
   */
  @Test
  void jsOutsideTheMesh_exchangesMessagesByOffersAndRequests() throws Exception {
    try (JsPeer js = JsPeer.start(ANY_PORT, "unmeshed");
        TestNode indirectNode = TestNode.started(2)) {
      js.run("subscribe", "topic", QUOTED_TOPIC);
      indirectNode.dial(ours);
      TestNode.get(ours.transport.dial(new PeerAddress(js.address())));
      for (int i = 1; i < 5; i++) {
        assertJsReceives(js, indirectNode, i);
        assertJavaReceives(js, i);
      }
      assertThat(run(js, "gossip", "topic", QUOTED_TOPIC).get("mesh")).asList().isEmpty();
      double targetHeartbeats =
          number(js, "beats") + 5; // js-libp2p waits three seconds for an offered message.
      await().until(() -> number(js, "beats") >= targetHeartbeats);
      assertThat(number(js, "lowestScore")).isZero();
    }
  }

  private static double number(JsPeer js, String name) {
    return Double.parseDouble(run(js, "gossip", "topic", QUOTED_TOPIC).get(name).toString());
  }
}
