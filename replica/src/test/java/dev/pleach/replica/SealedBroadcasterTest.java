package dev.pleach.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.PublicKey;
import dev.pleach.port.Broadcaster;
import dev.pleach.port.Entropy;
import dev.pleach.port.PeerId;
import dev.pleach.port.Topic;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the encryption of topics and messages by {@link SealedBroadcaster}. */
class SealedBroadcasterTest {
  private static final Topic TOPIC = new Topic("cursor");
  private static final PeerId ALICE = peer(1);
  private static final PeerId BOB = peer(2);

  private record Sent(Topic topic, byte[] message) {}

  /**
   * A network that records all published messages, and delivers a message from any claimed sender.
   */
  private static final class Wire implements Broadcaster {
    final List<Sent> sent = new ArrayList<>();
    final List<Listener> listeners = new ArrayList<>();

    @Override
    public Subscription subscribe(Topic topic, Listener listener) {
      listeners.add(listener);
      return () -> listeners.remove(listener);
    }

    @Override
    public void publish(Topic topic, byte[] message) {
      sent.add(new Sent(topic, message));
    }

    void deliver(PeerId from, byte[] message) {
      listeners.forEach(listener -> listener.message(from, message.clone()));
    }
  }

  private final Wire wire = new Wire();
  private final List<String> heard = new ArrayList<>();

  private static PeerId peer(int number) {
    byte[] key = new byte[32];
    key[0] = (byte) number;
    return new PeerId(PublicKey.of(key));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private Broadcaster with(PeerId self, String secret) {
    return new SealedBroadcaster(wire, self, bytes(secret), Entropy.system());
  }

  private Sent say(PeerId who, String secret, String message) {
    with(who, secret).publish(TOPIC, bytes(message));
    return wire.sent.get(wire.sent.size() - 1);
  }

  private void listen(String secret) {
    with(BOB, secret)
        .subscribe(
            TOPIC, (from, message) -> heard.add(new String(message, StandardCharsets.UTF_8)));
  }

  @Test
  void whoKnowsTheSecret_reads_andNobodyElse() {
    listen("ours");
    listen("another");
    wire.deliver(ALICE, say(ALICE, "ours", "here").message());
    assertThat(heard).containsExactly("here");
  }

  @Test
  void wire_showsNeitherTopicNorMessage_norThatTwoAreEqual() {
    Sent one = say(ALICE, "ours", "here I am");
    Sent other = say(ALICE, "ours", "here I am");
    assertThat(one.topic()).isEqualTo(other.topic());
    assertThat(one.topic().text()).doesNotContain("cursor").hasSize(64);
    assertThat(one.topic()).isNotEqualTo(say(ALICE, "another", "here I am").topic());
    assertThat(new String(one.message(), StandardCharsets.ISO_8859_1)).doesNotContain("here");
    assertThat(one.message()).isNotEqualTo(other.message());
  }

  @Test
  void messageOfAnother_orChanged_orTooShort_isNotHeard() {
    listen("ours");
    byte[] message = say(ALICE, "ours", "here").message();
    wire.deliver(BOB, message);
    message[message.length - 1]++;
    wire.deliver(ALICE, message);
    wire.deliver(ALICE, new byte[27]);
    wire.deliver(ALICE, new byte[0]);
    assertThat(heard).isEmpty();
  }

  @Test
  void longestMessage_fits_andOneByteMoreIsRefused() {
    Broadcaster ours = with(ALICE, "ours");
    ours.publish(TOPIC, new byte[SealedBroadcaster.SEALED_BYTES_MAX]);
    assertThat(wire.sent.get(0).message()).hasSize(Broadcaster.MESSAGE_BYTES_MAX);
    assertThatThrownBy(() -> ours.publish(TOPIC, new byte[SealedBroadcaster.SEALED_BYTES_MAX + 1]))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("65509");
  }
}
