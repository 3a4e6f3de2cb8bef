package dev.pleach.node.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.ApiBridge.RecoverableDatabase;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.WriteResult;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.CommandRun;
import dev.pleach.node.internal.process.NodeProcess;
import dev.pleach.node.internal.runtime.HostTokens;
import dev.pleach.node.internal.runtime.NodeAdapters;
import dev.pleach.node.internal.runtime.NodeRuntime;
import dev.pleach.port.PeerAddress;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Moves a user between two processes on PostgreSQL, while a device writes. */
@Tag("integration")
@Tag("long")
@Tag("extended")
@EnabledOnOs(OS.LINUX)
class MoveRecipeTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final String SECRET = "a-secret-for-this-test-only-0123";
  private static final HostTokens TOKENS = new HostTokens(List.of(SECRET));
  private static final String TOKEN = TOKENS.issue("ann");
  private static final String TRANSPORT = "libp2p,MDNS=false";

  @TempDir private Path folder;
  private final Deque<AutoCloseable> running = new ArrayDeque<>();
  private final Map<String, Integer> ports = new HashMap<>();
  private final ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();
  private final List<Notes> databases = new ArrayList<>();
  private final byte[] photoBytes = new byte[200_000];
  private EmbeddedPostgres server;
  private NodeProcess north;
  private NodeProcess south;
  private NodeRuntime phone;

  /** One database of the phone, with the ids of the notes that a shard has acknowledged. */
  private record Notes(
      Database database,
      Invite invite,
      Attachment photo,
      AtomicInteger written,
      Set<String> acknowledged) {}

  @BeforeEach
  void startShards() throws IOException {
    try {
      server = EmbeddedPostgres.builder().setServerConfig("fsync", "on").start();
    } catch (IOException | RuntimeException e) {
      abort("PostgreSQL cannot be started on this machine: " + e);
    }
    running.push(server);
    north = startShard("north");
    south = startShard("south");
    phone = device("phone");
    new Random(1).nextBytes(photoBytes);
    RecoverableDatabase closed = ApiBridge.createRecoverableDatabase(phone.pleach(), "ann");
    hostAndWrite(closed.database(), closed.recoveryInvite());
    Database open = ApiBridge.createDatabase(phone.pleach());
    hostAndWrite(open, open.invite());
    awaitMoreAcknowledgements();
  }

  @AfterEach
  void close() throws Exception {
    writer.shutdownNow();
    for (AutoCloseable one : running) {
      one.close();
    }
  }

  @Test
  void move_printedCommand_refusesAWrongToken_movesTheUser_andIsRepeatable() throws IOException {
    CommandRun refused =
        CommandRun.of(
            "client",
            "--http",
            north.http(),
            "user",
            "move",
            "ann",
            south.address(),
            TOKENS.issue("bob"));
    assertThat(refused.exitCode()).isOne();
    assertThat(refused.messages()).contains("the token belongs to 'bob'");
    ShellRecipe.client(
        north, "index", "create", "notes", "n", "--database", databases.get(1).database.address());

    CommandRun first = runRecipe();
    assertThat(first.messages())
        .contains("copying", "verifying", "moved", "1 attachments confirmed");
    assertThat(first.values().get(0).path("moved")).hasSize(2);
    assertThat(first.values().get(0).path("localSettings").toString()).contains("notes: index");
    assertThat(runRecipe().values().get(0).path("moved")).isEmpty();

    north.kill();
    awaitMoreAcknowledgements();
    losePhone();
    assertSouthHasAcknowledgedWrites();
  }

  @Test
  void move_clientAndBothShardsAreKilledAtEachStep_losesNoAcknowledgedWrite() throws IOException {
    moveUntil("copying", () -> {});
    moveUntil("copying", south::kill);
    south = startShard("south");
    moveUntil("verifying", north::kill);
    north = startShard("north");
    awaitMoreAcknowledgements();
    moveUntil("redirecting", north::kill);
    north = startShard("north");
    moveUntil(
        "moved",
        () -> {
          south.kill();
          losePhone();
        });
    south = startShard("south");

    runRecipe();

    assertThat(ShellRecipe.client(north, "database", "list").values()).isEmpty();
    north.kill();
    assertSouthHasAcknowledgedWrites();
  }

  private CommandRun runRecipe() throws IOException {
    try (ShellRecipe recipe = ShellRecipe.read("how-to/operate/stores.md", "Moving a user")) {
      return recipe.replace("NEW-ADDRESS", south.address()).replace("TOKEN", TOKEN).runNext(north);
    }
  }

  /** Runs an action at the first report of a step, and then closes the client's connection. */
  private void moveUntil(String step, Runnable action) {
    assertThatThrownBy(
            () ->
                north.client().stream(
                    "user/move",
                    Json.node("user", "ann", "address", south.address(), "hostToken", TOKEN),
                    report -> {
                      if (report.path("step").asText().equals(step)) {
                        action.run();
                        throw new CancellationException();
                      }
                    }))
        .isInstanceOf(CancellationException.class);
  }

  private NodeProcess startShard(String name) throws IOException {
    if (!ports.containsKey(name)) {
      try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        ports.put(name, free.getLocalPort());
      }
    }
    String store = "postgres,url=" + server.getJdbcUrl("postgres", "postgres") + ",schema=" + name;
    List<String> options = new ArrayList<>(List.of("--store", store, "--host-for", SECRET));
    options.addAll(
        List.of("--listen", "/ip4/127.0.0.1/tcp/" + ports.get(name), "--transport", TRANSPORT));
    NodeProcess shard =
        NodeProcess.start(folder.resolve(name), folder.resolve(name + ".log"), options);
    running.push(shard);
    return shard;
  }

  private NodeRuntime device(String name) {
    NodeAdapters adapters =
        new NodeAdapters(
            NodeAdapters.AdapterSpec.parse("--store", "memory"),
            List.of(NodeAdapters.AdapterSpec.parse("--transport", TRANSPORT)),
            List.of());
    NodeRuntime device = NodeRuntime.open(folder.resolve(name), adapters, List.of());
    running.push(device);
    return device;
  }

  private void hostAndWrite(Database database, Invite invite) throws IOException {
    Collection collection = database.createCollection("notes");
    Attachment photo =
        phone.pleach().attachments().put(new ByteArrayInputStream(photoBytes), "image/png");
    collection.insertOne(Document.of("_id", "photo", "photo", photo));
    database.hostAt(north.address(), TOKEN);
    Notes notes =
        new Notes(database, invite, photo, new AtomicInteger(), ConcurrentHashMap.newKeySet());
    databases.add(notes);
    var _ = writer.scheduleWithFixedDelay(() -> write(notes), 0, 200, TimeUnit.MILLISECONDS);
  }

  private static void write(Notes notes) {
    String id = "n" + notes.written.getAndIncrement();
    WriteResult write = notes.database.collection("notes").insertOne(Document.of("_id", id));
    notes
        .database
        .awaitPeersAsync(write, 1, TIMEOUT)
        .thenAccept(
            isAcknowledged -> {
              if (isAcknowledged) {
                notes.acknowledged.add(id);
              }
            });
  }

  /** Waits until a shard has acknowledged a later write to each database. */
  private void awaitMoreAcknowledgements() {
    for (Notes notes : databases) {
      String next = "n" + notes.written.get();
      await().atMost(TIMEOUT).until(() -> notes.acknowledged.contains(next));
    }
  }

  private void losePhone() {
    writer.shutdownNow();
    running.remove(phone);
    phone.close();
  }

  private void assertSouthHasAcknowledgedWrites() throws IOException {
    NodeRuntime spare = device("spare");
    for (Notes notes : databases) {
      Invite invite =
          new Invite(notes.invite.database(), List.of(new PeerAddress(south.address())));
      Database copy =
          spare
              .pleach()
              .join(notes.invite.secret().map(invite::withSecret).orElse(invite), "spare");
      Collection collection = copy.awaitCollection("notes", TIMEOUT);
      assertThat(copy.awaitInitialSync("notes", TIMEOUT)).isTrue();
      assertThat(notes.acknowledged)
          .isNotEmpty()
          .allMatch(id -> collection.findById(id).isPresent());
      try (InputStream in = spare.pleach().attachments().open(notes.photo)) {
        assertThat(in.readAllBytes()).isEqualTo(photoBytes);
      }
    }
  }
}
