package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.dag.member.Role;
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
class LimitedReaderTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final ExecutorService wires = Executors.newSingleThreadExecutor();
  private final InMemNetwork network = InMemNetwork.on(wires);
  private final List<Node> nodes = new ArrayList<>();
  private final Node alice = node();
  private final Node eve = node().restartWithoutRule();
  private final Database firm = alice.pleach().createClosedDatabaseWithKeyPerCollection("Alice");
  private final Collection jobs = filled("jobs");
  private final Collection pay = filled("pay");

  private Node node() {
    Node made = new Node(network);
    nodes.add(made);
    return made;
  }

  private Collection filled(String name) {
    Collection made = firm.createCollection(name);
    made.insertOne(document("first"));
    return made;
  }

  private static Document document(String id) {
    return Document.of("_id", id);
  }

  @AfterEach
  void close() {
    nodes.forEach(Node::close);
    wires.shutdown();
  }

  private Invite invite(Role role, String name, String... collections) {
    return firm.members()
        .invite(InviteTerms.of(role).withName(name).withCollections(List.of(collections)));
  }

  private Database eveReadsJobs() {
    Database hers = eve.pleach().join(invite(Role.READ, "Eve", "jobs"));
    shows(hers, "jobs", "first");
    return hers;
  }

  private static void shows(Database database, String collection, String id) {
    await().until(() -> database.awaitCollection(collection, PATIENCE).findById(id).isPresent());
  }

  private long jobsAt(Node node) {
    return node.pleach()
        .replica()
        .documentCount(firm.scope("jobs").scopeId())
        .toCompletableFuture()
        .join();
  }

  private static void sync(Node node) {
    node.pleach().replica().awaitInSync().toCompletableFuture().join();
  }

  private void meet(Node one, Node other) {
    network.mend(one.peerId(), other.peerId());
    one.pleach()
        .replica()
        .connect(other.pleach().replica().listenAddresses().get(0))
        .toCompletableFuture()
        .join();
  }

  @Test
  void reader_readsItsCollectionWithAttachments_alsoAfterARestart() throws IOException {
    eveReadsJobs();
    Database hers = eve.restart().database(firm.id());
    assertThat(hers.collection("jobs").findById("first")).isPresent();
    Attachment plan =
        alice.pleach().attachments().put(new ByteArrayInputStream(new byte[] {7}), "image/png");
    jobs.insertOne(document("roof").with("plan", plan));
    shows(hers, "jobs", "roof");

    assertThat(eve.pleach().attachments().open(plan).readAllBytes()).containsExactly(7);
    assertThat(hers.collectionNames()).containsExactly("jobs");
    assertThat(hers.members().self().orElseThrow().collections()).containsExactly("jobs");
  }

  @Test
  void reader_isToldWhatItMayNot() {
    Database hers = eveReadsJobs();
    assertThatThrownBy(() -> hers.collection("pay")).isInstanceOf(UnknownCollectionException.class);
    for (Runnable call :
        List.<Runnable>of(
            () -> hers.collection("jobs").insertOne(document("mine")),
            () -> hers.createCollection("pay"),
            () -> hers.dropCollectionEverywhere("jobs"),
            () ->
                hers.members()
                    .invite(InviteTerms.of(Role.READ).withCollections(List.of("jobs"))))) {
      assertThatThrownBy(call::run).isInstanceOf(NotAllowedException.class);
    }
    assertThat(eve.restart().database(firm.id()).collectionNames()).containsExactly("jobs");
  }

  @Test
  void databaseWithOneKey_refusesTheInvite_andNamesTheRemedy() {
    Database plain = alice.pleach().createClosedDatabase("Alice");
    plain.createCollection("jobs");
    InviteTerms terms = InviteTerms.of(Role.READ).withCollections(List.of("jobs"));
    assertThatThrownBy(() -> plain.members().invite(terms))
        .isInstanceOf(NotAllowedException.class)
        .hasMessageContaining("--key-per-collection");
    assertThat(plain.members().list()).hasSize(1);
  }

  @Test
  void otherCollections_openTheseFromTheBeginning_andCloseTheFormer() {
    Database hers = eveReadsJobs();
    firm.members().grant("Eve", Role.READ, List.of("pay"));
    jobs.insertOne(document("later"));
    pay.insertOne(document("later"));
    shows(hers, "pay", "first");
    shows(hers, "pay", "later");
    sync(eve);
    assertThat(hers.collection("jobs").find().toList()).containsExactly(document("first"));
  }

  @Test
  void reader_becomesAWriterOfAll_andAReaderOfANewCollection_andOfAllAgain() {
    Database hers = eveReadsJobs();
    firm.members().grant("Eve", Role.WRITE, List.of());
    shows(hers, "pay", "first");
    hers.createCollection("ideas").insertOne(document("hers"));
    shows(firm, "ideas", "hers");

    firm.members().grant("Eve", Role.READ, List.of("jobs"));
    filled("secret");
    filled("tools");
    firm.members().grant("Eve", Role.READ, List.of("tools"));
    shows(hers, "tools", "first");
    sync(eve);
    assertThat(hers.collectionNames()).containsExactly("ideas", "jobs", "pay", "tools");

    Database again = eve.restart().database(firm.id());
    firm.members().grant("Eve", Role.READ, List.of());
    shows(again, "secret", "first");
  }

  @Test
  void readerAndItsNextDevice_joinThroughARelay_whileAllOthersAreAway() {
    Node relay = node();
    relay.pleach().join(invite(Role.RELAY, "relay"));
    final Invite link = invite(Role.READ, "Eve", "jobs");
    jobs.insertOne(document("last"));
    await().until(() -> jobsAt(relay) == 2);
    sync(relay);
    alice.pleach().close();

    Database hers = eve.pleach().join(link);
    eve.follow(relay);
    shows(hers, "jobs", "last");
    Invite own = hers.members().inviteOwnDevice(Optional.empty());
    shows(node().pleach().join(own), "jobs", "last");
  }

  @Test
  @Tag("long")
  void whatIsWrittenUnderAKeyMadeApart_isShownOnceThatComes_alsoAfterARestart() {
    Node bob = node();
    Node relay = node();
    Database his = bob.pleach().join(invite(Role.ADMIN, "Bob"));
    relay.pleach().join(invite(Role.RELAY, "relay"));
    invite(Role.READ, "Carol");
    await().until(() -> firm.members().list().stream().filter(Member::isInvited).count() == 1);
    await()
        .until(
            () ->
                his.members().list().stream().filter(one -> !one.isInvited()).count() == 3
                    && his.members().list().size() == 4);
    shows(his, "jobs", "first");
    await().until(() -> jobsAt(relay) == 1);
    network.cut(alice.peerId(), bob.peerId());
    network.cut(alice.peerId(), relay.peerId());
    network.cut(eve.peerId(), bob.peerId());
    network.cut(eve.peerId(), relay.peerId());
    eveReadsJobs();
    network.cut(alice.peerId(), eve.peerId());
    his.members().revoke("Carol");
    his.collection("jobs").insertOne(document("apart"));
    meet(bob, relay);
    await().until(() -> jobsAt(relay) == 2);
    bob.pleach().close();
    meet(eve, relay);
    await().until(() -> jobsAt(eve) == 2);
    Database hers = eve.restart().database(firm.id());
    assertThat(hers.collection("jobs").find().toList()).containsExactly(document("first"));

    meet(eve, alice);
    shows(hers, "jobs", "apart");
  }

  @Test
  void erasures_reachTheReader() {
    Database hers = eveReadsJobs();
    jobs.insertOne(document("second").with("n", 1));
    shows(hers, "jobs", "second");
    jobs.eraseById("first");
    jobs.forgetHistory(Filter.eq("_id", "second"));
    jobs.insertOne(document("first").with("again", true));
    Eventually.shows(hers.collection("jobs"), document("first").with("again", true));
    Eventually.shows(hers.collection("jobs"), document("second").with("n", 1));

    firm.eraseCollection("jobs");
    await().until(() -> hers.collectionNames().isEmpty() && hers.collectionsHere().isEmpty());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void collectionMadeAgainAfterItsErasure_isAnother_andIsGrantedAnew(boolean hasReadAll) {
    Database hers =
        eve.pleach().join(hasReadAll ? invite(Role.READ, "Eve") : invite(Role.READ, "Eve", "jobs"));
    shows(hers, "jobs", "first");
    firm.members().grant("Eve", Role.READ, List.of("jobs"));
    firm.eraseCollection("jobs");
    firm.createCollection("jobs").insertOne(document("anew"));
    await()
        .until(
            () ->
                !hers.collectionNames().contains("jobs")
                    && !hers.collectionsHere().contains("jobs"));

    firm.members().grant("Eve", Role.READ, List.of("jobs"));
    shows(hers, "jobs", "anew");
    assertThat(hers.collection("jobs").find().toList()).containsExactly(document("anew"));
    firm.members().grant("Eve", Role.WRITE, List.of());
    await().until(() -> hers.members().self().orElseThrow().role().equals(Optional.of(Role.WRITE)));
    eve.restart().database(firm.id()).awaitCollection("jobs", PATIENCE).insertOne(document("hers"));
    shows(firm, "jobs", "hers");
  }

  @Test
  void reader_choosesAndDropsAndLeaves_likeAnyOther() {
    Database hers = eve.pleach().join(invite(Role.READ, "Eve", "jobs", "pay"), "", List.of("jobs"));
    shows(hers, "jobs", "first");
    await().until(() -> hers.collectionNames().size() == 2);
    assertThat(hers.collectionsHere()).containsExactly("jobs");
    shows(hers, "pay", "first");
    hers.dropCollection("jobs");
    assertThat(eve.restart().database(firm.id()).collectionsHere()).containsExactly("pay");
    eve.pleach().leaveDatabase(firm.id());
    assertThat(eve.pleach().replica().scopes().toCompletableFuture().join()).isEmpty();
  }
}
