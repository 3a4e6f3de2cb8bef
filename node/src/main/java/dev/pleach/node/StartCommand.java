package dev.pleach.node;

import dev.pleach.docdb.Database;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.node.internal.log.Log;
import dev.pleach.node.internal.runtime.Counters;
import dev.pleach.node.internal.runtime.DataDirectory;
import dev.pleach.node.internal.runtime.NamedDatabases;
import dev.pleach.node.internal.runtime.NodeParts;
import dev.pleach.node.internal.runtime.NodeRuntime;
import dev.pleach.node.internal.runtime.Version;
import dev.pleach.node.internal.text.Failures;
import dev.pleach.node.internal.text.HostPort;
import dev.pleach.node.internal.text.Json;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.Topic;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs a node until it is told to end. */
@Command(
    name = "start",
    description = {
      "Runs a node until it gets SIGTERM or SIGINT.",
      "The first line of standard output is {\"peerId\", \"listen\": [...]," + " \"http\"}."
    })
class StartCommand implements Callable<Integer> {
  /** From the signal to the end, whatever is away. */
  private static final long CLOSING_SECONDS_MAX = 8;

  private static final long PUBLISHING_SECONDS_MAX = 70;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description =
          "The data directory: keys, blocks, everything. Created if needed; by"
              + " default 'pleach' where programs of this user keep their data.")
  private @Nullable Path data;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "Settings, a line each: an option without its dashes, =, and the value. Options that are"
              + " given here overrule them. By default pleach.properties in the data directory.")
  @SuppressWarnings("UnusedVariable") // SettingsFile has read it
  private @Nullable Path config;

  @Mixin private EncryptOptions encryption = new EncryptOptions();
  @Mixin private PeerOptions network = new PeerOptions();
  @Mixin private StoreOptions keeping = new StoreOptions();
  @Mixin private HttpOptions http = new HttpOptions();
  @Mixin private HostOptions hosting = new HostOptions();
  @Mixin private MetricsOptions metrics = new MetricsOptions();

  @Mixin
  @SuppressWarnings("UnusedVariable") // SettingsFile has applied them
  private LogOptions log = new LogOptions();

  private final Counters counters = new Counters();

  private boolean hasGreeted;
  private volatile boolean isOpening;

  @Override
  public Integer call() throws InterruptedException {
    return run(Optional.empty());
  }

  /** Runs the node, and first takes up an invite if there is one. */
  final int run(Optional<Invite> invite) throws InterruptedException {
    invite.filter(link -> !link.signals().isEmpty()).ifPresent(network::meetAsInvited);
    network.check();
    http.check();
    var unused = hosting.terms(); // refuses before anything is opened
    DataDirectory directory = encryption.open(folder());
    List<Topic> gatherings = network.topics();
    CompletableFuture<Ending> asked = new CompletableFuture<>();
    CountDownLatch closed = new CountDownLatch(1);
    AtomicBoolean isSound = new AtomicBoolean();
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> endOnSignal(asked, closed, isSound), "pleach-shutdown"));
    try {
      metrics.open(counters);
      Ending ending = serve(directory, gatherings, invite, asked);
      while (ending.isToRestart()) {
        Log.say(Level.INFO, ending.restart().orElseThrow());
        ending = serve(directory, gatherings, Optional.empty(), asked);
      }
      isSound.set(true);
    } finally {
      metrics.close();
      closed.countDown();
    }
    return 0;
  }

  /**
   * Why a node ends.
   *
   * @param failure what it cannot go on after
   * @param restart why it is to be opened anew, if it is
   */
  private record Ending(Optional<Throwable> failure, Optional<String> restart) {
    static final Ending ASKED = new Ending(Optional.empty(), Optional.empty());
    static final Ending FOR_ROOM =
        toRestart("the disk has room again, so the node restarts and accepts changes");
    static final Ending FOR_TURN =
        toRestart("the node has given up its store, so it restarts and waits for its turn");

    static Ending toRestart(String why) {
      return new Ending(Optional.empty(), Optional.of(why));
    }

    boolean isToRestart() {
      return restart.isPresent();
    }
  }

  /** Runs a node until it is told to end, or has to. */
  private Ending serve(
      DataDirectory directory,
      List<Topic> gatherings,
      Optional<Invite> invite,
      CompletableFuture<Ending> asked)
      throws InterruptedException {
    CompletableFuture<Ending> ending = new CompletableFuture<>();
    var unused = asked.thenAccept(ending::complete);
    isOpening = true;
    if (asked.isDone()) {
      return Ending.ASKED;
    }
    try (NodeRuntime node =
        NodeRuntime.open(directory, parts(), network.peers(), gatherings, this::choose, counters)) {
      isOpening = false;
      node.replica()
          .failure()
          .thenAccept(
              error -> {
                if (error instanceof OutOfMemoryError) {
                  HeapWatch.end();
                }
                ending.complete(new Ending(Optional.of(error), Optional.empty()));
              });
      node.roomAgain().thenRun(() -> ending.complete(Ending.FOR_ROOM));
      node.storeGivenUp().thenRun(() -> ending.complete(Ending.FOR_TURN));
      hosting.terms().ifPresent(node.pleach()::hostFor);
      invite.ifPresent(link -> join(node, link));
      keeping.storages().forEach(node::via);
      Ending why;
      try (AutoCloseable face = http.open(node)) {
        metrics.watch(node);
        greet(node);
        why = ending.get();
        metrics.leave(!why.isToRestart());
        if (!why.isToRestart()) {
          Log.say(Level.INFO, "ending");
        }
      } catch (InterruptedException | RuntimeException e) {
        throw e;
      } catch (Exception e) {
        throw new IllegalStateException("closing the HTTP server failed", e);
      }
      if (why.failure().isPresent()) {
        throw new Failures.FailedException(
            "the node ends after an error, start it again: " + why.failure().get());
      }
      return why;
    }
  }

  /** Returns false if closing takes too long. To publish in IPFS may take a minute. */
  private boolean isClosedInTime(CountDownLatch closed) {
    boolean publishes =
        keeping.storages().stream().anyMatch(address -> address.startsWith("ipfs:"));
    try {
      return closed.await(
          publishes ? PUBLISHING_SECONDS_MAX : CLOSING_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /**
   * Runs when the JVM is told to end. A node that a signal ended in good order has done what it was
   * asked for: without the halt the JVM would report 128 plus the signal's number.
   */
  private void endOnSignal(
      CompletableFuture<Ending> asked, CountDownLatch closed, AtomicBoolean isSound) {
    boolean isBySignal = closed.getCount() > 0;
    asked.complete(Ending.ASKED);
    if (isBySignal && isOpening) { // nothing is to be closed yet, and a standby may wait for ever
      Runtime.getRuntime().halt(0);
    }
    if (!isClosedInTime(closed)) {
      Log.say(
          Level.WARN, "the node does not stop in time and is ended; what was acknowledged is safe");
    }
    if (isBySignal && isSound.get()) {
      Runtime.getRuntime().halt(0);
    }
  }

  private PleachOptions.Builder choose(PleachOptions.Builder options) {
    return keeping.choose(network.choose(options));
  }

  private NodeParts parts() {
    return new NodeParts(keeping.store(), network.transports(), network.listen());
  }

  private Path folder() {
    return Optional.ofNullable(data).orElseGet(DataDirectory::usual);
  }

  /** Returns the patterns of the collections to keep of the database that is joined. */
  Optional<List<String>> kept() {
    return Optional.empty();
  }

  /** Returns what the database that is joined is to be called. */
  Optional<String> databaseName() {
    return Optional.empty();
  }

  private void join(NodeRuntime node, Invite invite) {
    Database database =
        NamedDatabases.join(node.pleach(), databaseName(), invite, () -> node.join(invite, kept()));
    Log.say(
        Level.INFO,
        (database.isClosed() ? "looking" : "joined, and looking")
            + " for the others; the data is in '"
            + folder()
            + "', and 'pleach start' continues with it");
    if (invite.peers().isEmpty()
        && invite.signals().isEmpty()
        && network.peers().isEmpty()
        && keeping.storages().isEmpty()) {
      Log.say(
          Level.WARN,
          "the invite names no peer: name a peer with --peer, a storage with --via,"
              + " or let somebody dial this node");
    }
    if (database.isClosed()) {
      JoinProgress.follow(database, invite);
      return;
    }
    var unused =
        node.replica()
            .awaitInSync()
            .thenRun(
                () ->
                    Log.say(
                        Level.INFO,
                        "up to date; collections: "
                            + String.join(", ", database.collectionsHere())));
  }

  private void greet(NodeRuntime node) {
    if (hasGreeted) {
      return;
    }
    hasGreeted = true;
    List<String> addresses =
        node.replica().listenAddresses().stream().map(PeerAddress::text).toList();
    // Not a constant: SLF4J chooses its provider at the first logger, and options come before that.
    LoggerFactory.getLogger(StartCommand.class)
        .info(
            "the node is up: version {}, peer {}, data in '{}'{}{}{}",
            Version.text(),
            node.replica().peerId(),
            node.folder(),
            addresses.isEmpty() ? "" : ", peers dial " + String.join(" ", addresses),
            http.address().map(at -> ", HTTP at " + at).orElse(""),
            metrics.address().map(at -> ", metrics at " + at).orElse(""));
    Json.print(
        Json.object(
            "peerId", node.replica().peerId().toString(),
            "listen", addresses,
            "http", http.address().map(HostPort::toString)));
  }
}
