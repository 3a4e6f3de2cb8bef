package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.port.PeerId;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests topic messages and ephemeral values, which are never stored, between two connected nodes.
 */
class MessagesTest {
  private static final Duration LONG = Duration.ofMinutes(10);

  private final InMemNetwork network = InMemNetwork.create();
  private final Node alice = new Node(network);
  private final Node bob = new Node(network);

  @BeforeEach
  void connect() {
    bob.pleach()
        .replica()
        .connect(alice.pleach().replica().listenAddresses().get(0))
        .toCompletableFuture()
        .join();
  }

  @AfterEach
  void close() {
    alice.close();
    bob.close();
  }

  private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
    T next = queue.poll(60, TimeUnit.SECONDS);
    assertThat(next).as("an element within one minute").isNotNull();
    return next;
  }

  private static BlockingQueue<String> hear(MessageTopic topic) {
    BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    topic.subscribe(
        (from, message) -> heard.add(from + ": " + new String(message, StandardCharsets.UTF_8)));
    return heard;
  }

  /** Waits until the values of the other peers equal the expected values. */
  private static void awaitOthers(EphemeralValues values, Map<PeerId, Document> expected)
      throws InterruptedException {
    BlockingQueue<Map<PeerId, Document>> changes = new LinkedBlockingQueue<>();
    try (Watch watch = values.watch(changes::add)) {
      Map<PeerId, Document> now = values.others();
      while (!now.equals(expected)) {
        now = next(changes);
      }
    }
  }

  @Test
  void message_reachesWhoListens_andNotOurselves() throws InterruptedException {
    BlockingQueue<String> his = hear(bob.pleach().topic("typing"));
    BlockingQueue<String> hers = hear(alice.pleach().topic("typing"));
    alice.pleach().topic("typing").publish("hedge");
    assertThat(next(his)).isEqualTo(alice.peerId() + ": hedge");
    bob.pleach().topic("typing").publish("tree");
    assertThat(next(hers)).isEqualTo(bob.peerId() + ": tree");
  }

  @Test
  void messagesOfADatabase_areForItsMembers() throws InterruptedException {
    Database ours = alice.pleach().createDatabase();
    Database another = bob.pleach().createDatabase();
    BlockingQueue<String> outside = hear(another.topic("typing"));
    BlockingQueue<String> open = hear(bob.pleach().topic("typing"));
    BlockingQueue<String> member = hear(bob.join(ours).topic("typing"));
    ours.topic("typing").publish("hedge");
    assertThat(next(member)).endsWith(": hedge");
    assertThat(outside).isEmpty();
    assertThat(open).isEmpty();
  }

  @Test
  void nobodyToCarryThem_isSaid_andDoesNoHarm() {
    MessageTopic longest = alice.pleach().topic("typing");
    assertThat(longest.isCarried()).isTrue();
    longest.publish(new byte[MessageTopic.MESSAGE_BYTES_MAX]);
    assertThatThrownBy(() -> longest.publish(new byte[MessageTopic.MESSAGE_BYTES_MAX + 1]))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("65509");
  }

  @Test
  void values_areSeenByOthers_changeAndGoWithTheirOwner() throws InterruptedException {
    Database database = alice.pleach().createDatabase();
    Database his = bob.join(database);
    // Example: presence
    EphemeralValues here = database.topic("here").shareValues(Duration.ofSeconds(30));
    here.set("name", "Alice");
    here.set("cursor", 17);
    here.watch(others -> System.out.println(others.values())); // as soon as they change
    // Example ends
    EphemeralValues there = his.topic("here").shareValues(LONG);
    Document values = Document.of("name", "Alice").with("cursor", 17);
    awaitOthers(there, Map.of(alice.peerId(), values));
    there.set("name", "Bob");
    awaitOthers(here, Map.of(bob.peerId(), Document.of("name", "Bob")));
    here.remove("cursor");
    awaitOthers(there, Map.of(alice.peerId(), Document.of("name", "Alice")));
    here.close();
    awaitOthers(there, Map.of());
  }

  @Test
  void valueOfWhoIsCutOff_goesAfterItsTime() throws InterruptedException {
    EphemeralValues his = bob.pleach().topic("here").shareValues(LONG);
    EphemeralValues hers = alice.pleach().topic("here").shareValues(Duration.ofSeconds(1));
    hers.set("cursor", 1);
    awaitOthers(his, Map.of(alice.peerId(), Document.of("cursor", 1)));
    network.cut(alice.peerId(), bob.peerId());
    awaitOthers(his, Map.of());
  }

  @Test
  void valuesThatAreTooLong_areRefused_andTheOthersStay() throws InterruptedException {
    EphemeralValues his = bob.pleach().topic("here").shareValues(LONG);
    EphemeralValues hers = alice.pleach().topic("here").shareValues(LONG);
    hers.set("cursor", 1);
    assertThatThrownBy(() -> hers.set("text", "x".repeat(EphemeralValues.VALUES_BYTES_MAX)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("8192");
    awaitOthers(his, Map.of(alice.peerId(), Document.of("cursor", 1)));
  }
}
