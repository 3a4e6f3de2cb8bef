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
  private static final class RecordingBroadcaster implements Broadcaster {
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

  private final RecordingBroadcaster network = new RecordingBroadcaster();
  private final List<String> received = new ArrayList<>();

  private static PeerId peer(int number) {
    byte[] key = new byte[32];
    key[0] = (byte) number;
    return new PeerId(PublicKey.of(key));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private Broadcaster broadcaster(PeerId self, String secret) {
    return new SealedBroadcaster(network, self, bytes(secret), Entropy.system());
  }

  private Sent publishAs(PeerId sender, String secret, String message) {
    broadcaster(sender, secret).publish(TOPIC, bytes(message));
    return network.sent.get(network.sent.size() - 1);
  }

  private void subscribeWith(String secret) {
    broadcaster(BOB, secret)
        .subscribe(
            TOPIC, (from, message) -> received.add(new String(message, StandardCharsets.UTF_8)));
  }

  @Test
  void subscribe_onlySubscriberWithSameSecret_receivesMessage() {
    subscribeWith("ours");
    subscribeWith("another");
    network.deliver(ALICE, publishAs(ALICE, "ours", "here").message());
    assertThat(received).containsExactly("here");
  }

  @Test
  void publish_hidesTopicContentAndEqualityOfMessages() {
    Sent one = publishAs(ALICE, "ours", "here I am");
    Sent other = publishAs(ALICE, "ours", "here I am");
    assertThat(one.topic()).isEqualTo(other.topic());
    assertThat(one.topic().text()).doesNotContain("cursor").hasSize(64);
    assertThat(one.topic()).isNotEqualTo(publishAs(ALICE, "another", "here I am").topic());
    assertThat(new String(one.message(), StandardCharsets.ISO_8859_1)).doesNotContain("here");
    assertThat(one.message()).isNotEqualTo(other.message());
  }

  @Test
  void receive_wrongSenderOrModifiedOrTooShort_dropsMessage() {
    subscribeWith("ours");
    byte[] message = publishAs(ALICE, "ours", "here").message();
    network.deliver(BOB, message);
    message[message.length - 1]++;
    network.deliver(ALICE, message);
    network.deliver(ALICE, new byte[27]);
    network.deliver(ALICE, new byte[0]);
    assertThat(received).isEmpty();
  }

  @Test
  void publish_acceptsMaximumSize_andRejectsOneByteMore() {
    Broadcaster ours = broadcaster(ALICE, "ours");
    ours.publish(TOPIC, new byte[SealedBroadcaster.SEALED_BYTES_MAX]);
    assertThat(network.sent.get(0).message()).hasSize(Broadcaster.MESSAGE_BYTES_MAX);
    assertThatThrownBy(() -> ours.publish(TOPIC, new byte[SealedBroadcaster.SEALED_BYTES_MAX + 1]))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("65509");
  }
}
