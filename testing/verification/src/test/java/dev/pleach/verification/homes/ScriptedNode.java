package dev.pleach.verification.homes;

import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.adapter.libp2p.Libp2pOptions;
import dev.pleach.adapter.libp2p.Libp2pOptions.Limit;
import dev.pleach.adapter.libp2p.internal.host.Libp2pTransport;
import dev.pleach.adapter.libp2p.internal.host.Switch;
import dev.pleach.adapter.libp2p.internal.mdns.MdnsDiscovery;
import dev.pleach.adapter.libp2p.internal.stream.Link;
import dev.pleach.dag.DatabaseId;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.port.Entropy;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Store;
import dev.pleach.port.Ticker;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Runs a node that tests start on a host of the {@link VirtualInternet} and control with commands.
 * The arguments are {@code relay|peer|neighbour ADDRESS… LIMIT=VALUE…}. A {@code neighbour}
 * discovers other nodes on its local network. The program reads one command per line, and prints
 * one response line for each.
 */
final class ScriptedNode {
  static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final Switch host;
  private final Pleach pleach;
  private Optional<Collection> todos = Optional.empty();

  private ScriptedNode(Switch host, Pleach pleach) {
    this.host = host;
    this.pleach = pleach;
  }

  public static void main(String[] arguments) throws IOException {
    KeyStore keys = InMemKeyStore.create();
    Libp2pOptions baseOptions = options(List.of(arguments).subList(1, arguments.length));
    Libp2pOptions options = arguments[0].equals("relay") ? baseOptions.asRelay() : baseOptions;
    Switch host =
        new Switch(keys.peerKey(), options, Entropy.system(), Ticker.system(), System.err::println);
    Optional<MdnsDiscovery> mdns =
        arguments[0].equals("neighbour")
            ? Optional.of(
                MdnsDiscovery.create(
                    new PeerId(keys.peerKey().publicKey()),
                    host::listening,
                    Entropy.system(),
                    Ticker.system()))
            : Optional.empty();
    try (Store store = InMemStore.create();
        Pleach pleach =
            Pleach.open(
                PleachOptions.builder(store, keys)
                    .transport(new Libp2pTransport(host, options, mdns))
                    .build())) {
      new ScriptedNode(host, pleach).serve();
    }
  }

  private static Libp2pOptions options(List<String> arguments) {
    PeerAddress[] listen =
        arguments.stream()
            .filter(argument -> argument.startsWith("/"))
            .map(PeerAddress::new)
            .toArray(PeerAddress[]::new);
    Libp2pOptions options = Libp2pOptions.defaults().withListen(listen);
    for (String argument : arguments) {
      String[] limit = argument.split("=");
      if (limit.length == 2) {
        options = options.withLimit(Limit.valueOf(limit[0]), Integer.parseInt(limit[1]));
      }
    }
    return options;
  }

  private void serve() throws IOException {
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      String[] words = line.split(" ");
      System.out.println(execute(words[0], words[words.length - 1], words));
    }
  }

  private String execute(String command, String lastArgument, String[] words) throws IOException {
    return switch (command) {
      case "addresses" -> String.join(" ", addresses());
      case "await-address" ->
          String.valueOf(
              until(() -> addresses().stream().anyMatch(a -> a.startsWith(lastArgument))));
      case "create" -> create();
      case "join" -> join(lastArgument);
      case "follow" -> {
        pleach.replica().addReplicator(new PeerAddress(lastArgument));
        yield "done";
      }
      case "write" -> write(words);
      case "await-count" -> {
        boolean isComplete = until(() -> String.valueOf(count()).equals(lastArgument));
        yield isComplete ? lastArgument : String.valueOf(count());
      }
      case "read" -> read(lastArgument);
      case "path" -> path(lastArgument);
      case "link" ->
          link(lastArgument).map(link -> "link-" + System.identityHashCode(link)).orElse("none");
      case "await-path" -> String.valueOf(until(() -> path(lastArgument).equals(words[1])));
      case "await-reserved" -> String.valueOf(until(host::isReserved));
      case "dump" -> dump(lastArgument);
      default -> throw new IllegalArgumentException(command);
    };
  }

  private List<String> addresses() {
    return pleach.replica().listenAddresses().stream().map(PeerAddress::text).toList();
  }

  private String create() {
    Database database = ApiBridge.createDatabase(pleach);
    todos = Optional.of(database.createCollection("todos"));
    return database.address();
  }

  private String join(String address) {
    Database database = pleach.joinDatabase(DatabaseId.parse(address));
    todos = Optional.of(database.awaitCollection("todos", TIMEOUT));
    return "done";
  }

  private int count() {
    return todos.orElseThrow().find(Filter.all()).toList().size();
  }

  private String write(String[] ids) {
    Stream.of(ids)
        .skip(1)
        .map(id -> Document.of("_id", id).with("title", "water " + id))
        .forEach(todos.orElseThrow()::insertOne);
    return "done";
  }

  private String read(String id) {
    Collection all = todos.orElseThrow();
    boolean isFound = until(() -> !all.find(Filter.eq("_id", id)).toList().isEmpty());
    return isFound ? all.find(Filter.eq("_id", id)).toList().get(0).toString() : "missing";
  }

  /**
   * Returns whether the connection to the peer is {@code relayed} or {@code direct}, or {@code
   * none}.
   */
  private String path(String peer) {
    return link(peer).map(link -> link.isRelayed() ? "relayed" : "direct").orElse("none");
  }

  private Optional<Link> link(String peer) {
    return pleach.replica().status().toCompletableFuture().join().peers().stream()
        .filter(status -> status.peer().toString().equals(peer))
        .flatMap(status -> host.link(status.peer()).stream())
        .findFirst();
  }

  /** Writes a heap dump of this process to a file. */
  private static String dump(String file) throws IOException {
    ManagementFactory.getPlatformMXBean(com.sun.management.HotSpotDiagnosticMXBean.class)
        .dumpHeap(file, false);
    return "done";
  }

  /**
   * Returns whether the condition became true in time. This program runs outside JUnit, so the
   * defaults that the tests share do not apply.
   */
  static boolean until(Callable<Boolean> condition) {
    try {
      await()
          .atMost(TIMEOUT)
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(1))
          .pollInSameThread()
          .dontCatchUncaughtExceptions()
          .until(condition);
      return true;
    } catch (ConditionTimeoutException e) {
      return false;
    }
  }
}
