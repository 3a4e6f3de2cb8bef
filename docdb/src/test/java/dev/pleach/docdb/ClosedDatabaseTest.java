package dev.pleach.docdb;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import dev.pleach.dag.member.Role;
import dev.pleach.replica.NotAllowedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests invites, roles, revocation and write rules in a private database that Alice owns and that
 * contains one collection.
 */
class ClosedDatabaseTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final ExecutorService wires = Executors.newSingleThreadExecutor();
  private final InMemNetwork network = InMemNetwork.on(wires);
  private final List<Node> nodes = new ArrayList<>();
  private final Node alice = node();
  private Database hers;
  private Collection todos;

  private Node node() {
    Node made = new Node(network);
    nodes.add(made);
    return made;
  }

  @BeforeEach
  void create() {
    hers = alice.pleach().createClosedDatabase("Alice");
    todos = hers.createCollection("todos");
    todos.insertOne(json("{'_id':'hedge','title':'water'}"));
  }

  @AfterEach
  void close() {
    nodes.forEach(Node::close);
    wires.shutdown();
  }

  private Database join(Node node, InviteTerms terms) {
    return node.pleach().join(hers.members().invite(terms));
  }

  private void part(Node one, Node other) {
    network.cut(one.peerId(), other.peerId());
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
  void founder_isOwner_alsoAfterARestart() {
    assertThat(hers.members().self())
        .hasValueSatisfying(
            self -> {
              assertThat(self.name()).isEqualTo("Alice");
              assertThat(self.role()).contains(Role.OWNER);
            });
    Database again = alice.restart().database(hers.id());
    assertThat(again.collection("todos").findById("hedge")).isPresent();
    again.collection("todos").insertOne(json("{'_id':'more'}"));
    assertThat(again.members().list()).hasSize(1);
  }

  @Test
  void writer_readsAndWrites() {
    Node bob = node();
    Database his = join(bob, InviteTerms.of(Role.WRITE).withName("Bob"));
    Collection hisTodos = his.awaitCollection("todos", PATIENCE);
    Eventually.shows(hisTodos, json("{'_id':'hedge','title':'water'}"));
    hisTodos.insertOne(json("{'_id':'roses'}"));
    Eventually.shows(todos, json("{'_id':'roses'}"));
    assertThat(hers.members().list()).extracting(Member::name).containsExactly("Alice", "Bob");
    Database again = bob.restart().database(hers.id());
    again.collection("todos").insertOne(json("{'_id':'tulips'}"));
    Eventually.shows(todos, json("{'_id':'tulips'}"));
  }

  @Test
  void reader_readsAndIsToldThatItMayNotWrite() {
    Collection read = join(node(), InviteTerms.of(Role.READ)).awaitCollection("todos", PATIENCE);
    Eventually.shows(read, json("{'_id':'hedge','title':'water'}"));
    assertThatThrownBy(() -> read.insertOne(json("{'_id':'weeds'}")))
        .isInstanceOf(NotAllowedException.class)
        .hasMessageContaining("'read'");
    assertThat(read.findById("weeds")).isEmpty();
  }

  @Test
  void reader_thatMayWriteFromNowOn_writes() {
    Database its = join(node(), InviteTerms.of(Role.READ).withName("Carol"));
    Collection read = its.awaitCollection("todos", PATIENCE);
    hers.members().grant("Carol", Role.WRITE, List.of());
    hers.members().grant("Carol", Role.WRITE, List.of());
    todos.insertOne(json("{'_id':'after'}"));
    Eventually.shows(read, json("{'_id':'after'}"));
    read.insertOne(json("{'_id':'roses'}"));
    Eventually.shows(todos, json("{'_id':'roses'}"));
  }

  /**
   * The clock of a device that was switched off for a long time can be arbitrarily wrong until the
   * device is online.
   */
  @Test
  void deviceWhoseClockIsAYearAhead_joins() {
    Node phone = node().restartWithClockAheadBy(Duration.ofDays(365));
    Database there = join(phone, InviteTerms.of(Role.WRITE));
    there.awaitCollection("todos", PATIENCE).insertOne(json("{'_id':'phone'}"));
    Eventually.shows(todos, json("{'_id':'phone'}"));
  }

  @Test
  @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void inviteThatHasExpiredByTheClocksOfMembers_isNotTaken_andBothTimesAreNamed() {
    Optional<Duration> moment = Optional.of(Duration.ofMillis(1));
    Database there = join(node(), InviteTerms.of(Role.WRITE).withExpires(moment));
    await("the invite is refused")
        .until(() -> there.members().trouble().orElse("").contains("it is valid until 20"));
    assertThat(there.members().trouble()).get().asString().contains("the local time is 20");
  }

  @Test
  void relay_keepsWhatItCannotRead_andServesIt() {
    Node relay = node();
    Database kept = join(relay, InviteTerms.of(Role.RELAY));
    Invite forBob = hers.members().invite(InviteTerms.of(Role.READ));
    awaitInSync(alice);
    assertThat(kept.collectionNames()).isEmpty();
    assertThatThrownBy(() -> kept.collection("todos")).isInstanceOf(NotAMemberException.class);

    Node bob = node();
    part(alice, bob);
    Database his =
        bob.pleach()
            .join(
                new Invite(
                    forBob.database(), List.of(), List.of(), Optional.empty(), forBob.secret()));
    bob.follow(relay);
    Eventually.shows(
        his.awaitCollection("todos", PATIENCE), json("{'_id':'hedge','title':'water'}"));
  }

  private static void awaitInSync(Node node) {
    node.pleach().replica().awaitInSync().toCompletableFuture().join();
  }

  @Test
  @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void takenOut_whatCameLaterCountsForNobody_andStaysBeforeItsWriter() {
    Node bob = node();
    Database there = join(bob, InviteTerms.of(Role.WRITE).withName("Bob"));
    Collection his = there.awaitCollection("todos", PATIENCE);
    his.insertOne(json("{'_id':'seen'}"));
    Eventually.shows(todos, json("{'_id':'seen'}"));
    Eventually.shows(his, json("{'_id':'hedge','title':'water'}"));
    part(alice, bob);
    his.insertOne(json("{'_id':'late'}"));
    his.updateOne(json("{'_id':'hedge'}"), json("{'$set':{'title':'burn'}}"));
    hers.members().revoke("Bob");
    todos.insertOne(json("{'_id':'news'}"));
    meet(alice, bob);
    await("both writes are reported as revoked")
        .until(() -> there.members().ownUncounted().getOrDefault("todos", List.of()).size() >= 2);
    assertThat(there.members().ownUncounted())
        .hasEntrySatisfying(
            "todos",
            ids -> assertThat(ids).containsExactlyInAnyOrder(Value.of("late"), Value.of("hedge")));
    assertThat(hers.members().ownUncounted()).isEmpty();
    assertThat(his.find().toList()).extracting(Document::id).hasSize(3);
    Document burn = json("{'_id':'hedge','title':'burn'}");
    assertThat(his.findById("hedge")).contains(burn);
    assertThat(his.history("hedge")).extracting(Revision::counts).containsExactly(true, false);
    List<Cid> newest = his.heads("hedge");
    assertThat(his.at("hedge", newest)).contains(burn);
    assertThat(todos.findById("late")).isEmpty();
    assertThat(todos.findById("hedge")).contains(json("{'_id':'hedge','title':'water'}"));
    assertThatThrownBy(() -> his.insertOne(json("{'_id':'more'}")))
        .isInstanceOf(NotAllowedException.class);
    assertThat(there.members().trouble()).get().asString().contains("was removed");

    hers.members().grant("Bob", Role.WRITE, List.of());
    Eventually.shows(todos, json("{'_id':'late'}"));
    Eventually.shows(todos, json("{'_id':'hedge','title':'burn'}"));
    Eventually.shows(his, json("{'_id':'news'}"));
    assertThat(there.members().ownUncounted()).isEmpty();
  }

  /**
   * The blocks of a member who was demoted to reader still reach all members. The other members do
   * not see the changes in these blocks, and do not overwrite the changes.
   */
  @Test
  @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void madeAReader_nothingThatOthersWriteTakesWhatTheyHaveNotSeen() {
    Node bob = node();
    Database there = join(bob, InviteTerms.of(Role.WRITE).withName("Bob"));
    Collection his = there.awaitCollection("todos", PATIENCE);
    todos.insertOne(json("{'_id':'lawn','title':'mow'}"));
    Eventually.shows(his, json("{'_id':'lawn','title':'mow'}"));
    Eventually.shows(his, json("{'_id':'hedge','title':'water'}"));
    part(alice, bob);
    his.updateOne(json("{'_id':'hedge'}"), json("{'$set':{'title':'a long text of Bob'}}"));
    his.updateOne(json("{'_id':'lawn'}"), json("{'$set':{'title':'let it grow'}}"));
    hers.members().grant("Bob", Role.READ, List.of());
    meet(alice, bob);
    await("the edits of Bob arrive")
        .until(() -> todos.history("lawn").size() >= 2 && todos.history("hedge").size() >= 2);
    todos.updateOne(json("{'_id':'hedge'}"), json("{'$set':{'title':'burn'}}"));
    todos.deleteOne(json("{'_id':'lawn'}"));
    await("the edits of Alice arrive")
        .until(() -> his.history("hedge").size() >= 3 && his.history("lawn").size() >= 3);
    Value text = Value.of("a long text of Bob");
    assertThat(his.conflicts("hedge", "title")).containsExactlyInAnyOrder(text, Value.of("burn"));
    assertThat(his.findById("lawn")).contains(json("{'_id':'lawn','title':'let it grow'}"));
    assertThat(todos.conflicts("hedge", "title")).containsExactly(Value.of("burn"));

    hers.members().grant("Bob", Role.WRITE, List.of());
    Eventually.shows(todos, json("{'_id':'lawn','title':'let it grow'}"));
    assertThat(todos.conflicts("hedge", "title")).containsExactlyInAnyOrder(text, Value.of("burn"));
  }

  @Test
  void someCollections_areAllThatAWriterMayWrite() {
    hers.createCollection("notes");
    Database his = join(node(), InviteTerms.of(Role.WRITE).withCollections(List.of("todos")));
    his.awaitCollection("todos", PATIENCE).insertOne(json("{'_id':'roses'}"));
    Eventually.shows(todos, json("{'_id':'roses'}"));
    Collection notes = his.awaitCollection("notes", PATIENCE);
    assertThatThrownBy(() -> notes.insertOne(json("{'_id':'x'}")))
        .isInstanceOf(NotAllowedException.class);
  }

  @Test
  void rule_holdsForSingleFields() {
    WriteRule rule =
        write -> !write.fields().contains("price") || write.role().mayInvite() || write.isDelete();
    Node shop = new Node(network, rule);
    Node clerk = new Node(network, rule);
    nodes.addAll(List.of(shop, clerk));
    Database database = shop.pleach().createClosedDatabase("Shop");
    Collection goods = database.createCollection("goods");
    goods.insertOne(json("{'_id':'rose','price':3}"));
    Database there =
        clerk
            .pleach()
            .join(database.members().invite(InviteTerms.of(Role.WRITE).withName("Clerk")));
    Collection seen = there.awaitCollection("goods", PATIENCE);
    Eventually.shows(seen, json("{'_id':'rose','price':3}"));
    seen.updateOne(json("{'_id':'rose'}"), json("{'$set':{'note':'red'}}"));
    Eventually.shows(goods, json("{'_id':'rose','price':3,'note':'red'}"));
    assertThatThrownBy(() -> seen.updateOne(json("{'_id':'rose'}"), json("{'$set':{'price':1}}")))
        .isInstanceOf(NotAllowedException.class)
        .hasMessageContaining("'write'");
    assertThat(seen.findById("rose")).contains(json("{'_id':'rose','price':3,'note':'red'}"));
  }

  @Test
  void whatAnotherProgramWritesAgainstTheRule_doesNotCount() {
    Node shop = new Node(network, write -> !write.fields().contains("price"));
    nodes.add(shop);
    Database there =
        shop.pleach().join(hers.members().invite(InviteTerms.of(Role.READ).withName("Shop")));
    Collection seen = there.awaitCollection("todos", PATIENCE);
    todos.updateOne(json("{'_id':'hedge'}"), json("{'$set':{'price':1}}"));
    todos.updateOne(json("{'_id':'hedge'}"), json("{'$set':{'done':true}}"));
    Eventually.shows(seen, json("{'_id':'hedge','title':'water','done':true}"));
  }

  @Test
  void ownDevice_isTakenOutAlone() {
    Node phone = node();
    Database there = phone.pleach().join(hers.members().inviteOwnDevice(Optional.empty()));
    there.awaitCollection("todos", PATIENCE).insertOne(json("{'_id':'phone'}"));
    Eventually.shows(todos, json("{'_id':'phone'}"));
    assertThat(hers.members().list()).hasSize(1);
    hers.members().removeDevice(phone.peerId());
    assertThat(hers.members().self().orElseThrow().devices())
        .extracting(Member.Device::isOut)
        .containsExactly(false, true);
    assertThat(todos.findById("phone")).isPresent();
  }

  @Test
  void manyMembers_areListedByOneLookAtTheCollections() {
    int many = 30;
    for (int i = 0; i < many; i++) {
      hers.members().invite(InviteTerms.of(Role.WRITE).withCollections(List.of("todos")));
    }
    int before = alice.scans();
    assertThat(hers.members().list())
        .hasSize(1 + many)
        .last()
        .extracting(Member::collections)
        .isEqualTo(List.of("todos"));
    assertThat(alice.scans() - before).isLessThan(many / 2);
  }

  @Test
  void strangerWithTheAddress_learnsNothingButTheMembers() {
    Node stranger = node();
    Database seen = stranger.pleach().joinDatabase(hers.id());
    stranger.follow(alice);
    awaitInSync(stranger);
    assertThat(seen.collectionNames()).isEmpty();
    assertThat(seen.members().list()).extracting(Member::name).containsExactly("");
    assertThat(stranger.pleach().replica().status().toCompletableFuture().join().documents())
        .isEqualTo(1);
  }
}
