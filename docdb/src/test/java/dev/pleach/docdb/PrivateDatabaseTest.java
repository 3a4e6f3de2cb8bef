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
import dev.pleach.replica.SyncReason;
import dev.pleach.replica.SyncResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests invites, roles, revocation and write rules in a private database that Alice owns and that
 * contains one collection.
 */
@Tag("long")
class PrivateDatabaseTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final ExecutorService networkExecutor = Executors.newSingleThreadExecutor();
  private final InMemNetwork network = InMemNetwork.on(networkExecutor);
  private final List<Node> nodes = new ArrayList<>();
  private final Node alice = newNode();
  private Database aliceDatabase;
  private Collection todos;

  private Node newNode() {
    Node created = new Node(network);
    nodes.add(created);
    return created;
  }

  @BeforeEach
  void create() {
    aliceDatabase = ApiBridge.createPrivateDatabase(alice.pleach(), "Alice");
    todos = aliceDatabase.createCollection("todos");
    todos.insertOne(json("{'_id':'hedge','title':'water'}"));
  }

  @AfterEach
  void close() {
    nodes.forEach(Node::close);
    networkExecutor.shutdown();
  }

  private Database join(Node node, InviteTerms terms) {
    return node.pleach().join(aliceDatabase.members().invite(terms));
  }

  private void disconnect(Node one, Node other) {
    network.cut(one.peerId(), other.peerId());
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
  void creator_isOwnerBeforeAndAfterARestart() {
    assertThat(aliceDatabase.members().self())
        .hasValueSatisfying(
            self -> {
              assertThat(self.name()).isEqualTo("Alice");
              assertThat(self.role()).contains(Role.OWNER);
            });
    Database reopened = alice.restart().database(aliceDatabase.id());
    assertThat(reopened.collection("todos").findById("hedge")).isPresent();
    reopened.collection("todos").insertOne(json("{'_id':'more'}"));
    assertThat(reopened.members().list()).hasSize(1);
  }

  @Test
  void writer_readsAndWrites() {
    Node bob = newNode();
    Database onBob = join(bob, InviteTerms.of(Role.WRITE).withName("Bob"));
    Collection bobTodos = onBob.awaitCollection("todos", TIMEOUT);
    Eventually.contains(bobTodos, json("{'_id':'hedge','title':'water'}"));
    bobTodos.insertOne(json("{'_id':'roses'}"));
    Eventually.contains(todos, json("{'_id':'roses'}"));
    assertThat(aliceDatabase.members().list())
        .extracting(Member::name)
        .containsExactly("Alice", "Bob");
    Database reopened = bob.restart().database(aliceDatabase.id());
    reopened.collection("todos").insertOne(json("{'_id':'tulips'}"));
    Eventually.contains(todos, json("{'_id':'tulips'}"));
  }

  @Test
  void reader_canReadButWritingThrows() {
    Collection readerTodos =
        join(newNode(), InviteTerms.of(Role.READ)).awaitCollection("todos", TIMEOUT);
    Eventually.contains(readerTodos, json("{'_id':'hedge','title':'water'}"));
    assertThatThrownBy(() -> readerTodos.insertOne(json("{'_id':'weeds'}")))
        .isInstanceOf(NotAllowedException.class)
        .hasMessageContaining("'read'");
    assertThat(readerTodos.findById("weeds")).isEmpty();
  }

  @Test
  void reader_grantedTheWriteRole_canWrite() {
    Database carolDatabase = join(newNode(), InviteTerms.of(Role.READ).withName("Carol"));
    Collection readerTodos = carolDatabase.awaitCollection("todos", TIMEOUT);
    aliceDatabase.members().grant("Carol", Role.WRITE, List.of());
    aliceDatabase.members().grant("Carol", Role.WRITE, List.of());
    todos.insertOne(json("{'_id':'after'}"));
    Eventually.contains(readerTodos, json("{'_id':'after'}"));
    readerTodos.insertOne(json("{'_id':'roses'}"));
    Eventually.contains(todos, json("{'_id':'roses'}"));
  }

  /**
   * The clock of a device that was switched off for a long time can be arbitrarily wrong until the
   * device is online.
   */
  @Test
  void deviceWhoseClockIsAYearAhead_joins() {
    Node phone = newNode().restartWithClockAheadBy(Duration.ofDays(365));
    Database joined = join(phone, InviteTerms.of(Role.WRITE));
    joined.awaitCollection("todos", TIMEOUT).insertOne(json("{'_id':'phone'}"));
    Eventually.contains(todos, json("{'_id':'phone'}"));
  }

  @Test
  @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void invite_expiredByTheMembersClocks_isRejectedWithBothTimes() {
    Optional<Duration> oneMillisecond = Optional.of(Duration.ofMillis(1));
    Database joined = join(newNode(), InviteTerms.of(Role.WRITE).withExpires(oneMillisecond));
    await("the invite is refused")
        .until(() -> joined.members().joinFailure().orElse("").contains("it is valid until 20"));
    assertThat(joined.members().joinFailure()).get().asString().contains("the local time is 20");
  }

  @Test
  void relay_storesAndServesDataThatItCannotRead() {
    Node relay = newNode();
    Database relayDatabase = join(relay, InviteTerms.of(Role.RELAY));
    Invite forBob = aliceDatabase.members().invite(InviteTerms.of(Role.READ));
    awaitInSync(alice);
    assertThat(relayDatabase.collectionNames()).isEmpty();
    assertThatThrownBy(() -> relayDatabase.collection("todos"))
        .isInstanceOf(NotAMemberException.class);

    Node bob = newNode();
    disconnect(alice, bob);
    Database onBob =
        bob.pleach()
            .join(
                new Invite(
                    forBob.database(), List.of(), List.of(), Optional.empty(), forBob.secret()));
    bob.replicateWith(relay);
    Eventually.contains(
        onBob.awaitCollection("todos", TIMEOUT), json("{'_id':'hedge','title':'water'}"));
  }

  private static void awaitInSync(Node node) {
    node.pleach().replica().awaitInSync().toCompletableFuture().join();
  }

  @Test
  @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void revoke_concurrentWritesOfTheMember_areVisibleOnlyToThatMember() {
    Node bob = newNode();
    Database joined = join(bob, InviteTerms.of(Role.WRITE).withName("Bob"));
    Collection onBob = joined.awaitCollection("todos", TIMEOUT);
    onBob.insertOne(json("{'_id':'seen'}"));
    Eventually.contains(todos, json("{'_id':'seen'}"));
    Eventually.contains(onBob, json("{'_id':'hedge','title':'water'}"));
    disconnect(alice, bob);
    onBob.insertOne(json("{'_id':'late'}"));
    onBob.updateOne(json("{'_id':'hedge'}"), json("{'$set':{'title':'burn'}}"));
    aliceDatabase.members().revoke("Bob");
    todos.insertOne(json("{'_id':'news'}"));
    reconnect(alice, bob);
    await("both writes are reported as revoked")
        .until(
            () ->
                joined.members().revokedLocalWrites().getOrDefault("todos", List.of()).size() >= 2);
    assertThat(joined.members().revokedLocalWrites())
        .hasEntrySatisfying(
            "todos",
            ids -> assertThat(ids).containsExactlyInAnyOrder(Value.of("late"), Value.of("hedge")));
    assertThat(aliceDatabase.members().revokedLocalWrites()).isEmpty();
    assertThat(onBob.find().toList()).extracting(Document::id).hasSize(3);
    Document editedByBob = json("{'_id':'hedge','title':'burn'}");
    assertThat(onBob.findById("hedge")).contains(editedByBob);
    assertThat(onBob.history("hedge")).extracting(Revision::counts).containsExactly(true, false);
    List<Cid> newest = onBob.heads("hedge");
    assertThat(onBob.at("hedge", newest)).contains(editedByBob);
    assertThat(todos.findById("late")).isEmpty();
    assertThat(todos.findById("hedge")).contains(json("{'_id':'hedge','title':'water'}"));
    assertThatThrownBy(() -> onBob.insertOne(json("{'_id':'more'}")))
        .isInstanceOf(NotAllowedException.class);
    assertThat(joined.members().joinFailure()).get().asString().contains("was removed");

    aliceDatabase.members().grant("Bob", Role.WRITE, List.of());
    Eventually.contains(todos, json("{'_id':'late'}"));
    Eventually.contains(todos, json("{'_id':'hedge','title':'burn'}"));
    Eventually.contains(onBob, json("{'_id':'news'}"));
    assertThat(joined.members().revokedLocalWrites()).isEmpty();
  }

  /**
   * The blocks of a member who was demoted to reader still reach all members. The other members do
   * not see the changes in these blocks, and do not overwrite the changes.
   */
  @Test
  @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void demotedToReader_hiddenEditsAreNotOverwrittenByOtherMembers() {
    Node bob = newNode();
    Database joined = join(bob, InviteTerms.of(Role.WRITE).withName("Bob"));
    Collection onBob = joined.awaitCollection("todos", TIMEOUT);
    todos.insertOne(json("{'_id':'lawn','title':'mow'}"));
    Eventually.contains(onBob, json("{'_id':'lawn','title':'mow'}"));
    Eventually.contains(onBob, json("{'_id':'hedge','title':'water'}"));
    disconnect(alice, bob);
    onBob.updateOne(json("{'_id':'hedge'}"), json("{'$set':{'title':'a long text of Bob'}}"));
    onBob.updateOne(json("{'_id':'lawn'}"), json("{'$set':{'title':'let it grow'}}"));
    aliceDatabase.members().grant("Bob", Role.READ, List.of());
    reconnect(alice, bob);
    await("the edits of Bob arrive")
        .until(() -> todos.history("lawn").size() >= 2 && todos.history("hedge").size() >= 2);
    todos.updateOne(json("{'_id':'hedge'}"), json("{'$set':{'title':'burn'}}"));
    todos.deleteOne(json("{'_id':'lawn'}"));
    await("the edits of Alice arrive")
        .until(() -> onBob.history("hedge").size() >= 3 && onBob.history("lawn").size() >= 3);
    Value text = Value.of("a long text of Bob");
    assertThat(onBob.conflicts("hedge", "title")).containsExactlyInAnyOrder(text, Value.of("burn"));
    assertThat(onBob.findById("lawn")).contains(json("{'_id':'lawn','title':'let it grow'}"));
    assertThat(todos.conflicts("hedge", "title")).containsExactly(Value.of("burn"));

    aliceDatabase.members().grant("Bob", Role.WRITE, List.of());
    Eventually.contains(todos, json("{'_id':'lawn','title':'let it grow'}"));
    assertThat(todos.conflicts("hedge", "title")).containsExactlyInAnyOrder(text, Value.of("burn"));
  }

  @Test
  void writer_limitedToSomeCollections_cannotWriteToOthers() {
    aliceDatabase.createCollection("notes");
    Database onBob = join(newNode(), InviteTerms.of(Role.WRITE).withCollections(List.of("todos")));
    onBob.awaitCollection("todos", TIMEOUT).insertOne(json("{'_id':'roses'}"));
    Eventually.contains(todos, json("{'_id':'roses'}"));
    Collection notes = onBob.awaitCollection("notes", TIMEOUT);
    assertThatThrownBy(() -> notes.insertOne(json("{'_id':'x'}")))
        .isInstanceOf(NotAllowedException.class);
  }

  @Test
  void writeRule_restrictsIndividualFields() {
    WriteRule rule =
        write -> !write.fields().contains("price") || write.role().mayInvite() || write.isDelete();
    Node shop = new Node(network, rule);
    Node clerk = new Node(network, rule);
    nodes.addAll(List.of(shop, clerk));
    Database database = ApiBridge.createPrivateDatabase(shop.pleach(), "Shop");
    Collection goods = database.createCollection("goods");
    goods.insertOne(json("{'_id':'rose','price':3}"));
    Database joined =
        clerk
            .pleach()
            .join(database.members().invite(InviteTerms.of(Role.WRITE).withName("Clerk")));
    Collection replicated = joined.awaitCollection("goods", TIMEOUT);
    Eventually.contains(replicated, json("{'_id':'rose','price':3}"));
    replicated.updateOne(json("{'_id':'rose'}"), json("{'$set':{'note':'red'}}"));
    Eventually.contains(goods, json("{'_id':'rose','price':3,'note':'red'}"));
    assertThatThrownBy(
            () -> replicated.updateOne(json("{'_id':'rose'}"), json("{'$set':{'price':1}}")))
        .isInstanceOf(NotAllowedException.class)
        .hasMessageContaining("'write'");
    assertThat(replicated.findById("rose")).contains(json("{'_id':'rose','price':3,'note':'red'}"));
  }

  @Test
  void writeRule_violatedByAnotherApplication_theWriteHasNoEffect() {
    Node shop = new Node(network, write -> !write.fields().contains("price"));
    nodes.add(shop);
    Database joined =
        shop.pleach()
            .join(aliceDatabase.members().invite(InviteTerms.of(Role.READ).withName("Shop")));
    Collection replicated = joined.awaitCollection("todos", TIMEOUT);
    todos.updateOne(json("{'_id':'hedge'}"), json("{'$set':{'price':1}}"));
    todos.updateOne(json("{'_id':'hedge'}"), json("{'$set':{'done':true}}"));
    Eventually.contains(replicated, json("{'_id':'hedge','title':'water','done':true}"));
  }

  @Test
  void removeDevice_ownDevice_removesOnlyThatDevice() {
    aliceDatabase.members().addRecoveryLink(_ -> {});
    Node phone = newNode();
    Database joined =
        phone.pleach().join(aliceDatabase.members().inviteOwnDevice(Optional.empty()));
    joined.awaitCollection("todos", TIMEOUT).insertOne(json("{'_id':'phone'}"));
    Eventually.contains(todos, json("{'_id':'phone'}"));
    assertThat(aliceDatabase.members().list()).hasSize(1);
    aliceDatabase.members().removeDevice(phone.peerId());
    assertThat(aliceDatabase.members().self().orElseThrow().devices())
        .extracting(Member.Device::isOut)
        .containsExactly(false, true);
    assertThat(todos.findById("phone")).isPresent();
  }

  @Test
  void list_manyMembers_doesNotScanTheCollectionsForEachMember() {
    int memberCount = 30;
    for (int i = 0; i < memberCount; i++) {
      aliceDatabase.members().invite(InviteTerms.of(Role.WRITE).withCollections(List.of("todos")));
    }
    int before = alice.scanCount();
    assertThat(aliceDatabase.members().list())
        .hasSize(1 + memberCount)
        .last()
        .extracting(Member::collections)
        .isEqualTo(List.of("todos"));
    assertThat(alice.scanCount() - before).isLessThan(memberCount / 2);
  }

  @Test
  void nonMemberWithTheAddress_receivesOnlyTheMemberLog() {
    Node nonMember = newNode();
    Database replicated = nonMember.pleach().joinDatabase(aliceDatabase.id());
    nonMember.replicateWith(alice);
    assertThat(nonMember.pleach().sync(Duration.ofMinutes(1)).outcome())
        .isEqualTo(SyncResult.Outcome.PARTIAL);
    assertThat(replicated.syncState().reason()).contains(SyncReason.NOT_A_MEMBER);
    assertThat(replicated.collectionNames()).isEmpty();
    assertThat(replicated.members().list()).extracting(Member::name).containsExactly("");
    assertThat(nonMember.pleach().replica().status().toCompletableFuture().join().documents())
        .isEqualTo(1);
  }
}
