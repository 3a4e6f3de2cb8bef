package dev.pleach.docdb.internal.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Eventually;
import dev.pleach.docdb.FastForwardScheduler;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.HostedUser;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.NotHostedException;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.UnknownCollectionException;
import dev.pleach.docdb.Update;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests a node that has more databases than it keeps in memory, and that hosts databases for users.
 */
@Tag("long")
class ManyDatabasesTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final long QUOTA_BYTES = 100_000;

  private final ExecutorService networkExecutor = Executors.newSingleThreadExecutor();
  private final InMemNetwork network = InMemNetwork.on(networkExecutor);
  private final FastForwardScheduler scheduler = new FastForwardScheduler();
  private final List<Node> nodes = new ArrayList<>();
  private final Node host = newNode().restartAsHostOn(scheduler);
  private final Node alice = newNode();

  private Node newNode() {
    nodes.add(new Node(network));
    return nodes.get(nodes.size() - 1);
  }

  @AfterEach
  void close() {
    nodes.forEach(Node::close);
    scheduler.close();
    networkExecutor.shutdown();
  }

  private void addIdleDatabases() {
    for (int i = 0; i <= DatabaseRegistry.ALWAYS_LOADED_MAX; i++) {
      Database database = ApiBridge.createDatabase(host.pleach());
      // The call waits for the search for stored collections, during which a database is not idle.
      assertThat(ApiBridge.otherStoredScopes(database)).isEmpty();
      database.release();
    }
  }

  private void enableHosting() {
    host.pleach()
        .hostFor(
            new HostTerms(
                (peer, token) ->
                    CompletableFuture.completedFuture(
                        Optional.of(token).filter(name -> !name.equals("wrong"))),
                QUOTA_BYTES,
                2));
  }

  private HostedUser hostAs(String user, Database database) {
    return database.hostAt(host.pleach().replica().listenAddresses().get(0).text(), user);
  }

  private List<DatabaseId> loadedDatabaseIds() {
    return host.pleach().loadedDatabases().stream().map(Database::id).toList();
  }

  private void advanceTimeUntilLoadedAre(DatabaseId... expected) {
    await("the other databases are unloaded")
        .until(
            () -> {
              List<DatabaseId> current = loadedDatabaseIds();
              if (!current.equals(List.of(expected))) {
                scheduler.runDelayedTasks();
              }
              return current;
            },
            List.of(expected)::equals);
  }

  private static void insertAndAwaitReplication(Collection collection, Document document) {
    collection.insertOne(document);
    assertThat(collection.awaitPeers(document.id().orElseThrow(), 1, TIMEOUT)).isTrue();
  }

  private static Document documentWithText(String id, int length) {
    return Document.of("_id", id, "text", "x".repeat(length));
  }

  @Test
  void releasedDatabases_areUnloaded_andRestartLoadsNone() {
    Database retained = host.pleach().publicDatabase("kept");
    Database released = host.pleach().publicDatabase("released");
    Collection todos = released.createCollection("todos");
    todos.createIndex(Index.of(List.of("n")));
    todos.insertOne(Document.of("_id", "a", "n", 1));
    released.release();
    addIdleDatabases();

    advanceTimeUntilLoadedAre(retained.id());
    assertThatThrownBy(() -> todos.findById("a")).isInstanceOf(UnknownCollectionException.class);
    assertThat(released.collection("todos").countDocuments(Filter.eq("n", 1))).isOne();

    Pleach restarted = host.restart().pleach();
    assertThat(restarted.databases())
        .hasSize(restarted.databaseCount())
        .hasSize(DatabaseRegistry.ALWAYS_LOADED_MAX + 3);
    assertThat(restarted.databases().stream().flatMap(one -> one.name().stream()))
        .containsExactlyInAnyOrder("kept", "released");
    assertThat(loadedDatabaseIds()).isEmpty();
    assertThat(restarted.findDatabase("released").orElseThrow().collection("todos").findById("a"))
        .isPresent();
  }

  @Test
  void unloadedDatabase_receivesNewCollectionsAndAttachments() throws IOException {
    Database aliceData = ApiBridge.createDatabase(alice.pleach());
    host.join(aliceData).release();
    addIdleDatabases();
    host.restart();
    assertThat(loadedDatabaseIds()).isEmpty();
    Attachment photo =
        alice.pleach().attachments().put(new ByteArrayInputStream(new byte[50_000]), "image/png");

    alice.replicateWith(host);
    insertAndAwaitReplication(
        aliceData.createCollection("photos"), Document.of("_id", "a", "photo", photo));

    advanceTimeUntilLoadedAre();
    await("the download ends, although the database is unloaded")
        .until(() -> host.pleach().attachments().isLocal(photo));
    assertThat(loadedDatabaseIds()).isEmpty();
    assertThat(host.database(aliceData.id()).collection("photos").findById("a")).isPresent();
  }

  @Test
  void database_changedSinceUnloadCheckpoint_isLoadedAtStartup() {
    Database aliceData = ApiBridge.createDatabase(alice.pleach());
    host.join(aliceData).release();
    addIdleDatabases();
    advanceTimeUntilLoadedAre();
    alice.replicateWith(host);
    insertAndAwaitReplication(aliceData.createCollection("todos"), documentWithText("a", 1));
    host.beforeEachCommit( // Simulates a crash: no checkpoint is written at shutdown.
        batch -> {
          if (batch.states().stream().anyMatch(one -> one.name().startsWith("docdb/left/"))) {
            throw new StoreException("simulated power failure");
          }
        });

    host.restart();

    assertThat(loadedDatabaseIds()).containsExactly(aliceData.id());
  }

  @Test
  void hostedDatabases_publicAndPrivate_syncDevicesThatNeverConnectDirectly() {
    addIdleDatabases();
    enableHosting();
    Node bob = newNode();
    network.cut(alice.peerId(), bob.peerId());
    for (Database aliceData :
        List.of(
            ApiBridge.createDatabase(alice.pleach()),
            ApiBridge.createPrivateDatabase(alice.pleach(), "Alice"))) {
      assertThat(hostAs("alice", aliceData).name()).isEqualTo("alice");
      Collection todos = aliceData.createCollection("todos");
      insertAndAwaitReplication(todos, documentWithText("a", 1));
      Invite invite =
          aliceData.isPrivate()
              ? aliceData.members().invite(InviteTerms.of(Role.WRITE))
              : aliceData.invite();
      advanceTimeUntilLoadedAre();

      Collection bobTodos = bob.pleach().join(invite).awaitCollection("todos", TIMEOUT);
      Eventually.contains(bobTodos, documentWithText("a", 1));
      bobTodos.insertOne(documentWithText("b", 1));

      Eventually.contains(todos, documentWithText("b", 1));
      Database hostedDatabase = host.database(aliceData.id());
      assertThat(hostedDatabase.collectionNames()).hasSize(aliceData.isPrivate() ? 0 : 1);
      hostedDatabase.release();
    }
    assertThat(host.pleach().hostedUsers()).extracting(HostedUser::databases).containsExactly(2);
  }

  @Test
  void memberLog_unloaded_stillAuthorizesWrites() {
    IntStream.rangeClosed(0, DatabaseRegistry.ALWAYS_LOADED_MAX)
        .forEach(i -> ApiBridge.createPrivateDatabase(host.pleach(), "Host").release());
    Database hostDatabase = ApiBridge.createPrivateDatabase(host.pleach(), "Host");
    Collection todos = hostDatabase.createCollection("todos");
    todos.insertOne(documentWithText("a", 1));
    Invite invite = hostDatabase.members().invite(InviteTerms.of(Role.WRITE));
    IntStream.range(0, 3).forEach(i -> scheduler.runDelayedTasks());

    Collection aliceData = alice.pleach().join(invite).awaitCollection("todos", TIMEOUT);
    Eventually.contains(aliceData, documentWithText("a", 1));
    IntStream.range(0, 3).forEach(i -> scheduler.runDelayedTasks());
    insertAndAwaitReplication(aliceData, documentWithText("b", 1));
    IntStream.range(0, 3).forEach(i -> scheduler.runDelayedTasks());
    todos.updateOne(Filter.eq("_id", "a"), Update.set("text", "xx"));

    Eventually.contains(todos, documentWithText("b", 1));
    Eventually.contains(aliceData, documentWithText("a", 2));
  }

  @Test
  void hostAt_wrongTokenOrTooManyDatabases_throwsWithReason() {
    enableHosting();
    Database first = ApiBridge.createDatabase(alice.pleach());
    assertThatThrownBy(() -> hostAs("wrong", first))
        .isInstanceOf(NotHostedException.class)
        .hasMessageContaining("does not know the token");
    assertThat(host.pleach().databaseCount()).isZero();

    hostAs("alice", first);
    hostAs("alice", ApiBridge.createDatabase(alice.pleach()));
    assertThat(hostAs("alice", first).databases()).isEqualTo(2);
    Database third = ApiBridge.createDatabase(alice.pleach());
    assertThatThrownBy(() -> hostAs("alice", third)).hasMessageContaining("2 databases");

    host.pleach().leaveDatabase(first.id());
    assertThat(hostAs("alice", third).databases()).isEqualTo(2);
  }

  @Test
  void hostAt_existingDatabaseWithoutUser_isAssignedToFirstRequester() {
    Database aliceData = ApiBridge.createDatabase(alice.pleach());
    host.join(aliceData);
    enableHosting();

    hostAs("alice", aliceData);

    assertThat(hostAs("bob", aliceData))
        .matches(one -> one.name().equals("alice") && one.databases() == 1);
  }

  @Test
  void edits_overQuota_stayLocalUntilErasureFreesSpace() {
    enableHosting();
    Database aliceData = ApiBridge.createDatabase(alice.pleach());
    hostAs("alice", aliceData);
    Collection notes = aliceData.createCollection("notes");
    insertAndAwaitReplication(notes, documentWithText("a", 60_000));
    host.restart();
    enableHosting();
    assertThat(hostAs("alice", aliceData).bytes()).isBetween(60_000L, 61_000L);

    notes.insertOne(documentWithText("b", 60_000));
    await("the quota of the user is exhausted")
        .until(() -> host.pleach().hostedUsers().get(0).isFull());
    assertThat(notes.awaitPeers("b", 1, Duration.ZERO)).isFalse();

    notes.eraseById("a");
    assertThat(notes.awaitPeers("b", 1, TIMEOUT)).isTrue();
    assertThat(hostAs("alice", aliceData)).matches(user -> !user.isFull() && user.bytes() < 62_000);
    assertThat(host.pleach().replica().status().toCompletableFuture().join().offenders()).isEmpty();
  }
}
