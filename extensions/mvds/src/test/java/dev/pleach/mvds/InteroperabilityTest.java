package dev.pleach.mvds;

import static dev.pleach.mvds.VirtualPeer.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.PeerId;
import dev.pleach.port.Transport;
import dev.pleach.testkit.time.VirtualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests interoperability by exchanging raw bytes with a messenger, as another implementation of the
 * specification would.
 */
class InteroperabilityTest {
  private static final HexFormat HEX = HexFormat.of();
  private static final String GROUP = VirtualPeer.GROUP.hex();

  /**
   * An encoded message with the group, the timestamp 1700000000 in seconds, the body "hello", and
   * no metadata.
   */
  private static final String MESSAGE =
      "8af70220" + GROUP + "90f70280e2cfaa06" + "9af70205" + HEX.formatHex(bytes("hello"));

  private final VirtualScheduler time = VirtualPeer.newScheduler();
  private final VirtualNetwork network = new VirtualNetwork(time);
  private final VirtualPeer localPeer = new VirtualPeer(time, network, 1);
  private final List<String> responses = new ArrayList<>();
  private final List<Connection> connections = new ArrayList<>();
  private PeerId other;

  @BeforeEach
  void connect() {
    other = new PeerId(InMemKeyStore.create().peerKey().publicKey());
    Transport transport = network.transport(other);
    transport.start(
        connection -> {
          connections.add(connection);
          return new Listener();
        });
    localPeer.join(Order.CAUSAL, other);
    localPeer.messenger().dial(VirtualNetwork.address(other));
    time.advance(Duration.ofSeconds(1));
  }

  private final class Listener implements ConnectionListener {
    @Override
    public void frame(byte[] frame) {
      responses.add(HEX.formatHex(frame));
    }

    @Override
    public void writable() {}

    @Override
    public void closed(String reason) {
      responses.add("closed");
    }
  }

  private String sendPayload(String payload) {
    responses.clear();
    connections.get(connections.size() - 1).send(HEX.parseHex(payload));
    time.advance(Duration.ofSeconds(1));
    return String.join(" ", responses);
  }

  @Test
  void repeatedMessage_isDeliveredOnceAndAcknowledgedEachTime() {
    String payload = "e2b80235" + MESSAGE;
    String response = sendPayload(payload);

    Message received = localPeer.received.get(0);
    assertThat(VirtualPeer.text(received)).isEqualTo("hello");
    assertThat(received.sender()).isEqualTo(other);
    assertThat(received.time()).hasToString("2023-11-14T22:13:20Z");
    assertThat(response).isEqualTo("cab80220" + received.id().hex());
    assertThat(sendPayload(payload)).isEqualTo(response);
    assertThat(localPeer.received).hasSize(1);
  }

  @Test
  void offer_isAnsweredWithRequest() {
    String id = "ab".repeat(32);

    assertThat(sendPayload("d2b80220" + id)).isEqualTo("dab80220" + id);
  }

  /**
   * An implementation that ignores offers of messages it already has receives the full message
   * again, and can then acknowledge it.
   */
  @Test
  void localMessage_isRetransmittedUntilAcknowledged() {
    String id = localPeer.group().send(bytes("hi")).hex();
    time.advance(Duration.ofSeconds(30));

    assertThat(responses).hasSizeBetween(3, 5);
    assertThat(responses.get(0)).startsWith("e2b802").contains(GROUP);
    assertThat(responses.get(1)).isEqualTo("d2b80220" + id);
    assertThat(responses.get(2)).isEqualTo(responses.get(0));
    sendPayload("cab80220" + id);
    responses.clear();
    time.advance(Duration.ofHours(1));
    assertThat(responses).isEmpty();
    assertThat(localPeer.group().unacknowledged()).isEmpty();
    assertThat(time.isIdle()).isTrue();
  }

  @Test
  void malformedPayload_closesConnection_andRedialsWithBackoff() {
    assertThat(sendPayload("68656c6c6f")).startsWith("closed");
    int before = connections.size();
    for (int i = 0; i < 3_600; i++) {
      connections.get(connections.size() - 1).send(bytes("hello"));
      time.advance(Duration.ofSeconds(1));
    }

    assertThat(connections.size() - before).isBetween(80, 250);
  }
}
