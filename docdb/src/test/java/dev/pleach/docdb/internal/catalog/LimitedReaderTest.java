package dev.pleach.docdb.internal.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Eventually;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Member;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.UnknownCollectionException;
import dev.pleach.docdb.Update;
import dev.pleach.replica.NotAllowedException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests members that may read only some collections of a private database. */
@Tag("long")
class LimitedReaderTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final ExecutorService networkExecutor = Executors.newSingleThreadExecutor();
  private final InMemNetwork network = InMemNetwork.on(networkExecutor);
  private final List<Node> nodes = new ArrayList<>();
  private final Node alice = newNode();
  private final Node eve = newNode().restartWithoutRule();
  private final Database ownerDatabase =
      ApiBridge.createPrivateDatabaseWithKeyPerCollection(alice.pleach(), "Alice");
  private final Collection jobs = createCollectionWithDocument("jobs");
  private final Collection pay = createCollectionWithDocument("pay");

  private Node newNode() {
    Node created = new Node(network);
    nodes.add(created);
    return created;
  }

  private Collection createCollectionWithDocument(String name) {
    Collection created = ownerDatabase.createCollection(name);
    created.insertOne(document("first"));
    return created;
  }

  private static Document document(String id) {
    return Document.of("_id", id);
  }

  @AfterEach
  void close() {
    nodes.forEach(Node::close);
    networkExecutor.shutdown();
  }

  private Invite invite(Role role, String name, String... collections) {
    return ownerDatabase
        .members()
        .invite(InviteTerms.of(role).withName(name).withCollections(List.of(collections)));
  }

  private Database joinEveAsJobsReader() {
    Database eveDatabase = eve.pleach().join(invite(Role.READ, "Eve", "jobs"));
    awaitDocument(eveDatabase, "jobs", "first");
    return eveDatabase;
  }

  private static void awaitDocument(Database database, String collection, String id) {
    await().until(() -> database.awaitCollection(collection, TIMEOUT).findById(id).isPresent());
  }

  private long countJobsAt(Node node) {
    return node.pleach()
        .replica()
        .documentCount(ownerDatabase.scope("jobs").scopeId())
        .toCompletableFuture()
        .join();
  }

  private static void awaitInSync(Node node) {
    node.pleach().replica().awaitInSync().toCompletableFuture().join();
  }

  private void reconnect(Node one, Node other) {
    network.mend(one.peerId(), other.peerId());
    one.pleach()
        .replica()
        .connect(other.pleach().replica().listenAddresses().get(0))
        .toCompletableFuture()
        .join();
  }

  @Test
  void reader_afterRestart_readsGrantedCollectionAndAttachments() throws IOException {
    joinEveAsJobsReader();
    Database eveDatabase = eve.restart().database(ownerDatabase.id());
    assertThat(eveDatabase.collection("jobs").findById("first")).isPresent();
    Attachment plan =
        alice.pleach().attachments().put(new ByteArrayInputStream(new byte[] {7}), "image/png");
    jobs.insertOne(document("roof").with("plan", plan));
    awaitDocument(eveDatabase, "jobs", "roof");

    assertThat(eve.pleach().attachments().open(plan).readAllBytes()).containsExactly(7);
    assertThat(eveDatabase.collectionNames()).containsExactly("jobs");
    assertThat(eveDatabase.members().self().orElseThrow().collections()).containsExactly("jobs");
  }

  @Test
  void reader_operationWithoutPermission_throws() {
    Database eveDatabase = joinEveAsJobsReader();
    assertThatThrownBy(() -> eveDatabase.collection("pay"))
        .isInstanceOf(UnknownCollectionException.class);
    for (Runnable call :
        List.<Runnable>of(
            () -> eveDatabase.collection("jobs").insertOne(document("mine")),
            () -> eveDatabase.createCollection("pay"),
            () -> eveDatabase.dropCollectionEverywhere("jobs"),
            () ->
                eveDatabase
                    .members()
                    .invite(InviteTerms.of(Role.READ).withCollections(List.of("jobs"))))) {
      assertThatThrownBy(call::run).isInstanceOf(NotAllowedException.class);
    }
    assertThat(eve.restart().database(ownerDatabase.id()).collectionNames())
        .containsExactly("jobs");
  }

  @Test
  void invite_databaseWithSingleKey_throwsAndNamesRemedy() {
    Database singleKeyDatabase = ApiBridge.createPrivateDatabase(alice.pleach(), "Alice");
    singleKeyDatabase.createCollection("jobs");
    InviteTerms terms = InviteTerms.of(Role.READ).withCollections(List.of("jobs"));
    assertThatThrownBy(() -> singleKeyDatabase.members().invite(terms))
        .isInstanceOf(NotAllowedException.class)
        .hasMessageContaining("--key-per-collection");
    assertThat(singleKeyDatabase.members().list()).hasSize(1);
  }

  @Test
  void grant_otherCollection_syncsAllOfItAndStopsUpdatesOfThePreviousOne() {
    Database eveDatabase = joinEveAsJobsReader();
    ownerDatabase.members().grant("Eve", Role.READ, List.of("pay"));
    jobs.insertOne(document("later"));
    pay.insertOne(document("later"));
    awaitDocument(eveDatabase, "pay", "first");
    awaitDocument(eveDatabase, "pay", "later");
    awaitInSync(eve);
    assertThat(eveDatabase.collection("jobs").find().toList()).containsExactly(document("first"));
  }

  @Test
  void grant_repeatedRoleAndCollectionChanges_accessFollowsEachGrant() {
    Database eveDatabase = joinEveAsJobsReader();
    ownerDatabase.members().grant("Eve", Role.WRITE, List.of());
    awaitDocument(eveDatabase, "pay", "first");
    eveDatabase.createCollection("ideas").insertOne(document("hers"));
    awaitDocument(ownerDatabase, "ideas", "hers");

    ownerDatabase.members().grant("Eve", Role.READ, List.of("jobs"));
    createCollectionWithDocument("secret");
    createCollectionWithDocument("tools");
    ownerDatabase.members().grant("Eve", Role.READ, List.of("tools"));
    awaitDocument(eveDatabase, "tools", "first");
    awaitInSync(eve);
    assertThat(eveDatabase.collectionNames()).containsExactly("ideas", "jobs", "pay", "tools");

    Database reopened = eve.restart().database(ownerDatabase.id());
    ownerDatabase.members().grant("Eve", Role.READ, List.of());
    awaitDocument(reopened, "secret", "first");
  }

  @Test
  void join_onlyRelayIsOnline_readerAndSecondDeviceReceiveCollection() {
    Node relay = newNode();
    relay.pleach().join(invite(Role.RELAY, "relay"));
    final Invite link = invite(Role.READ, "Eve", "jobs");
    jobs.insertOne(document("last"));
    await().until(() -> countJobsAt(relay) == 2);
    awaitInSync(relay);
    alice.pleach().close();

    Database eveDatabase = eve.pleach().join(link);
    eve.replicateWith(relay);
    awaitDocument(eveDatabase, "jobs", "last");
    Invite deviceInvite = eveDatabase.members().inviteOwnDevice(Optional.empty());
    awaitDocument(newNode().pleach().join(deviceInvite), "jobs", "last");
  }

  @Test
  @Tag("extended")
  void write_withConcurrentlyCreatedKey_isVisibleOnceKeyArrivesAfterRestart() {
    Node bob = newNode();
    Node relay = newNode();
    Database bobDatabase = bob.pleach().join(invite(Role.ADMIN, "Bob"));
    relay.pleach().join(invite(Role.RELAY, "relay"));
    invite(Role.READ, "Carol");
    await()
        .until(
            () -> ownerDatabase.members().list().stream().filter(Member::isInvited).count() == 1);
    await()
        .until(
            () ->
                bobDatabase.members().list().stream().filter(one -> !one.isInvited()).count() == 3
                    && bobDatabase.members().list().size() == 4);
    awaitDocument(bobDatabase, "jobs", "first");
    await().until(() -> countJobsAt(relay) == 1);
    network.cut(alice.peerId(), bob.peerId());
    network.cut(alice.peerId(), relay.peerId());
    network.cut(eve.peerId(), bob.peerId());
    network.cut(eve.peerId(), relay.peerId());
    joinEveAsJobsReader();
    network.cut(alice.peerId(), eve.peerId());
    bobDatabase.members().revoke("Carol");
    bobDatabase.collection("jobs").insertOne(document("apart"));
    reconnect(bob, relay);
    await().until(() -> countJobsAt(relay) == 2);
    bob.pleach().close();
    reconnect(eve, relay);
    await().until(() -> countJobsAt(eve) == 2);
    Database eveDatabase = eve.restart().database(ownerDatabase.id());
    assertThat(eveDatabase.collection("jobs").find().toList()).containsExactly(document("first"));

    reconnect(eve, alice);
    awaitDocument(eveDatabase, "jobs", "apart");
  }

  @Test
  void erasures_reachLimitedReader() {
    Database eveDatabase = joinEveAsJobsReader();
    jobs.insertOne(document("second").with("n", 0));
    awaitDocument(eveDatabase, "jobs", "second");
    jobs.updateOne(Filter.eq("_id", "second"), Update.set("n", 1));
    jobs.eraseById("first");
    jobs.purgeHistory(Filter.eq("_id", "second"));
    jobs.insertOne(document("first").with("again", true));
    Eventually.contains(eveDatabase.collection("jobs"), document("first").with("again", true));
    Eventually.contains(eveDatabase.collection("jobs"), document("second").with("n", 1));

    ownerDatabase.eraseCollection("jobs");
    await()
        .until(
            () ->
                eveDatabase.collectionNames().isEmpty()
                    && eveDatabase.localCollections().isEmpty());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void collection_recreatedAfterErasure_needsNewGrant(boolean couldReadAllCollections) {
    Database eveDatabase =
        eve.pleach()
            .join(
                couldReadAllCollections
                    ? invite(Role.READ, "Eve")
                    : invite(Role.READ, "Eve", "jobs"));
    awaitDocument(eveDatabase, "jobs", "first");
    ownerDatabase.members().grant("Eve", Role.READ, List.of("jobs"));
    ownerDatabase.eraseCollection("jobs");
    ownerDatabase.createCollection("jobs").insertOne(document("anew"));
    await()
        .until(
            () ->
                !eveDatabase.collectionNames().contains("jobs")
                    && !eveDatabase.localCollections().contains("jobs"));

    ownerDatabase.members().grant("Eve", Role.READ, List.of("jobs"));
    awaitDocument(eveDatabase, "jobs", "anew");
    assertThat(eveDatabase.collection("jobs").find().toList()).containsExactly(document("anew"));
    ownerDatabase.members().grant("Eve", Role.WRITE, List.of());
    await()
        .until(
            () ->
                eveDatabase.members().self().orElseThrow().role().equals(Optional.of(Role.WRITE)));
    eve.restart()
        .database(ownerDatabase.id())
        .awaitCollection("jobs", TIMEOUT)
        .insertOne(document("hers"));
    awaitDocument(ownerDatabase, "jobs", "hers");
  }

  @Test
  void reader_canSelectAndEvictCollectionsAndLeaveDatabase() {
    Database eveDatabase =
        eve.pleach().join(invite(Role.READ, "Eve", "jobs", "pay"), "", List.of("jobs"));
    awaitDocument(eveDatabase, "jobs", "first");
    await().until(() -> eveDatabase.collectionNames().size() == 2);
    assertThat(eveDatabase.localCollections()).containsExactly("jobs");
    awaitDocument(eveDatabase, "pay", "first");
    eveDatabase.evictCollection("jobs");
    assertThat(eve.restart().database(ownerDatabase.id()).localCollections())
        .containsExactly("pay");
    eve.pleach().leaveDatabase(ownerDatabase.id());
    assertThat(eve.pleach().replica().scopes().toCompletableFuture().join()).isEmpty();
  }
}
