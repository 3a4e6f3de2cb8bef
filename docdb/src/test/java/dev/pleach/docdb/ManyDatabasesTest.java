package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.internal.catalog.Databases;
import dev.pleach.port.StoreException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests a node that has more databases than it keeps in memory, and that hosts databases for users.
 */
class ManyDatabasesTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final long ROOM = 100_000;

  private final ExecutorService wires = Executors.newSingleThreadExecutor();
  private final InMemNetwork network = InMemNetwork.on(wires);
  private final Hurried lane = new Hurried();
  private final List<Node> nodes = new ArrayList<>();
  private final Node host = node().restartAsHostOn(lane);
  private final Node alice = node();

  private Node node() {
    nodes.add(new Node(network));
    return nodes.get(nodes.size() - 1);
  }

  @AfterEach
  void close() {
    nodes.forEach(Node::close);
    lane.close();
    wires.shutdown();
  }

  private void addIdleDatabases() {
    IntStream.rangeClosed(0, Databases.FEW).forEach(i -> host.pleach().createDatabase().release());
  }

  private void hostForUsers() {
    host.pleach()
        .hostFor(
            new HostTerms(
                (peer, token) ->
                    CompletableFuture.completedFuture(
                        Optional.of(token).filter(name -> !name.equals("wrong"))),
                ROOM,
                2));
  }

  private HostedUser hostAs(String user, Database database) {
    return database.hostAt(host.pleach().replica().listenAddresses().get(0).text(), user);
  }

  private List<DatabaseId> loaded() {
    return host.pleach().loadedDatabases().stream().map(Database::id).toList();
  }

  private void passUntilLoadedAre(DatabaseId... left) {
    await("the other databases are unloaded")
        .until(
            () -> {
              List<DatabaseId> current = loaded();
              if (!current.equals(List.of(left))) {
                lane.passMinutes();
              }
              return current;
            },
            List.of(left)::equals);
  }

  private static void insertSafely(Collection collection, Document document) {
    collection.insertOne(document);
    assertThat(collection.awaitPeers(document.id().orElseThrow(), 1, PATIENCE)).isTrue();
  }

  private static Document filler(String id, int length) {
    return Document.of("_id", id, "text", "x".repeat(length));
  }

  @Test
  void databasesThatNobodyHolds_leaveMemory_andAStartLoadsNone() {
    Database kept = host.pleach().database("kept");
    Database released = host.pleach().database("released");
    Collection todos = released.createCollection("todos");
    todos.createIndex(Index.of(List.of("n")));
    todos.insertOne(Document.of("_id", "a", "n", 1));
    released.release();
    addIdleDatabases();

    passUntilLoadedAre(kept.id());
    assertThatThrownBy(() -> todos.findById("a")).isInstanceOf(UnknownCollectionException.class);
    assertThat(released.collection("todos").countDocuments(Filter.eq("n", 1))).isOne();

    Pleach again = host.restart().pleach();
    assertThat(again.databases()).hasSize(again.databaseCount()).hasSize(Databases.FEW + 3);
    assertThat(again.databases().stream().flatMap(one -> one.name().stream()))
        .containsExactlyInAnyOrder("kept", "released");
    assertThat(loaded()).isEmpty();
    assertThat(again.findDatabase("released").orElseThrow().collection("todos").findById("a"))
        .isPresent();
  }

  @Test
  void unloadedDatabase_takesNewCollectionsAndAttachments() throws IOException {
    Database hers = alice.pleach().createDatabase();
    host.join(hers).release();
    addIdleDatabases();
    host.restart();
    assertThat(loaded()).isEmpty();
    Attachment photo =
        alice.pleach().attachments().put(new ByteArrayInputStream(new byte[50_000]), "image/png");

    alice.follow(host);
    insertSafely(hers.createCollection("photos"), Document.of("_id", "a", "photo", photo));

    passUntilLoadedAre(); // The database is not unloaded before the attachment is stored locally.
    assertThat(host.pleach().attachments().isHere(photo)).isTrue();
    assertThat(host.database(hers.id()).collection("photos").findById("a")).isPresent();
  }

  @Test
  void databaseThatMovedAfterItWasLeft_isLoadedAtTheStart() {
    Database hers = alice.pleach().createDatabase();
    host.join(hers).release();
    addIdleDatabases();
    passUntilLoadedAre();
    alice.follow(host);
    insertSafely(hers.createCollection("todos"), filler("a", 1));
    host.beforeEachCommit( // Simulates a crash: no checkpoint is written at shutdown.
        batch -> {
          if (batch.states().stream().anyMatch(one -> one.name().startsWith("docdb/left/"))) {
            throw new StoreException("simulated power failure");
          }
        });

    host.restart();

    assertThat(loaded()).containsExactly(hers.id());
  }

  @Test
  void hostedDatabases_openAndClosed_reachADeviceThatNeverMeetsTheWriter() {
    addIdleDatabases();
    hostForUsers();
    Node bob = node();
    network.cut(alice.peerId(), bob.peerId());
    for (Database hers :
        List.of(alice.pleach().createDatabase(), alice.pleach().createClosedDatabase("Alice"))) {
      assertThat(hostAs("alice", hers).name()).isEqualTo("alice");
      Collection todos = hers.createCollection("todos");
      insertSafely(todos, filler("a", 1));
      Invite invite =
          hers.isClosed() ? hers.members().invite(InviteTerms.of(Role.WRITE)) : hers.invite();
      passUntilLoadedAre();

      Collection his = bob.pleach().join(invite).awaitCollection("todos", PATIENCE);
      Eventually.shows(his, filler("a", 1));
      his.insertOne(filler("b", 1));

      Eventually.shows(todos, filler("b", 1));
      Database there = host.database(hers.id());
      assertThat(there.collectionNames()).hasSize(hers.isClosed() ? 0 : 1);
      there.release();
    }
    assertThat(host.pleach().hostedUsers()).extracting(HostedUser::databases).containsExactly(2);
  }

  @Test
  void memberLogs_thatHaveLeftMemory_stillSayWhoMayWrite() {
    IntStream.rangeClosed(0, Databases.FEW)
        .forEach(i -> host.pleach().createClosedDatabase("Host").release());
    Database own = host.pleach().createClosedDatabase("Host");
    Collection todos = own.createCollection("todos");
    todos.insertOne(filler("a", 1));
    Invite invite = own.members().invite(InviteTerms.of(Role.WRITE));
    IntStream.range(0, 3).forEach(i -> lane.passMinutes());

    Collection hers = alice.pleach().join(invite).awaitCollection("todos", PATIENCE);
    Eventually.shows(hers, filler("a", 1));
    IntStream.range(0, 3).forEach(i -> lane.passMinutes());
    insertSafely(hers, filler("b", 1));
    IntStream.range(0, 3).forEach(i -> lane.passMinutes());
    todos.updateOne(Filter.eq("_id", "a"), Update.set("text", "xx"));

    Eventually.shows(todos, filler("b", 1));
    Eventually.shows(hers, filler("a", 2));
  }

  @Test
  void wrongToken_orOneDatabaseTooMany_isRefusedWithTheReason() {
    hostForUsers();
    Database first = alice.pleach().createDatabase();
    assertThatThrownBy(() -> hostAs("wrong", first))
        .isInstanceOf(NotHostedException.class)
        .hasMessageContaining("does not know the token");
    assertThat(host.pleach().databaseCount()).isZero();

    hostAs("alice", first);
    hostAs("alice", alice.pleach().createDatabase());
    assertThat(hostAs("alice", first).databases()).isEqualTo(2);
    Database third = alice.pleach().createDatabase();
    assertThatThrownBy(() -> hostAs("alice", third)).hasMessageContaining("2 databases");

    host.pleach().leaveDatabase(first.id());
    assertThat(hostAs("alice", third).databases()).isEqualTo(2);
  }

  @Test
  void databaseThatIsThereWithoutAUser_countsForWhoAsksFirst() {
    Database hers = alice.pleach().createDatabase();
    host.join(hers);
    hostForUsers();

    hostAs("alice", hers);

    assertThat(hostAs("bob", hers))
        .matches(one -> one.name().equals("alice") && one.databases() == 1);
  }

  @Test
  void editsBeyondTheLimit_stayOnTheDevice_untilErasingMakesRoom() {
    hostForUsers();
    Database hers = alice.pleach().createDatabase();
    hostAs("alice", hers);
    Collection notes = hers.createCollection("notes");
    insertSafely(notes, filler("a", 60_000));
    host.restart();
    hostForUsers();
    assertThat(hostAs("alice", hers).bytes()).isBetween(60_000L, 61_000L);

    notes.insertOne(filler("b", 60_000));
    await("the quota of the user is exhausted")
        .until(() -> host.pleach().hostedUsers().get(0).isFull());
    assertThat(notes.awaitPeers("b", 1, Duration.ZERO)).isFalse();

    notes.eraseById("a");
    assertThat(notes.awaitPeers("b", 1, PATIENCE)).isTrue();
    assertThat(hostAs("alice", hers)).matches(user -> !user.isFull() && user.bytes() < 62_000);
    assertThat(host.pleach().replica().status().toCompletableFuture().join().offenders()).isEmpty();
  }
}
