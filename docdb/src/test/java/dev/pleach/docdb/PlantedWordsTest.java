package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.adapter.inmem.SystemPorts;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.Value;
import dev.pleach.dag.member.Role;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerId;
import dev.pleach.replica.MembersHandle;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ScopeMembership;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that only the readers of a private database can see its contents, by searching all stored
 * and transmitted bytes for plaintext markers.
 */
class PlantedWordsTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /** The number of edits after which the blocks of a document are packed. */
  private static final int EDITS = 80;

  /**
   * The marker label for the device name of the relay. The relay is allowed to know its own name.
   */
  private static final String RELAY = "relay's device";

  private final ExecutorService wires = Executors.newSingleThreadExecutor();
  private final InMemNetwork network = InMemNetwork.on(wires);
  private final List<Device> devices = new ArrayList<>();
  private final Planted planted = new Planted();
  private final Device alice = new Device();

  /** A node that records all bytes that it stores, sends and receives. */
  private final class Device {
    private final Wiretap tap = new Wiretap();
    private final Pleach pleach;

    Device() {
      KeyStore keys = InMemKeyStore.create(SystemPorts.entropy());
      pleach =
          Pleach.open(
              PleachOptions.builder(tap.on(InMemStore.create()), keys)
                  .transport(tap.on(network.transport(new PeerId(keys.peerKey().publicKey()))))
                  .build());
      devices.add(this);
    }

    void follow(Device other) {
      pleach
          .replica()
          .addReplicator(other.pleach.replica().listenAddresses().get(0))
          .toCompletableFuture()
          .join();
    }

    void awaitInSync() {
      pleach.replica().awaitInSync().toCompletableFuture().join();
    }
  }

  @AfterEach
  void close() {
    devices.forEach(device -> device.pleach.close());
    wires.shutdown();
  }

  /**
   * Writes a marker into every part of a document that can contain one, and then edits the document
   * many times.
   */
  private void plant(Database database, String when) {
    Collection collection = database.createCollection(planted.word("collection " + when));
    String id = planted.word("_id " + when);
    collection.insertOne(
        Document.of("_id", id)
            .with("text", planted.word("text " + when))
            .with(planted.word("key " + when), true)
            .with("number", planted.number("number " + when))
            .with("map", Map.of(planted.word("inner key " + when), planted.word("inner " + when)))
            .with("list", List.of(1, planted.word("element " + when)))
            .with("attachment", attach(planted.word("attachment " + when)))
            .with("bytes", planted.word("bytes " + when).getBytes(StandardCharsets.US_ASCII)));
    Filter it = Filter.eq("_id", id);
    Document marked =
        Document.of("insert", planted.word("marked " + when))
            .with("attributes", Map.of(planted.word("mark " + when), planted.word("link " + when)));
    collection.updateOne(
        it, Update.parse(Document.of("$editText", Map.of("text", List.of(marked.toValue())))));
    collection.updateOne(
        it, Update.parse(Document.of("$addToSet", Map.of("set", planted.word("set " + when)))));
    for (int i = 0; i < EDITS; i++) {
      collection.updateOne(it, Update.parse(Document.of("$set", Map.of("i", Value.of(i)))));
    }
    database.topic(planted.word("topic " + when)).publish(planted.word("message " + when));
  }

  private Attachment attach(String text) {
    try {
      InputStream data = new ByteArrayInputStream(text.getBytes(StandardCharsets.US_ASCII));
      return alice.pleach.attachments().put(data, "text/plain");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Device relay(Database database, String name, String device) {
    Device relay = new Device();
    if (database.isClosed()) {
      relay.pleach.join(
          database.members().invite(InviteTerms.of(Role.RELAY).withName(name)), device);
    } else {
      relay.pleach.join(database.invite());
    }
    relay.follow(alice);
    return relay;
  }

  private static String place(String trace) {
    return trace.replaceAll(", .*| (as|in|by) .*", "");
  }

  /** Proves that the search finds the markers if the data is not encrypted. */
  @Test
  void openDatabase_isReadByWhoeverKeepsIt() {
    Database open = alice.pleach.createDatabase();
    Device relay = relay(open, "", "");
    plant(open, "before");
    String name = open.collectionNames().get(0);
    Eventually.shows(
        relay.pleach.database(open.id()).awaitCollection(name, PATIENCE),
        open.collection(name).find().first().orElseThrow());
    relay.pleach.close();
    Set<String> places = new HashSet<>();
    relay.tap.stored(planted).forEach(trace -> places.add(place(trace)));
    assertThat(places)
        .contains(
            "collection before",
            "_id before",
            "text before",
            "key before",
            "number before",
            "inner key before",
            "inner before",
            "element before",
            "bytes before",
            "marked before",
            "mark before",
            "link before",
            "set before");
  }

  @Test
  void closedDatabase_isReadByItsReadersAlone() throws IOException {
    Database closed = alice.pleach.createClosedDatabase(planted.word("owner"));
    Device relay = relay(closed, planted.word("relay"), planted.word(RELAY));
    Device stranger = new Device();
    stranger.pleach.joinDatabase(closed.id());
    stranger.follow(alice);
    plant(closed, "before");
    Device bob = new Device();
    Database his =
        bob.pleach.join(
            closed.members().invite(InviteTerms.of(Role.WRITE).withName(planted.word("member"))),
            planted.word("device"));
    String collection = closed.collectionNames().get(0);
    Collection there = his.awaitCollection(collection, PATIENCE);
    await()
        .until(() -> there.find().toList().equals(closed.collection(collection).find().toList()));
    Attachment attachment = there.find().first().orElseThrow().attachment("attachment").get();
    assertThat(bob.pleach.attachments().open(attachment).readAllBytes()).isNotEmpty();
    relay.awaitInSync();
    stranger.awaitInSync();
    devices.forEach(device -> device.pleach.close());
    for (Device device : devices) {
      assertThat(device.tap.heard(planted)).isEmpty();
    }
    assertThat(relay.tap.stored(planted)).allMatch(trace -> place(trace).equals(RELAY));
    assertThat(stranger.tap.stored(planted)).isEmpty();
  }

  private static Database invite(Device device, Database database, String name) {
    return device.pleach.join(database.members().invite(InviteTerms.of(Role.ADMIN).withName(name)));
  }

  @Test
  void whatIsWrittenAfterSomebodyWasTakenOut_isNotForThem() {
    Database closed = alice.pleach.createClosedDatabase("Alice");
    Collection before = closed.createCollection("before");
    Device relay = relay(closed, "relay", "relay");
    Device bob = new Device();
    Database his = invite(bob, closed, "Bob");
    Collection there = his.awaitCollection("before", PATIENCE);
    bob.follow(relay);
    closed.members().revoke("Bob");
    plant(closed, "after");
    before.insertOne(Document.of("_id", planted.word("_id after in a collection he knows")));
    closed.members().invite(InviteTerms.of(Role.WRITE).withName(planted.word("member after")));
    relay.awaitInSync();
    bob.awaitInSync();
    assertThat(his.members().list()).noneMatch(member -> isPlanted(member.name()));
    assertThat(there.find().toList()).isEmpty();
    assertThat(his.collectionNames()).containsExactly("before");
    devices.forEach(device -> device.pleach.close());
    assertThat(bob.tap.stored(planted)).isEmpty();
    assertThat(bob.tap.heard(planted)).isEmpty();
  }

  /** The reader requests every scope that is listed for relays, as a modified client could. */
  @Test
  void readerOfOneCollection_learnsNothingOfTheRest() {
    Database closed = alice.pleach.createClosedDatabaseWithKeyPerCollection(planted.word("owner"));
    Collection jobs = closed.createCollection("jobs");
    final Device relay = relay(closed, planted.word("relay"), planted.word(RELAY));
    plant(closed, "before");
    final String other = planted.word("collection before");
    closed
        .members()
        .invite(
            InviteTerms.of(Role.READ)
                .withName(planted.word("member"))
                .withCollections(List.of(other)));
    Device eve = new Device();
    Database hers =
        eve.pleach.join(
            closed.members().invite(InviteTerms.of(Role.READ).withCollections(List.of("jobs"))));
    final Collection there = hers.awaitCollection("jobs", PATIENCE);
    eve.follow(relay);
    plant(closed, "after");
    jobs.insertOne(Document.of("_id", "last"));
    Eventually.shows(there, Document.of("_id", "last"));
    Replica replica = eve.pleach.replica();
    MembersHandle members = replica.members(closed.id()).toCompletableFuture().join();
    for (ScopeSecret told : members.state().toCompletableFuture().join().scopes()) {
      replica.join(ScopeMembership.closed(told, closed.id())).toCompletableFuture().join();
    }
    relay.awaitInSync();
    eve.awaitInSync();

    assertThat(replica.scopes().toCompletableFuture().join())
        .contains(closed.scope(other).scopeId());
    assertThat(replica.documentCount(closed.scope(other).scopeId()).toCompletableFuture().join())
        .isZero();
    assertThat(hers.collectionNames()).containsExactly("jobs");
    assertThat(hers.members().list()).hasSize(4).allMatch(member -> member.name().isEmpty());
    assertThat(members.messages().toCompletableFuture().join()).isEmpty();
    devices.forEach(device -> device.pleach.close());
    assertThat(eve.tap.stored(planted)).isEmpty();
    assertThat(eve.tap.heard(planted)).isEmpty();
  }

  private boolean isPlanted(String text) {
    return !planted.in(text.getBytes(StandardCharsets.UTF_8)).isEmpty();
  }

  @Test
  void messagesAfterSomebodyWasTakenOut_areNotForThem() throws InterruptedException {
    Database closed = alice.pleach.createClosedDatabase("Alice");
    closed.createCollection("before");
    Device bob = new Device();
    Device carol = new Device();
    BlockingQueue<String> his = hear(invite(bob, closed, "Bob"));
    BlockingQueue<String> hers = hear(invite(carol, closed, "Carol"));
    closed.topic("typing").publish("first");
    assertThat(his.poll(60, TimeUnit.SECONDS)).isEqualTo("first");
    assertThat(hers.poll(60, TimeUnit.SECONDS)).isEqualTo("first");
    closed.members().revoke("Bob");
    carol.awaitInSync();
    String heard = null;
    // A message sent during the membership change may be lost.
    for (int i = 0; heard == null && i < 600; i++) {
      closed.topic("typing").publish("secret");
      heard = hers.poll(100, TimeUnit.MILLISECONDS);
    }
    assertThat(heard).isEqualTo("secret");
    devices.forEach(device -> device.pleach.close());
    assertThat(his).isEmpty();
  }

  private static BlockingQueue<String> hear(Database database) {
    database.awaitCollection("before", PATIENCE);
    BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    database
        .topic("typing")
        .subscribe((from, message) -> heard.add(new String(message, StandardCharsets.US_ASCII)));
    return heard;
  }
}
