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
import dev.pleach.replica.Replica;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.SyncResult;
import dev.pleach.replica.internal.MembersHandle;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that only the readers of a private database can see its contents, by searching all stored
 * and transmitted bytes for plaintext markers.
 */
@Tag("long")
class PlaintextLeakTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** The number of edits after which the blocks of a document are packed. */
  private static final int EDITS = 80;

  /**
   * The marker label for the device name of the relay. The relay is allowed to know its own name.
   */
  private static final String RELAY_DEVICE_LABEL = "relay's device";

  private final ExecutorService networkExecutor = Executors.newSingleThreadExecutor();
  private final InMemNetwork network = InMemNetwork.on(networkExecutor);
  private final List<Device> devices = new ArrayList<>();
  private final PlaintextMarkers markers = new PlaintextMarkers();
  private final Device alice = new Device();

  /** A node that records all bytes that it stores, sends and receives. */
  private final class Device {
    private final ByteRecorder recorder = new ByteRecorder();
    private final Pleach pleach;

    Device() {
      KeyStore keys = InMemKeyStore.create(SystemPorts.entropy());
      pleach =
          Pleach.open(
              PleachOptions.builder(recorder.wrap(InMemStore.create()), keys)
                  .transport(
                      recorder.wrap(network.transport(new PeerId(keys.peerKey().publicKey()))))
                  .build());
      devices.add(this);
    }

    void replicateWith(Device other) {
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
    networkExecutor.shutdown();
  }

  /**
   * Writes a marker into every part of a document that can contain one, and then edits the document
   * many times.
   */
  private void writeMarkers(Database database, String phase) {
    Collection collection = database.createCollection(markers.word("collection " + phase));
    String id = markers.word("_id " + phase);
    collection.insertOne(
        Document.of("_id", id)
            .with("text", markers.word("text " + phase))
            .with(markers.word("key " + phase), true)
            .with("number", markers.number("number " + phase))
            .with("map", Map.of(markers.word("inner key " + phase), markers.word("inner " + phase)))
            .with("list", List.of(1, markers.word("element " + phase)))
            .with("attachment", attach(markers.word("attachment " + phase)))
            .with("bytes", markers.word("bytes " + phase).getBytes(StandardCharsets.US_ASCII)));
    Filter byId = Filter.eq("_id", id);
    Document marked =
        Document.of("insert", markers.word("marked " + phase))
            .with(
                "attributes", Map.of(markers.word("mark " + phase), markers.word("link " + phase)));
    collection.updateOne(
        byId, Update.parse(Document.of("$editText", Map.of("text", List.of(marked.toValue())))));
    collection.updateOne(
        byId, Update.parse(Document.of("$addToSet", Map.of("set", markers.word("set " + phase)))));
    for (int i = 0; i < EDITS; i++) {
      collection.updateOne(byId, Update.parse(Document.of("$set", Map.of("i", Value.of(i)))));
    }
    database.topic(markers.word("topic " + phase)).publish(markers.word("message " + phase));
  }

  private Attachment attach(String text) {
    try {
      InputStream data = new ByteArrayInputStream(text.getBytes(StandardCharsets.US_ASCII));
      return alice.pleach.attachments().put(data, "text/plain");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Device joinRelay(Database database, String name, String device) {
    Device relay = new Device();
    if (database.isPrivate()) {
      relay.pleach.join(
          database.members().invite(InviteTerms.of(Role.RELAY).withName(name)), device);
    } else {
      relay.pleach.join(database.invite());
    }
    relay.replicateWith(alice);
    return relay;
  }

  private static String placeOfLabel(String label) {
    return label.replaceAll(", .*| (as|in|by) .*", "");
  }

  /** Proves that the search finds the markers if the data is not encrypted. */
  @Test
  void publicDatabase_isReadableByAnyPeerThatStoresIt() {
    Database publicDatabase = alice.pleach.createDatabase();
    Device relay = joinRelay(publicDatabase, "", "");
    writeMarkers(publicDatabase, "before");
    String name = publicDatabase.collectionNames().get(0);
    Eventually.contains(
        relay.pleach.database(publicDatabase.id()).awaitCollection(name, TIMEOUT),
        publicDatabase.collection(name).find().first().orElseThrow());
    relay.pleach.close();
    Set<String> places = new HashSet<>();
    relay.recorder.storedMarkers(markers).forEach(label -> places.add(placeOfLabel(label)));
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
  void privateDatabase_isReadableOnlyByItsReaders() throws IOException {
    Database privateDatabase = ApiBridge.createPrivateDatabase(alice.pleach, markers.word("owner"));
    Device relay =
        joinRelay(privateDatabase, markers.word("relay"), markers.word(RELAY_DEVICE_LABEL));
    Device untrustedPeer = new Device();
    untrustedPeer.pleach.joinDatabase(privateDatabase.id());
    untrustedPeer.replicateWith(alice);
    writeMarkers(privateDatabase, "before");
    Device bob = new Device();
    Database atBob =
        bob.pleach.join(
            privateDatabase
                .members()
                .invite(InviteTerms.of(Role.WRITE).withName(markers.word("member"))),
            markers.word("device"));
    String collection = privateDatabase.collectionNames().get(0);
    Collection syncedCollection = atBob.awaitCollection(collection, TIMEOUT);
    await()
        .until(
            () ->
                syncedCollection
                    .find()
                    .toList()
                    .equals(privateDatabase.collection(collection).find().toList()));
    Attachment attachment =
        syncedCollection.find().first().orElseThrow().attachment("attachment").get();
    assertThat(bob.pleach.attachments().open(attachment).readAllBytes()).isNotEmpty();
    relay.awaitInSync();
    assertThat(untrustedPeer.pleach.sync(TIMEOUT).outcome()).isEqualTo(SyncResult.Outcome.PARTIAL);
    devices.forEach(device -> device.pleach.close());
    for (Device device : devices) {
      assertThat(device.recorder.transmittedMarkers(markers)).isEmpty();
    }
    assertThat(relay.recorder.storedMarkers(markers))
        .allMatch(label -> placeOfLabel(label).equals(RELAY_DEVICE_LABEL));
    assertThat(untrustedPeer.recorder.storedMarkers(markers)).isEmpty();
  }

  private static Database joinAsAdmin(Device device, Database database, String name) {
    return device.pleach.join(database.members().invite(InviteTerms.of(Role.ADMIN).withName(name)));
  }

  @Test
  void revokedMember_cannotReadLaterWrites() {
    Database privateDatabase = ApiBridge.createPrivateDatabase(alice.pleach, "Alice");
    Collection before = privateDatabase.createCollection("before");
    Device relay = joinRelay(privateDatabase, "relay", "relay");
    Device bob = new Device();
    Database atBob = joinAsAdmin(bob, privateDatabase, "Bob");
    Collection syncedCollection = atBob.awaitCollection("before", TIMEOUT);
    bob.replicateWith(relay);
    privateDatabase.members().revoke("Bob");
    writeMarkers(privateDatabase, "after");
    before.insertOne(Document.of("_id", markers.word("_id after in a collection he knows")));
    privateDatabase
        .members()
        .invite(InviteTerms.of(Role.WRITE).withName(markers.word("member after")));
    relay.awaitInSync();
    assertThat(bob.pleach.sync(TIMEOUT).outcome()).isEqualTo(SyncResult.Outcome.PARTIAL);
    assertThat(atBob.members().list()).noneMatch(member -> containsMarker(member.name()));
    assertThat(syncedCollection.find().toList()).isEmpty();
    assertThat(atBob.collectionNames()).containsExactly("before");
    devices.forEach(device -> device.pleach.close());
    assertThat(bob.recorder.storedMarkers(markers)).isEmpty();
    assertThat(bob.recorder.transmittedMarkers(markers)).isEmpty();
  }

  /** The reader requests every scope that is listed for relays, as a modified client could. */
  @Test
  void readerOfOneCollection_cannotReadOtherCollectionsOrMemberNames() {
    Database privateDatabase =
        ApiBridge.createPrivateDatabaseWithKeyPerCollection(alice.pleach, markers.word("owner"));
    Collection jobs = privateDatabase.createCollection("jobs");
    final Device relay =
        joinRelay(privateDatabase, markers.word("relay"), markers.word(RELAY_DEVICE_LABEL));
    writeMarkers(privateDatabase, "before");
    final String other = markers.word("collection before");
    privateDatabase
        .members()
        .invite(
            InviteTerms.of(Role.READ)
                .withName(markers.word("member"))
                .withCollections(List.of(other)));
    Device eve = new Device();
    Database atReader =
        eve.pleach.join(
            privateDatabase
                .members()
                .invite(InviteTerms.of(Role.READ).withCollections(List.of("jobs"))));
    final Collection syncedCollection = atReader.awaitCollection("jobs", TIMEOUT);
    eve.replicateWith(relay);
    writeMarkers(privateDatabase, "after");
    jobs.insertOne(Document.of("_id", "last"));
    Eventually.contains(syncedCollection, Document.of("_id", "last"));
    Replica replica = eve.pleach.replica();
    MembersHandle members =
        replica.internal().members(privateDatabase.id()).toCompletableFuture().join();
    for (ScopeSecret listedScope : members.state().toCompletableFuture().join().scopes()) {
      replica
          .join(ScopeMembership.closed(listedScope, privateDatabase.id()))
          .toCompletableFuture()
          .join();
    }
    relay.awaitInSync();
    eve.awaitInSync();

    assertThat(replica.scopes().toCompletableFuture().join())
        .contains(privateDatabase.scope(other).scopeId());
    assertThat(
            replica
                .documentCount(privateDatabase.scope(other).scopeId())
                .toCompletableFuture()
                .join())
        .isZero();
    assertThat(atReader.collectionNames()).containsExactly("jobs");
    assertThat(atReader.members().list()).hasSize(4).allMatch(member -> member.name().isEmpty());
    assertThat(members.messages().toCompletableFuture().join()).isEmpty();
    devices.forEach(device -> device.pleach.close());
    assertThat(eve.recorder.storedMarkers(markers)).isEmpty();
    assertThat(eve.recorder.transmittedMarkers(markers)).isEmpty();
  }

  private boolean containsMarker(String text) {
    return !markers.findIn(text.getBytes(StandardCharsets.UTF_8)).isEmpty();
  }

  @Test
  void revokedMember_cannotReadLaterMessages() throws InterruptedException {
    Database privateDatabase = ApiBridge.createPrivateDatabase(alice.pleach, "Alice");
    privateDatabase.createCollection("before");
    Device bob = new Device();
    Device carol = new Device();
    BlockingQueue<String> atBob = subscribeToTyping(joinAsAdmin(bob, privateDatabase, "Bob"));
    BlockingQueue<String> atReader =
        subscribeToTyping(joinAsAdmin(carol, privateDatabase, "Carol"));
    privateDatabase.topic("typing").publish("first");
    assertThat(atBob.poll(60, TimeUnit.SECONDS)).isEqualTo("first");
    assertThat(atReader.poll(60, TimeUnit.SECONDS)).isEqualTo("first");
    privateDatabase.members().revoke("Bob");
    carol.awaitInSync();
    String received = null;
    // A message sent during the membership change may be lost.
    for (int i = 0; received == null && i < 600; i++) {
      privateDatabase.topic("typing").publish("secret");
      received = atReader.poll(100, TimeUnit.MILLISECONDS);
    }
    assertThat(received).isEqualTo("secret");
    devices.forEach(device -> device.pleach.close());
    assertThat(atBob).isEmpty();
  }

  private static BlockingQueue<String> subscribeToTyping(Database database) {
    database.awaitCollection("before", TIMEOUT);
    BlockingQueue<String> received = new LinkedBlockingQueue<>();
    database
        .topic("typing")
        .subscribe((from, message) -> received.add(new String(message, StandardCharsets.US_ASCII)));
    return received;
  }
}
