package dev.pleach.docdb.internal.messaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.EphemeralValues;
import dev.pleach.docdb.MessageTopic;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.Watch;
import dev.pleach.port.PeerId;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests topic messages and ephemeral values, which are never stored, between two connected nodes.
 */
class MessagesTest {
  private static final Duration LONG_LIFETIME = Duration.ofMinutes(10);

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

  private static BlockingQueue<String> subscribe(MessageTopic topic) {
    BlockingQueue<String> received = new LinkedBlockingQueue<>();
    topic.subscribe(
        (from, message) -> received.add(from + ": " + new String(message, StandardCharsets.UTF_8)));
    return received;
  }

  /** Waits until the values of the other peers equal the expected values. */
  private static void awaitOthers(EphemeralValues values, Map<PeerId, Document> expected)
      throws InterruptedException {
    BlockingQueue<Map<PeerId, Document>> changes = new LinkedBlockingQueue<>();
    try (Watch watch = values.watch(changes::add)) {
      Map<PeerId, Document> current = values.others();
      while (!current.equals(expected)) {
        current = next(changes);
      }
    }
  }

  @Test
  void publish_reachesSubscribersButNotThePublisher() throws InterruptedException {
    BlockingQueue<String> atBob = subscribe(bob.pleach().topic("typing"));
    BlockingQueue<String> atAlice = subscribe(alice.pleach().topic("typing"));
    alice.pleach().topic("typing").publish("hedge");
    assertThat(next(atBob)).isEqualTo(alice.peerId() + ": hedge");
    bob.pleach().topic("typing").publish("tree");
    assertThat(next(atAlice)).isEqualTo(bob.peerId() + ": tree");
  }

  @Test
  void publish_databaseTopic_reachesOnlyPeersOfThatDatabase() throws InterruptedException {
    Database sharedDatabase = ApiBridge.createDatabase(alice.pleach());
    Database otherDatabase = ApiBridge.createDatabase(bob.pleach());
    BlockingQueue<String> receivedInOtherDatabase = subscribe(otherDatabase.topic("typing"));
    BlockingQueue<String> receivedOnPublicTopic = subscribe(bob.pleach().topic("typing"));
    BlockingQueue<String> receivedByMember = subscribe(bob.join(sharedDatabase).topic("typing"));
    sharedDatabase.topic("typing").publish("hedge");
    assertThat(next(receivedByMember)).endsWith(": hedge");
    assertThat(receivedInOtherDatabase).isEmpty();
    assertThat(receivedOnPublicTopic).isEmpty();
  }

  @Test
  void publish_acceptsMaximumSizeAndRejectsLargerMessage() {
    MessageTopic typingTopic = alice.pleach().topic("typing");
    assertThat(typingTopic.isCarried()).isTrue();
    typingTopic.publish(new byte[MessageTopic.MESSAGE_BYTES_MAX]);
    assertThatThrownBy(() -> typingTopic.publish(new byte[MessageTopic.MESSAGE_BYTES_MAX + 1]))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("65509");
  }

  @Test
  void ephemeralValues_setRemoveAndClose_areVisibleToOtherPeers() throws InterruptedException {
    Database database = ApiBridge.createDatabase(alice.pleach());
    Database atBob = bob.join(database);
    // Example: presence
    EphemeralValues here = database.topic("here").shareValues(Duration.ofSeconds(30));
    here.set("name", "Alice");
    here.set("cursor", 17);
    here.watch(others -> System.out.println(others.values())); // as soon as they change
    // Example ends
    EphemeralValues bobValues = atBob.topic("here").shareValues(LONG_LIFETIME);
    Document values = Document.of("name", "Alice").with("cursor", 17);
    awaitOthers(bobValues, Map.of(alice.peerId(), values));
    bobValues.set("name", "Bob");
    awaitOthers(here, Map.of(bob.peerId(), Document.of("name", "Bob")));
    here.remove("cursor");
    awaitOthers(bobValues, Map.of(alice.peerId(), Document.of("name", "Alice")));
    here.close();
    awaitOthers(bobValues, Map.of());
  }

  @Test
  @Tag("long")
  void ephemeralValues_peerDisconnected_expireAfterTheirLifetime() throws InterruptedException {
    EphemeralValues atBob = bob.pleach().topic("here").shareValues(LONG_LIFETIME);
    EphemeralValues atAlice = alice.pleach().topic("here").shareValues(Duration.ofSeconds(1));
    atAlice.set("cursor", 1);
    awaitOthers(atBob, Map.of(alice.peerId(), Document.of("cursor", 1)));
    network.cut(alice.peerId(), bob.peerId());
    awaitOthers(atBob, Map.of());
  }

  @Test
  void ephemeralValues_tooLarge_areRejectedAndExistingValuesRemain() throws InterruptedException {
    EphemeralValues atBob = bob.pleach().topic("here").shareValues(LONG_LIFETIME);
    EphemeralValues atAlice = alice.pleach().topic("here").shareValues(LONG_LIFETIME);
    atAlice.set("cursor", 1);
    assertThatThrownBy(() -> atAlice.set("text", "x".repeat(EphemeralValues.VALUES_BYTES_MAX)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("8192");
    awaitOthers(atBob, Map.of(alice.peerId(), Document.of("cursor", 1)));
  }
}
