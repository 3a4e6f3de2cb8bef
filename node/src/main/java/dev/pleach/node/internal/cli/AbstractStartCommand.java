package dev.pleach.node.internal.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.inspector.internal.http.NamedDatabases;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.HostPort;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.internal.cli.console.JoinProgress;
import dev.pleach.node.internal.cli.options.EncryptOptions;
import dev.pleach.node.internal.cli.options.HostOptions;
import dev.pleach.node.internal.cli.options.HttpOptions;
import dev.pleach.node.internal.cli.options.LogOptions;
import dev.pleach.node.internal.cli.options.MetricsOptions;
import dev.pleach.node.internal.cli.options.PeerOptions;
import dev.pleach.node.internal.cli.options.StoreOptions;
import dev.pleach.node.internal.log.Log;
import dev.pleach.node.internal.runtime.Counters;
import dev.pleach.node.internal.runtime.DataDirectory;
import dev.pleach.node.internal.runtime.NodeAdapters;
import dev.pleach.node.internal.runtime.NodeRuntime;
import dev.pleach.node.internal.runtime.StoreOpener;
import dev.pleach.node.internal.runtime.Version;
import dev.pleach.node.internal.text.StandardOutput;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.Topic;
import dev.pleach.port.support.internal.Stages;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Contains the options and the node lifecycle that {@code start}, {@code join} and {@code sync}
 * share.
 */
abstract class AbstractStartCommand implements Callable<Integer> {
  /** The maximum time from the signal to the exit, even if servers or peers are unreachable. */
  private static final long CLOSING_SECONDS_MAX = 8;

  private static final long PUBLISHING_SECONDS_MAX = 70;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description =
          "The data directory, which contains the keys, the blocks and all other data."
              + " Created if needed. Default: 'pleach' in the user's application data folder.")
  private @Nullable Path data;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "The settings file. Each line has an option name without dashes, =, and the"
              + " value. Options on the command line override the file. Default:"
              + " pleach.properties in the data directory.")
  @SuppressWarnings("UnusedVariable") // SettingsFile reads the option
  private @Nullable Path config;

  @Mixin private EncryptOptions encryption = new EncryptOptions();
  @Mixin private PeerOptions network = new PeerOptions();
  @Mixin private StoreOptions storeOptions = new StoreOptions();
  @Mixin private HttpOptions http = new HttpOptions();
  @Mixin private HostOptions hosting = new HostOptions();
  @Mixin private MetricsOptions metrics = new MetricsOptions();

  @Mixin
  @SuppressWarnings("UnusedVariable") // SettingsFile applies the options
  private LogOptions log = new LogOptions();

  private final Counters counters = new Counters();

  private volatile boolean hasPrintedStartup;
  private volatile boolean isOpening;

  @Override
  public Integer call() throws InterruptedException {
    return run(Optional.empty());
  }

  /** Runs the node. If there is an invite, the node first joins the database of the invite. */
  final int run(Optional<Invite> invite) throws InterruptedException {
    invite.filter(link -> !link.signals().isEmpty()).ifPresent(network::addDiscoveryFromInvite);
    network.check();
    http.check();
    hosting.check(network.isServer());
    DataDirectory directory = encryption.open(folder());
    List<Topic> topics = network.topics();
    CompletableFuture<StopReason> stopRequest = new CompletableFuture<>();
    CountDownLatch closed = new CountDownLatch(1);
    AtomicBoolean isCleanStop = new AtomicBoolean();
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(() -> stopOnSignal(stopRequest, closed, isCleanStop), "pleach-shutdown"));
    try {
      metrics.open(counters);
      StopReason stopReason = serve(directory, topics, invite, stopRequest);
      while (stopReason.isToRestart()) {
        Log.report(Level.INFO, stopReason.restart().orElseThrow());
        stopReason = serve(directory, topics, Optional.empty(), stopRequest);
      }
      isCleanStop.set(true);
    } finally {
      metrics.close();
      closed.countDown();
    }
    return 0;
  }

  /** Opens the node without its HTTP servers, runs a task, and closes the node. */
  final void runOnce(Consumer<NodeRuntime> task) {
    if (!Files.isDirectory(folder()) && network.peers().isEmpty()) {
      throw new Failures.BadInputException(
          folder() + " does not exist: check --data, or join a database first with 'pleach join'");
    }
    network.check();
    hosting.check(network.isServer());
    try (NodeRuntime node =
        NodeRuntime.open(
            encryption.open(folder()),
            parts(),
            network.peers(),
            network.topics(),
            this::applyOptions,
            counters)) {
      configure(node);
      storeOptions.storages().forEach(node::syncThrough);
      task.accept(node);
    }
  }

  /**
   * The reason why a node stops.
   *
   * @param failure the error that the node cannot recover from, if any
   * @param restart the reason for restarting the node, or empty if the node is not restarted
   */
  private record StopReason(Optional<Throwable> failure, Optional<String> restart) {
    static final StopReason REQUESTED = new StopReason(Optional.empty(), Optional.empty());
    static final StopReason DISK_SPACE_RECOVERED =
        toRestart("the disk has free space again, so the node restarts and accepts changes");
    static final StopReason STORE_RELEASED =
        toRestart(
            "the node has released its store, so the node restarts and opens the store again");

    static StopReason toRestart(String reason) {
      return new StopReason(Optional.empty(), Optional.of(reason));
    }

    boolean isToRestart() {
      return restart.isPresent();
    }
  }

  /** Runs a node until a stop is requested, the node fails, or the node must restart. */
  private StopReason serve(
      DataDirectory directory,
      List<Topic> topics,
      Optional<Invite> invite,
      CompletableFuture<StopReason> stopRequest)
      throws InterruptedException {
    CompletableFuture<StopReason> stopReason = new CompletableFuture<>();
    Stages.onResult(stopRequest, stopReason::complete);
    isOpening = true;
    if (stopRequest.isDone()) {
      return StopReason.REQUESTED;
    }
    try (NodeRuntime node =
        NodeRuntime.open(
            directory, parts(), network.peers(), topics, this::applyOptions, counters)) {
      isOpening = false;
      Stages.ignore(
          node.replica()
              .failure()
              .thenAccept(
                  error -> {
                    if (error instanceof OutOfMemoryError) {
                      OutOfMemoryWatchdog.halt();
                    }
                    stopReason.complete(new StopReason(Optional.of(error), Optional.empty()));
                  }));
      Stages.ignore(
          node.diskSpaceRecovered()
              .thenRun(() -> stopReason.complete(StopReason.DISK_SPACE_RECOVERED)));
      Stages.ignore(
          node.storeReleased().thenRun(() -> stopReason.complete(StopReason.STORE_RELEASED)));
      configure(node);
      invite.ifPresent(link -> join(node, link));
      storeOptions.storages().forEach(node::syncThrough);
      StopReason reason;
      try (AutoCloseable _ = http.open(node)) {
        metrics.watch(node);
        printStartup(node);
        reason = stopReason.get();
        metrics.unwatch(!reason.isToRestart());
        if (!reason.isToRestart()) {
          Log.report(Level.INFO, "stopping");
        }
      } catch (InterruptedException | RuntimeException e) {
        throw e;
      } catch (Exception e) {
        throw new IllegalStateException("closing the HTTP server failed", e);
      }
      if (reason.failure().isPresent()) {
        throw new Failures.FailedException(
            "the node stopped after an error and must be restarted: " + reason.failure().get());
      }
      return reason;
    }
  }

  /**
   * Waits until the node is closed, and returns false on timeout. The timeout is longer with IPFS,
   * because publishing can take a minute.
   */
  private boolean isClosedInTime(CountDownLatch closed) {
    boolean publishes =
        storeOptions.storages().stream().anyMatch(address -> address.startsWith("ipfs:"));
    try {
      return closed.await(
          publishes ? PUBLISHING_SECONDS_MAX : CLOSING_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /**
   * Stops the node when the JVM shuts down. After an orderly stop by a signal, halts the JVM with
   * exit code 0. Without the halt, the JVM exits with 128 plus the signal number, which is right
   * for a node that was never up.
   */
  private void stopOnSignal(
      CompletableFuture<StopReason> stopRequest, CountDownLatch closed, AtomicBoolean isCleanStop) {
    boolean isBySignal = closed.getCount() > 0;
    stopRequest.complete(StopReason.REQUESTED);
    if (isBySignal && isOpening) { // Nothing is open yet, and a standby may wait forever.
      if (hasPrintedStartup || counters.isStandby()) {
        Runtime.getRuntime().halt(0);
      }
      Log.report(Level.WARN, "stopped by a signal before the node was up");
      return;
    }
    if (!isClosedInTime(closed)) {
      Log.report(
          Level.WARN,
          "the node did not stop in time and is terminated; acknowledged writes are safe");
    }
    if (isBySignal && isCleanStop.get()) {
      Runtime.getRuntime().halt(0);
    }
  }

  private PleachOptions.Builder applyOptions(PleachOptions.Builder options) {
    return storeOptions.applyTo(network.applyTo(options));
  }

  private void configure(NodeRuntime node) {
    hosting.terms(network.isServer(), node.peerKey()).ifPresent(node.pleach()::hostFor);
    network.applyRelay(node.pleach());
  }

  private NodeAdapters parts() {
    NodeAdapters.AdapterSpec store = storeOptions.store();
    if (hosting.isEnabled(network.isServer())) {
      store = new StoreOpener(DataDirectory.of(folder()), store).specForHost();
    }
    return new NodeAdapters(store, network.transports(), network.listen(), network::relayTokens);
  }

  private Path folder() {
    return Optional.ofNullable(data).orElseGet(DataDirectory::defaultPath);
  }

  /** Returns the patterns of the collections to sync from the joined database. */
  Optional<List<String>> syncedCollections() {
    return Optional.empty();
  }

  /** Returns the local name for the joined database. */
  Optional<String> databaseName() {
    return Optional.empty();
  }

  private void join(NodeRuntime node, Invite invite) {
    Database database =
        NamedDatabases.join(
            node.pleach(), databaseName(), invite, () -> node.join(invite, syncedCollections()));
    Log.report(
        Level.INFO,
        (database.isPrivate() ? "looking" : "joined, and looking")
            + " for peers; the data is in '"
            + folder()
            + "', and 'pleach start' can resume from that directory");
    if (invite.peers().isEmpty()
        && !node.usesWebRtc()
        && network.peers().isEmpty()
        && storeOptions.storages().isEmpty()) {
      Log.report(
          Level.WARN,
          "the invite contains no peer address: specify a peer with --peer, a signalling server"
              + " with --signal or a remote storage with --via, or let a peer dial this node");
    }
    if (database.isPrivate()) {
      JoinProgress.watch(database, invite);
      return;
    }
    Stages.ignore(
        node.replica()
            .awaitInSync()
            .thenRun(
                () ->
                    Log.report(
                        Level.INFO,
                        "up to date; collections: "
                            + String.join(", ", database.localCollections()))));
  }

  private void printStartup(NodeRuntime node) {
    if (hasPrintedStartup) {
      return;
    }
    hasPrintedStartup = true;
    List<String> addresses =
        node.replica().listenAddresses().stream().map(PeerAddress::text).toList();
    // The logger is not a constant, because SLF4J selects its provider when the first logger is
    // created, and the logging options must be applied before that.
    LoggerFactory.getLogger(StartCommand.class)
        .info(
            "the node is up: version {}, peer {}, data in '{}'{}{}{}",
            Version.text(),
            node.replica().peerId(),
            node.folder(),
            addresses.isEmpty() ? "" : ", peers dial " + String.join(" ", addresses),
            http.describe(node),
            metrics.address().map(at -> ", metrics at " + at).orElse(""));
    ObjectNode startup =
        Json.node(
            "peerId",
            node.replica().peerId().toString(),
            "listen",
            addresses,
            "http",
            http.address().map(HostPort::toString));
    network
        .serverRelay(node.peerKey())
        .map(relay -> relay.text() + "/host-token/" + hosting.serverToken(node.peerKey()))
        .ifPresent(server -> startup.put("server", server));
    StandardOutput.printStartupLine(startup);
  }
}
