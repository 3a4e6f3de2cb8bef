package dev.pleach.node.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.WriteResult;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.internal.process.NodeProcess;
import dev.pleach.node.internal.runtime.HostTokens;
import dev.pleach.node.internal.runtime.NodeAdapters;
import dev.pleach.node.internal.runtime.NodeRuntime;
import dev.pleach.port.Provider;
import dev.pleach.port.Settings;
import dev.pleach.port.Store;
import dev.pleach.port.StoreProvider;
import dev.pleach.replica.SyncReason;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests failover between active and standby nodes for shards on one PostgreSQL server. */
@Tag("long")
@Tag("extended")
class PostgresStandbyTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final String STANDBY_MESSAGE = "waiting as its standby";
  private static final String THINGS = "things";
  private static final int WRITES = 20;

  @TempDir private Path folder;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final AtomicBoolean isFinished = new AtomicBoolean();
  private EmbeddedPostgres server;
  private List<ProcessHandle> before = List.of();

  @BeforeEach
  void startServer() {
    try {
      server = EmbeddedPostgres.builder().setServerConfig("fsync", "on").start();
    } catch (IOException | RuntimeException e) {
      abort("PostgreSQL cannot be started on this machine: " + e);
    } finally {
      before = ProcessHandle.current().children().toList();
    }
  }

  /**
   * Kills all child processes of the test. A standby has not printed its first line yet, so the
   * standby has no {@code NodeProcess} and can be found only as a child process.
   */
  @AfterEach
  void tearDown() throws IOException {
    isFinished.set(true);
    List<ProcessHandle> nodes =
        ProcessHandle.current().children().filter(child -> !before.contains(child)).toList();
    nodes.forEach(ProcessHandle::destroyForcibly);
    nodes.forEach(node -> node.onExit().join());
    threads.shutdownNow();
    if (server != null) {
      server.close();
    }
  }

  private String url() {
    return server.getJdbcUrl("postgres", "postgres");
  }

  private NodeProcess start(String name, String schema, String... more) {
    List<String> options = new ArrayList<>(List.of(more));
    options.addAll(List.of("--store", "postgres,url=" + url() + ",standby=true,schema=" + schema));
    return NodeProcess.start(folder.resolve(name), folder.resolve(name + ".log"), options);
  }

  private long standbyMessageCount(String name) {
    Path log = folder.resolve(name + ".log");
    try {
      return Files.exists(log)
          ? Files.readAllLines(log).stream().filter(line -> line.contains(STANDBY_MESSAGE)).count()
          : 0;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static ObjectNode things(String database) {
    return Json.node("database", database, "collection", THINGS);
  }

  private static String create(NodeProcess node) {
    String database =
        node.client().call("database/create", Json.node("private", false)).path("address").asText();
    node.client().call("collection/create", things(database));
    return database;
  }

  private static void insert(NodeProcess node, String database, String id) {
    node.client().call("doc/insert", things(database).set("document", Json.node("_id", id)));
  }

  private static Set<String> ids(NodeProcess node, String database) {
    Set<String> ids = new TreeSet<>();
    node.client().stream("doc/find", things(database), one -> ids.add(one.path("_id").asText()));
    return ids;
  }

  private static String link(NodeProcess node, String database) {
    JsonNode shared = node.client().call("database/share", Json.node("database", database));
    return shared.path("link").asText();
  }

  private NodeRuntime device(String name) {
    NodeAdapters parts =
        new NodeAdapters(
            NodeAdapters.AdapterSpec.parse("--store", "memory"),
            List.of(NodeAdapters.AdapterSpec.parse("--transport", "libp2p,MDNS=false")),
            List.of());
    return NodeRuntime.open(folder.resolve(name), parts, List.of());
  }

  /** Writes continuously from a device, and records the writes that the node has confirmed. */
  private Future<?> write(NodeRuntime device, String link, List<String> confirmed) {
    Database database = device.join(Invite.parse(link));
    Collection things = database.awaitCollection(THINGS, TIMEOUT);
    return threads.submit(
        () -> {
          while (!isFinished.get()) {
            String id = "device-" + confirmed.size();
            WriteResult write = things.insertOne(Document.of("_id", id));
            assertThat(database.awaitPeers(write, 1, TIMEOUT)).isTrue();
            confirmed.add(id);
          }
        });
  }

  /** Writes over HTTP until the node dies, into a database that no device could restore. */
  private Future<?> writeOverHttp(NodeProcess node, String database, List<String> acknowledged) {
    return threads.submit(
        () -> {
          while (!isFinished.get()) {
            insert(node, database, "call-" + acknowledged.size());
            acknowledged.add("call-" + acknowledged.size());
          }
        });
  }

  private Future<NodeProcess> standbyOf(String first, String schema, String listen, String... more)
      throws IOException {
    Path keys = folder.resolve(first).resolve("keys");
    Path copy = Files.createDirectory(folder.resolve("standby")).resolve("keys");
    try (Stream<Path> files = Files.walk(keys)) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(keys.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
    String[] options =
        Stream.concat(Stream.of("--listen", listen), Stream.of(more)).toArray(String[]::new);
    Future<NodeProcess> standby = threads.submit(() -> start("standby", schema, options));
    await("the standby waits").atMost(TIMEOUT).until(() -> standbyMessageCount("standby") > 0);
    return standby;
  }

  @Test
  void activeNodeKilled_standbyTakesOver_andKeepsAcknowledgedWrites() throws Exception {
    NodeProcess north = start("north", "north", "--listen", "/ip4/127.0.0.1/tcp/0");
    NodeProcess south = start("south", "south", "--listen", "/ip4/127.0.0.1/tcp/0");
    Future<NodeProcess> standby = standbyOf("north", "north", north.address().split("/p2p/", 2)[0]);
    String annDatabase = create(north);
    String httpDatabase = create(north);
    String benDatabase = create(south);
    List<String> annWrites = new CopyOnWriteArrayList<>();
    List<String> httpWrites = new CopyOnWriteArrayList<>();
    List<String> benWrites = new CopyOnWriteArrayList<>();
    try (NodeRuntime ann = device("ann");
        NodeRuntime ben = device("ben")) {
      List<Future<?>> devices =
          List.of(
              write(ann, link(north, annDatabase), annWrites),
              write(ben, link(south, benDatabase), benWrites));
      Future<?> calls = writeOverHttp(north, httpDatabase, httpWrites);
      await("all write")
          .atMost(TIMEOUT)
          .until(
              () ->
                  Stream.of(annWrites, benWrites, httpWrites)
                      .allMatch(writes -> writes.size() > WRITES));
      assertThat(standby).isNotDone();

      long killed = System.nanoTime();
      north.kill();
      int annWritesBefore = annWrites.size() + 1; // a confirmation may be in transit
      int benWritesBefore = benWrites.size();
      NodeProcess next = standby.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      printElapsed("killed: the standby serves", killed);
      await("the device is back").atMost(TIMEOUT).until(() -> annWrites.size() > annWritesBefore);
      printElapsed("killed: it confirms a device's write", killed);
      await("all devices continue to write")
          .atMost(TIMEOUT)
          .until(
              () ->
                  annWrites.size() > annWritesBefore + WRITES
                      && benWrites.size() > benWritesBefore + WRITES);
      isFinished.set(true);
      for (Future<?> device : devices) {
        device.get();
      }

      assertThatThrownBy(calls::get).hasCauseInstanceOf(Failures.FailedException.class);
      assertThat(next.address()).isEqualTo(north.address());
      assertThat(ids(next, httpDatabase)).containsAll(httpWrites);
      assertThat(ids(next, annDatabase)).containsExactlyInAnyOrderElementsOf(annWrites);
      assertThat(ids(south, benDatabase)).containsExactlyInAnyOrderElementsOf(benWrites);
      assertMovesTo(south, link(next, annDatabase), annDatabase, annWrites);
    }
  }

  @Test
  void activeNodeKilled_standbyKeepsTheBlocksAndQuotasOfUsers() throws Exception {
    String secret = "a-secret-for-this-test-only-0123";
    HostTokens tokens = new HostTokens(List.of(secret));
    NodeProcess north =
        start("north", "north", "--listen", "/ip4/127.0.0.1/tcp/0", "--host-for", secret);
    String address = north.address();
    Future<NodeProcess> standby =
        standbyOf("north", "north", address.split("/p2p/", 2)[0], "--host-for", secret);
    try (NodeRuntime device = device("phone")) {
      Database blocked = ApiBridge.createRecoverableDatabase(device.pleach(), "bob").database();
      Database deleted = ApiBridge.createPrivateDatabase(device.pleach(), "eve");
      Database allowed = ApiBridge.createRecoverableDatabase(device.pleach(), "ann").database();
      blocked.hostAt(address, tokens.issue("bob"));
      deleted.hostAt(address, tokens.issue("eve"));
      allowed.hostAt(address, tokens.issue("ann"));
      north.client().call("user/quota", Json.node("user", "ann", "bytesMax", "7MB"));
      north.client().call("user/block", Json.node("user", "bob"));
      north.client().call("user/block", Json.node("user", "eve"));
      north.client().call("user/delete", Json.node("user", "eve"));

      north.kill();
      NodeProcess successor = standby.get();
      blocked.createCollection(THINGS).insertOne(Document.EMPTY);
      allowed.createCollection(THINGS).insertOne(Document.EMPTY);

      await().atMost(TIMEOUT).until(() -> allowed.syncState().isSaved());
      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () -> assertThat(blocked.syncState().reason()).contains(SyncReason.BLOCKED));
      assertThat(blocked.syncState().isSaved()).isFalse();
      assertThat(allowed.hostAt(address, tokens.issue("ann")).bytesMax()).isEqualTo(7_000_000);
      assertThatThrownBy(() -> deleted.hostAt(address, tokens.issue("eve")))
          .hasMessageContaining("has blocked this user");
      assertThat(successor.client().call("user/show", Json.node("user", "eve")).path("addresses"))
          .isEmpty();
    }
  }

  private static void assertMovesTo(
      NodeProcess node, String link, String database, List<String> all) {
    assertThatThrownBy(() -> ids(node, database))
        .as("of another shard")
        .isInstanceOf(RuntimeException.class);
    node.client().call("database/join", Json.node("address", link));
    node.client().call("collection/create", things(database));
    await("the other shard has it all")
        .atMost(TIMEOUT)
        .until(() -> ids(node, database).containsAll(all));
  }

  private static void printElapsed(String label, long sinceNanos) {
    System.out.printf("%s after %d ms%n", label, (System.nanoTime() - sinceNanos) / 1_000_000);
  }

  /**
   * A frozen process looks to the server like a machine that has disappeared, but the process later
   * resumes.
   */
  @Test
  void frozenNode_losesShard_writesNothingOnResume_andBecomesStandby() throws Exception {
    NodeProcess node = start("node", "north", "--no-p2p");
    String database = create(node);
    insert(node, database, "before");

    long frozen = System.nanoTime();
    signal("STOP", node);
    Future<?> late = threads.submit(() -> insert(node, database, "late"));
    Store other = takeOver("north");
    printElapsed("frozen: the lock is taken", frozen);
    signal("CONT", node);
    assertThatThrownBy(late::get).isInstanceOf(ExecutionException.class);
    await("the node waits").atMost(TIMEOUT).until(() -> standbyMessageCount("node") == 1);
    other.close();

    await("the node is back").atMost(TIMEOUT).until(() -> isResponding(node));
    insert(node, database, "after");
    assertThat(ids(node, database)).containsExactly("after", "before");

    signal("STOP", node);
    other = takeOver("north");
    signal("CONT", node);
    await("the node waits again, though nothing was written")
        .atMost(TIMEOUT)
        .until(() -> standbyMessageCount("node") == 2);
    assertThat(node.stop()).as("exit code after a stop while waiting").contains(0);
    other.close();
  }

  private Store takeOver(String schema) {
    return Provider.named(StoreProvider.class, "postgres")
        .open(Settings.NONE.with("url", url()).with("schema", schema).with("standby", "true"));
  }

  private static boolean isResponding(NodeProcess node) {
    try {
      return node.client().call("status", Json.node()).has("peerId");
    } catch (Failures.FailedException e) {
      return false;
    }
  }

  private static void signal(String name, NodeProcess node) throws Exception {
    Process kill = new ProcessBuilder("sh", "-c", "kill -" + name + " " + node.pid()).start();
    assertThat(kill.waitFor()).isZero();
  }
}
