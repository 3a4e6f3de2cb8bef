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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the sync API that docs/SYNC.md describes. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SyncTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final ExecutorService wires = Executors.newSingleThreadExecutor();
  private final InMemNetwork network = InMemNetwork.on(wires);
  private final Node alice = new Node(network);
  private final Node bob = new Node(network);

  @AfterEach
  void close() {
    alice.close();
    bob.close();
    wires.shutdown();
  }

  private static PeerAddress address(Node node) {
    return node.pleach().replica().listenAddresses().get(0);
  }

  @Test
  void write_isAwaitedByItsResult_andAfterARestartByItsId() {
    Database database = alice.pleach().createDatabase();
    Collection messages = database.createCollection("messages");
    Database his = bob.join(database);
    assertThat(database.awaitPeers(messages.insertOne(Document.of("_id", "m0")), 1, Duration.ZERO))
        .isFalse();
    alice.follow(bob);

    WriteResult write = messages.insertOne(Document.of("_id", "m1"));
    boolean isSafe = database.awaitPeers(write, 1, Duration.ofSeconds(60));

    assertThat(isSafe).isTrue();
    assertThat(bob.store().heads().heads(messages.documentId("m1")).heads())
        .isEqualTo(write.commits());
    his.awaitCollection("messages", PATIENCE);
    WriteResult both =
        database.commit(
            tx -> {
              tx.collection("messages").insertOne(Document.of("_id", "m2"));
              tx.collection("messages").deleteOne(Filter.eq("_id", "m0"));
            });
    assertThat(database.awaitPeers(both, 1, PATIENCE)).isTrue();
    assertThat(database.awaitPeers(both, 2, Duration.ZERO)).isFalse();
    alice.pleach().replica().awaitInSync().toCompletableFuture().join();
    network.cut(alice.peerId(), bob.peerId());
    Collection again = alice.restart().database(database.id()).collection("messages");
    assertThat(again.awaitPeers("m0", 1, Duration.ZERO)).isTrue();
  }

  @Test
  void pullOnly_letsTheMemberLogOut_andNoDocument() {
    Database hers = alice.pleach().createClosedDatabase("Alice");
    Collection todos = hers.createCollection("todos");
    todos.insertOne(Document.of("_id", "hers"));
    Pleach pleach = bob.pleach();
    PeerAddress office = address(alice);

    pleach.replica().addReplicator(office, Direction.PULL);

    Database there = pleach.join(hers.members().invite(InviteTerms.of(Role.WRITE).withName("Bob")));
    Collection his = there.awaitCollection("todos", PATIENCE);
    his.insertOne(Document.of("_id", "his"));
    assertThat(hers.awaitPeers(todos.insertOne(Document.of("_id", "later")), 1, PATIENCE)).isTrue();
    pleach.replica().awaitInSync().toCompletableFuture().join();
    assertThat(his.countDocuments()).isEqualTo(3);
    assertThat(todos.findById("his")).isEmpty();
  }

  @Test
  void writeThatDoesNotCount_isAProblem() throws InterruptedException {
    Database hers = alice.pleach().createClosedDatabase("Alice");
    hers.createCollection("todos");
    Pleach pleach = bob.pleach();
    Collection his =
        pleach
            .join(hers.members().invite(InviteTerms.of(Role.WRITE).withName("Bob")))
            .awaitCollection("todos", PATIENCE);
    his.insertOne(Document.of("_id", "seen"));
    assertThat(his.awaitPeers("seen", 1, PATIENCE)).isTrue();
    network.cut(alice.peerId(), bob.peerId());
    his.insertOne(Document.of("_id", "late"));
    hers.members().revoke("Bob");
    BlockingQueue<Problem> toShow = new LinkedBlockingQueue<>();

    pleach.watchProblems(
        problem -> {
          if (problem.kind() == Problem.Kind.WRITES_UNCOUNTED) {
            toShow.add(problem);
          }
        });

    network.mend(alice.peerId(), bob.peerId());
    alice.follow(bob);
    assertThat(toShow.take().document()).contains(his.documentId("late"));
  }

  @Test
  void storageThatFails_isAProblem() throws InterruptedException {
    alice.pleach().createDatabase();
    BlockingQueue<Problem> problems = new LinkedBlockingQueue<>();
    alice.pleach().watchProblems(problems::add);
    StorageException planted = new StorageException("simulated removal of the USB stick");
    ContentStore contents = failing(ContentStore.class, planted);
    NameSystem names = failing(NameSystem.class, planted);

    alice.pleach().replica().via(new RemoteStorage("stick", contents, names));

    Problem problem = problems.take();
    assertThat(problem.kind()).isEqualTo(Problem.Kind.STORAGE_FAILED);
    assertThat(problem.cause()).containsSame(planted);
  }

  private static <T> T failing(Class<T> port, RuntimeException failure) {
    return port.cast(
        Proxy.newProxyInstance(
            port.getClassLoader(),
            new Class<?>[] {port},
            (self, method, given) -> {
              throw failure;
            }));
  }

  @Test
  void onlyThoseWhoAreAdmitted_areConnected() {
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
  void furtherCollections_doNotTurnTheDirectionOfTheFirst() {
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
