package dev.pleach.mvds;

import static dev.pleach.mvds.VirtualPeer.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.PeerId;
import dev.pleach.port.Transport;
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
class OtherImplementationTest {
  private static final HexFormat HEX = HexFormat.of();
  private static final String GROUP = VirtualPeer.GROUP.hex();

  /**
   * An encoded message with the group, the timestamp 1700000000 in seconds, the body "hello", and
   * no metadata.
   */
  private static final String MESSAGE =
      "8af70220" + GROUP + "90f70280e2cfaa06" + "9af70205" + HEX.formatHex(bytes("hello"));

  private final VirtualTime time = new VirtualTime();
  private final VirtualNetwork network = new VirtualNetwork(time);
  private final VirtualPeer ours = new VirtualPeer(time, network, 1);
  private final List<String> answers = new ArrayList<>();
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
    ours.join(Order.CAUSAL, other);
    ours.messenger().dial(VirtualNetwork.address(other));
    time.pass(Duration.ofSeconds(1));
  }

  private final class Listener implements ConnectionListener {
    @Override
    public void frame(byte[] frame) {
      answers.add(HEX.formatHex(frame));
    }

    @Override
    public void writable() {}

    @Override
    public void closed(String reason) {
      answers.add("closed");
    }
  }

  private String say(String payload) {
    answers.clear();
    connections.get(connections.size() - 1).send(HEX.parseHex(payload));
    time.pass(Duration.ofSeconds(1));
    return String.join(" ", answers);
  }

  @Test
  void itsMessage_isHeard_andAcknowledgedEachTimeItComes() {
    String payload = "e2b80235" + MESSAGE;
    String answer = say(payload);

    Message heard = ours.heard.get(0);
    assertThat(VirtualPeer.text(heard)).isEqualTo("hello");
    assertThat(heard.sender()).isEqualTo(other);
    assertThat(heard.time()).hasToString("2023-11-14T22:13:20Z");
    assertThat(answer).isEqualTo("cab80220" + heard.id().hex());
    assertThat(say(payload)).isEqualTo(answer);
    assertThat(ours.heard).hasSize(1);
  }

  @Test
  void itsOffer_isAnsweredByARequest() {
    String id = "ab".repeat(32);

    assertThat(say("d2b80220" + id)).isEqualTo("dab80220" + id);
  }

  /**
   * An implementation that ignores offers of messages it already has receives the full message
   * again, and can then acknowledge it.
   */
  @Test
  void ourMessage_isRepeatedUntilItIsAcknowledged() {
    String id = ours.group().send(bytes("hi")).hex();
    time.pass(Duration.ofSeconds(30));

    assertThat(answers).hasSizeBetween(3, 5);
    assertThat(answers.get(0)).startsWith("e2b802").contains(GROUP);
    assertThat(answers.get(1)).isEqualTo("d2b80220" + id);
    assertThat(answers.get(2)).isEqualTo(answers.get(0));
    say("cab80220" + id);
    answers.clear();
    time.pass(Duration.ofHours(1));
    assertThat(answers).isEmpty();
    assertThat(ours.group().unacknowledged()).isEmpty();
    assertThat(time.isQuiet()).isTrue();
  }

  @Test
  void whatIsNotOurLanguage_endsTheConnection_whichIsMadeAgainLaterAndLater() {
    assertThat(say("68656c6c6f")).startsWith("closed");
    int before = connections.size();
    for (int i = 0; i < 3_600; i++) {
      connections.get(connections.size() - 1).send(bytes("hello"));
      time.pass(Duration.ofSeconds(1));
    }

    assertThat(connections.size() - before).isBetween(80, 250);
  }
}
