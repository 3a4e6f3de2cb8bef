package dev.pleach.node;

import dev.pleach.docdb.Database;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.node.internal.http.AdminApi;
import dev.pleach.node.internal.http.AdminServer;
import dev.pleach.node.internal.runtime.DataDirectory;
import dev.pleach.node.internal.runtime.NamedDatabases;
import dev.pleach.node.internal.runtime.NodeParts;
import dev.pleach.node.internal.runtime.NodeRuntime;
import dev.pleach.node.internal.text.Failures;
import dev.pleach.node.internal.text.HostPort;
import dev.pleach.node.internal.text.Json;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.Settings;
import dev.pleach.port.Topic;
import dev.pleach.port.WebOrigin;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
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

  @Option(
      names = "--listen",
      paramLabel = "MULTIADDR",
      arity = "1..*",
      description =
          "Where peers can connect, such as /ip4/0.0.0.0/tcp/4001; port 0 takes a free"
              + " one. Add /ws for WebSocket. To be reached through a relay, give its address"
              + " and add /p2p-circuit.")
  private List<String> listen = new ArrayList<>();

  @Option(
      names = "--origin",
      paramLabel = "ORIGIN",
      description =
          "Web origins whose pages may connect to a --listen with /ws or /wss, such as"
              + " https://example.org; by default all. May be given several times. Other programs"
              + " than browsers may always connect.")
  private List<WebOrigin> origins = new ArrayList<>();

  @Option(
      names = "--peer",
      paramLabel = "MULTIADDR",
      arity = "1..*",
      description =
          "Peers to stay connected to while running; an address that ends with"
              + " /p2p/<peer id> is used for that peer only.")
  private List<String> peers = new ArrayList<>();

  @Option(
      names = "--relay",
      description =
          "Makes this node a relay for peers that cannot be reached directly, such as"
              + " those behind routers. They add /p2p-circuit to its address, and --listen"
              + " there.")
  private boolean relay;

  @Option(
      names = "--http",
      paramLabel = "HOST:PORT",
      converter = HostPort.Converter.class,
      description = "Where 'pleach client' can reach the node; by default nowhere.")
  private @Nullable HostPort http;

  @Option(
      names = "--http-token",
      paramLabel = "TOKEN",
      defaultValue = "${env:PLEACH_HTTP_TOKEN}",
      description =
          "Token that clients must send; needed if --http is not loopback. Other users of the"
              + " machine do not see it if it is set as PLEACH_HTTP_TOKEN.")
  private @Nullable String httpToken;

  @Option(names = "--no-p2p", description = "Connects to no peers: a local database.")
  private boolean noP2p;

  @Option(
      names = "--no-pubsub",
      description =
          "Carries no messages under topics, and does not look for peers of its"
              + " databases: connects only to those that --peer and 'client p2p' name.")
  private boolean noPubsub;

  @Option(
      names = "--store",
      paramLabel = "NAME[,KEY=VALUE...]",
      defaultValue = NodeParts.STORE,
      description =
          "Where documents are kept ("
              + NodeParts.STORE
              + "); 'memory' keeps them only"
              + " while the node runs. Other adapters on the class path are found by the name"
              + " of their StoreProvider.")
  private String store = NodeParts.STORE;

  @Option(
      names = "--transport",
      paramLabel = "NAME[,KEY=VALUE...]",
      description =
          "How peers are reached ("
              + NodeParts.TRANSPORT
              + "); may be given several times."
              + " Other adapters on the class path are found by the name of their"
              + " TransportProvider.")
  private List<String> transports = new ArrayList<>();

  @Option(
      names = "--topic",
      paramLabel = "TOPIC",
      description =
          "Syncs with everybody who names the same topic; may be given several times."
              + " Anyone who knows it can find you: choose one that nobody can guess.")
  private List<String> topics = new ArrayList<>();

  @Option(
      names = "--signal",
      paramLabel = "URL",
      description =
          "A signalling server, ws://... or wss://..., where peers of a topic find"
              + " each other for WebRTC; may be given several times, and any one of them is"
              + " enough. See 'pleach signal'.")
  private List<String> signals = new ArrayList<>();

  @Option(
      names = "--via",
      paramLabel = "STORAGE",
      description =
          "Syncs through a storage with others who use it too, even if they are never"
              + " online at the same time: folder:DIR, a folder that a tool such as Dropbox"
              + " or Syncthing syncs between devices, or on a USB stick; s3://BUCKET/PREFIX."
              + " May be given several times.")
  private List<String> storages = new ArrayList<>();

  @Option(
      names = "--attachments",
      paramLabel = "WHICH",
      defaultValue = "ALL",
      description =
          "Which photos and other attachments the node downloads from peers: all (default), or"
              + " asked, only those that somebody opens.")
  private AttachmentsKept attachments = AttachmentsKept.ALL;

  @Option(
      names = "--room",
      paramLabel = "SIZE",
      parameterConsumer = GivenSize.class,
      description =
          "What the store is to take at most, such as 2GB or 500 MiB. Above it attachments go"
              + " that were downloaded, the least recently read first; documents and attachments"
              + " that were stored here always stay.")
  private @Nullable Long roomBytes;

  @Option(
      names = "--collections-max",
      paramLabel = "COUNT",
      description =
          "How many collections of a database may be on this node (4096); further ones are left out.")
  private @Nullable Integer collectionsMax;

  private boolean hasGreeted;

  /** Which attachments of others a node keeps. */
  enum AttachmentsKept {
    /** Those of all documents. */
    ALL,
    /** Those that somebody has read here. */
    ASKED
  }

  @Override
  public Integer call() throws InterruptedException {
    return run(Optional.empty());
  }

  /** Runs the node, and first takes up an invite if there is one. */
  final int run(Optional<Invite> invite) throws InterruptedException {
    invite.filter(link -> !link.signals().isEmpty()).ifPresent(this::meetAsInvited);
    boolean isForPeers =
        Stream.of(listen, peers, transports, topics, signals).anyMatch(list -> !list.isEmpty());
    if (noP2p && (isForPeers || relay)) {
      throw new Failures.BadInputException(
          "--no-p2p cannot be combined with --listen, --peer, --relay, --transport, --topic or --signal");
    }
    if (relay && listen.isEmpty()) {
      throw new Failures.BadInputException("--relay needs a --listen where others can reach it");
    }
    if (!signals.isEmpty() && topics.isEmpty() && peers.isEmpty()) {
      System.err.println("pleach: --signal finds no peers without a --topic");
    }
    if (!origins.isEmpty() && listen.stream().noneMatch(address -> address.contains("/ws"))) {
      System.err.println("pleach: --origin lets in no pages without a --listen with /ws or /wss");
    }
    DataDirectory directory = encryption.open(folder());
    List<Topic> gatherings = topics.stream().map(Topic::new).toList();
    CompletableFuture<Ending> asked = new CompletableFuture<>();
    CountDownLatch closed = new CountDownLatch(1);
    AtomicBoolean isSound = new AtomicBoolean();
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> endOnSignal(asked, closed, isSound), "pleach-shutdown"));
    try {
      Ending ending = serve(directory, gatherings, invite, asked);
      while (ending.isForRoom()) {
        System.err.println(
            "pleach: the disk has room again, so the node restarts and accepts changes");
        ending = serve(directory, gatherings, Optional.empty(), asked);
      }
      isSound.set(true);
    } finally {
      closed.countDown();
    }
    return 0;
  }

  /**
   * Why a node ends.
   *
   * @param failure what it cannot go on after
   * @param isForRoom whether it is to be opened anew, since its disk has room again
   */
  private record Ending(Optional<Throwable> failure, boolean isForRoom) {
    static final Ending ASKED = new Ending(Optional.empty(), false);
    static final Ending FOR_ROOM = new Ending(Optional.empty(), true);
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
    try (NodeRuntime node =
        NodeRuntime.open(directory, parts(), addresses(peers), gatherings, this::choose)) {
      node.replica()
          .failure()
          .thenAccept(
              error -> {
                if (error instanceof OutOfMemoryError) {
                  HeapWatch.end();
                }
                ending.complete(new Ending(Optional.of(error), false));
              });
      node.roomAgain().thenRun(() -> ending.complete(Ending.FOR_ROOM));
      invite.ifPresent(link -> join(node, link));
      storages.forEach(node::via);
      Ending why;
      try (AutoCloseable face = openFace(node)) {
        why = ending.get();
        if (!why.isForRoom()) {
          System.err.println("pleach: ending");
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
    boolean publishes = storages.stream().anyMatch(address -> address.startsWith("ipfs:"));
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
    if (!isClosedInTime(closed)) {
      System.err.println(
          "pleach: the node does not stop in time and is ended; what was acknowledged is safe");
    }
    if (isBySignal && isSound.get()) {
      Runtime.getRuntime().halt(0);
    }
  }

  /** Over WebRTC peers are met by a topic, not by an address. */
  private void meetAsInvited(Invite invite) {
    signals = Stream.concat(signals.stream(), invite.signals().stream()).toList();
    topics =
        Stream.concat(topics.stream(), Stream.of(NodeRuntime.topic(invite).text()))
            .distinct()
            .toList();
  }

  private PleachOptions.Builder choose(PleachOptions.Builder options) {
    Optional.ofNullable(roomBytes).ifPresent(options::roomBytesMax);
    Optional.ofNullable(collectionsMax).ifPresent(options::collectionsMax);
    return options.findsPeers(!noPubsub).keepsAttachments(attachments == AttachmentsKept.ALL);
  }

  private Path folder() {
    return Optional.ofNullable(data).orElseGet(DataDirectory::usual);
  }

  private NodeParts parts() {
    return new NodeParts(
        NodeParts.Choice.parse("--store", store),
        noP2p ? List.of() : chosenTransports(),
        addresses(listen));
  }

  private List<NodeParts.Choice> chosenTransports() {
    List<NodeParts.Choice> chosen = new ArrayList<>();
    for (String text : transports.isEmpty() ? List.of(NodeParts.TRANSPORT) : transports) {
      chosen.add(NodeParts.Choice.parse("--transport", text));
    }
    if (relay) {
      set(chosen, NodeParts.TRANSPORT, "RELAY", "true");
    }
    if (noPubsub) {
      set(chosen, NodeParts.TRANSPORT, "GOSSIP", "false");
    }
    if (!origins.isEmpty()) {
      set(
          chosen,
          NodeParts.TRANSPORT,
          "ORIGIN",
          origins.stream().map(WebOrigin::text).collect(Collectors.joining("|")));
    }
    if (!signals.isEmpty()) {
      if (chosen.stream().noneMatch(one -> one.name().equals(NodeParts.WEBRTC))) {
        chosen.add(new NodeParts.Choice(NodeParts.WEBRTC, Settings.NONE));
      }
      set(chosen, NodeParts.WEBRTC, "SIGNAL", String.join("|", signals));
    }
    return chosen;
  }

  private static void set(
      List<NodeParts.Choice> chosen, String transport, String setting, String value) {
    chosen.replaceAll(one -> one.name().equals(transport) ? one.with(setting, value) : one);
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
    System.err.println(
        (database.isClosed() ? "pleach: looking" : "pleach: joined, and looking")
            + " for the others; the data is in '"
            + folder()
            + "', and 'pleach start' continues with it");
    if (invite.peers().isEmpty()
        && invite.signals().isEmpty()
        && peers.isEmpty()
        && storages.isEmpty()) {
      System.err.println(
          "pleach: the invite names no peer: name a peer with --peer, a storage with --via,"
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
                    System.err.println(
                        "pleach: up to date; collections: "
                            + String.join(", ", database.collectionsHere())));
  }

  private AutoCloseable openFace(NodeRuntime node) {
    if (http == null) {
      greet(node, Optional.empty());
      return () -> {};
    }
    AdminServer server =
        AdminServer.start(http, new AdminApi(node), Optional.ofNullable(httpToken));
    http = server.address(); // where a node that is opened anew is to be found too
    greet(node, Optional.of(server.address()));
    return () -> {
      if (node.storeTrouble().isPresent()) {
        server.close(Duration.ZERO); // calls that wait for the store would wait in vain
      } else {
        server.close();
      }
    };
  }

  private void greet(NodeRuntime node, Optional<HostPort> face) {
    if (hasGreeted) {
      return;
    }
    hasGreeted = true;
    Json.print(
        Json.object(
            "peerId", node.replica().peerId().toString(),
            "listen", node.replica().listenAddresses().stream().map(PeerAddress::text).toList(),
            "http", face.map(HostPort::toString)));
  }

  private static List<PeerAddress> addresses(List<String> texts) {
    return texts.stream().map(PeerAddress::new).toList();
  }
}
