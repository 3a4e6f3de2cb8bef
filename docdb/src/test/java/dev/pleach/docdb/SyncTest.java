package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.adapter.inmem.SystemPorts;
import dev.pleach.dag.member.Role;
import dev.pleach.port.ContentStore;
import dev.pleach.port.KeyStore;
import dev.pleach.port.NameSystem;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.RemoteStorage;
import dev.pleach.port.StorageException;
import dev.pleach.replica.Direction;
import dev.pleach.replica.Problem;
import dev.pleach.replica.internal.StoredMarks;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the sync API that docs/how-to/monitor-sync.md describes. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
class SyncTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final ExecutorService networkExecutor = Executors.newSingleThreadExecutor();
  private final InMemNetwork network = InMemNetwork.on(networkExecutor);
  private final Node alice = new Node(network);
  private final Node bob = new Node(network);

  @AfterEach
  void close() {
    alice.close();
    bob.close();
    networkExecutor.shutdown();
  }

  private static PeerAddress address(Node node) {
    return node.pleach().replica().listenAddresses().get(0);
  }

  @Test
  void awaitPeers_worksByWriteResult_andByIdAfterRestart() {
    Database database = alice.pleach().createDatabase();
    Collection messages = database.createCollection("messages");
    Database atBob = bob.join(database);
    assertThat(database.awaitPeers(messages.insertOne(Document.of("_id", "m0")), 1, Duration.ZERO))
        .isFalse();
    alice.replicateWith(bob);

    WriteResult write = messages.insertOne(Document.of("_id", "m1"));
    boolean isSafe = database.awaitPeers(write, 1, Duration.ofSeconds(60));

    assertThat(isSafe).isTrue();
    assertThat(
            StoredMarks.logicalView(bob.store()).heads().heads(messages.documentId("m1")).heads())
        .isEqualTo(write.commits());
    atBob.awaitCollection("messages", TIMEOUT);
    WriteResult transactionResult =
        database.runInTransaction(
            tx -> {
              tx.collection("messages").insertOne(Document.of("_id", "m2"));
              tx.collection("messages").deleteOne(Filter.eq("_id", "m0"));
            });
    assertThat(database.awaitPeers(transactionResult, 1, TIMEOUT)).isTrue();
    assertThat(database.awaitPeers(transactionResult, 2, Duration.ZERO)).isFalse();
    alice.pleach().replica().awaitInSync().toCompletableFuture().join();
    network.cut(alice.peerId(), bob.peerId());
    Collection reopened = alice.restart().database(database.id()).collection("messages");
    assertThat(reopened.awaitPeers("m0", 1, Duration.ZERO)).isTrue();
  }

  @Test
  void pullOnlyReplicator_sendsMemberLogButNoDocuments() {
    Database aliceDatabase = ApiBridge.createPrivateDatabase(alice.pleach(), "Alice");
    Collection todos = aliceDatabase.createCollection("todos");
    todos.insertOne(Document.of("_id", "hers"));
    Pleach pleach = bob.pleach();
    PeerAddress office = address(alice);

    pleach.replica().addReplicator(office, Direction.PULL);

    Database bobDatabase =
        pleach.join(aliceDatabase.members().invite(InviteTerms.of(Role.WRITE).withName("Bob")));
    Collection atBob = bobDatabase.awaitCollection("todos", TIMEOUT);
    atBob.insertOne(Document.of("_id", "his"));
    assertThat(aliceDatabase.awaitPeers(todos.insertOne(Document.of("_id", "later")), 1, TIMEOUT))
        .isTrue();
    pleach.replica().awaitInSync().toCompletableFuture().join();
    assertThat(atBob.countDocuments()).isEqualTo(3);
    assertThat(todos.findById("his")).isEmpty();
  }

  @Test
  void watchProblems_writeOfRevokedMember_isReported() throws InterruptedException {
    Database aliceDatabase = ApiBridge.createPrivateDatabase(alice.pleach(), "Alice");
    aliceDatabase.createCollection("todos");
    Pleach pleach = bob.pleach();
    Collection atBob =
        pleach
            .join(aliceDatabase.members().invite(InviteTerms.of(Role.WRITE).withName("Bob")))
            .awaitCollection("todos", TIMEOUT);
    atBob.insertOne(Document.of("_id", "seen"));
    assertThat(atBob.awaitPeers("seen", 1, TIMEOUT)).isTrue();
    network.cut(alice.peerId(), bob.peerId());
    atBob.insertOne(Document.of("_id", "late"));
    aliceDatabase.members().revoke("Bob");
    BlockingQueue<Problem> toShow = new LinkedBlockingQueue<>();

    pleach.watchProblems(
        problem -> {
          if (problem.kind() == Problem.Kind.WRITES_UNCOUNTED) {
            toShow.add(problem);
          }
        });

    network.mend(alice.peerId(), bob.peerId());
    alice.replicateWith(bob);
    assertThat(toShow.take().document()).contains(atBob.documentId("late"));
  }

  @Test
  void watchProblems_remoteStorageFails_isReported() throws InterruptedException {
    alice.pleach().createDatabase();
    BlockingQueue<Problem> problems = new LinkedBlockingQueue<>();
    alice.pleach().watchProblems(problems::add);
    StorageException injectedFailure = new StorageException("simulated removal of the USB stick");
    ContentStore contents = failingProxy(ContentStore.class, injectedFailure);
    NameSystem names = failingProxy(NameSystem.class, injectedFailure);

    alice.pleach().replica().via(new RemoteStorage("stick", contents, names));

    Problem problem = problems.take();
    assertThat(problem.kind()).isEqualTo(Problem.Kind.STORAGE_FAILED);
    assertThat(problem.cause()).containsSame(injectedFailure);
  }

  private static <T> T failingProxy(Class<T> port, RuntimeException failure) {
    return port.cast(
        Proxy.newProxyInstance(
            port.getClassLoader(),
            new Class<?>[] {port},
            (self, method, arguments) -> {
              throw failure;
            }));
  }

  @Test
  void connect_succeedsOnlyForAdmittedPeers() {
    KeyStore keys = InMemKeyStore.create(SystemPorts.entropy());
    PleachOptions.Builder options =
        PleachOptions.builder(InMemStore.create(), keys)
            .transport(network.transport(keys.peerKey()));
    Set<PeerId> staff = Set.of(alice.peerId());

    options.admits(peer -> CompletableFuture.supplyAsync(() -> staff.contains(peer)));

    try (Pleach guarded = Pleach.open(options.build())) {
      assertThat(guarded.replica().connect(address(alice)).toCompletableFuture().join())
          .isEqualTo(alice.peerId());
      assertThatThrownBy(guarded.replica().connect(address(bob)).toCompletableFuture()::join)
          .hasMessageContaining("not admitted");
    }
  }

  @Test
  void addReplicator_otherDirection_throwsUnlessAllCollectionsAreListed() {
    Database database = alice.pleach().createDatabase();
    database.createCollection("out");
    database.createCollection("in");
    PeerAddress office = bob.pleach().replica().listenAddresses().get(0);
    database.addReplicator(office, List.of("out"), Direction.PUSH);

    assertThatThrownBy(() -> database.addReplicator(office, List.of("in"), Direction.PULL))
        .hasMessageContaining("one direction");
    database.addReplicator(office, List.of("in", "out"), Direction.PULL);
  }
}
