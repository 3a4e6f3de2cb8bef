package dev.pleach.node.internal.demo;

import dev.pleach.adapter.inmem.SystemPorts;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.UnknownCollectionException;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.HostPort;
import dev.pleach.node.internal.runtime.NodeAdapters;
import dev.pleach.node.internal.runtime.NodeRuntime;
import dev.pleach.node.signal.SignalOptions;
import dev.pleach.node.signal.SignalServer;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Settings;
import dev.pleach.replica.PoolListener;
import dev.pleach.replica.PoolOptions;
import dev.pleach.replica.ReplicationPool;
import dev.pleach.replica.Subscription;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Demonstrates in-process nodes that share a todo list. Each node serves a web page. */
public final class WebDemo implements AutoCloseable {
  private static final String TODOS = "todos";
  private static final Duration JOIN_TIMEOUT = Duration.ofMinutes(2);

  private final Path folder;
  private final InetAddress host;
  private final List<AutoCloseable> resources = new ArrayList<>();
  private final List<TodoPage> pages = new ArrayList<>();

  public WebDemo(Path folder, InetAddress host) {
    this.folder = folder;
    this.host = host;
  }

  /** Starts two nodes that connect to each other over the named transport. */
  public void startTwo(String transport, List<String> servers) {
    List<String> signals =
        transport.equals(NodeAdapters.WEBRTC) && servers.isEmpty()
            ? List.of(signalServer())
            : servers;
    NodeRuntime alice = node("alice", transport, signals);
    Database database = ApiBridge.createDatabase(alice.pleach());
    Collection todos = database.createCollection(TODOS);
    Invite invite = alice.withSignals(new Invite(database.id(), alice.replica().listenAddresses()));
    page("alice", database, todos, pool(alice, invite, List.of()), invite);
    join("bob", invite, signals);
  }

  /** Starts one node that joins the todo list of an invite. */
  public void join(String name, Invite invite) {
    join(name, invite, invite.signals());
  }

  /** Joins with the given addresses of signalling servers, which may contain tokens. */
  private void join(String name, Invite invite, List<String> signals) {
    NodeRuntime node =
        node(name, signals.isEmpty() ? NodeAdapters.TRANSPORT : NodeAdapters.WEBRTC, signals);
    Database database = node.pleach().joinDatabase(invite.database());
    ReplicationPool pool = pool(node, invite, invite.peers());
    page(name, database, awaitList(database, pool), pool, invite);
  }

  /**
   * Waits for the todo list. Prints each discovery failure immediately instead of after the
   * timeout.
   */
  private static Collection awaitList(Database database, ReplicationPool pool) {
    Set<String> reasons = Collections.synchronizedSet(new LinkedHashSet<>());
    PoolListener listener =
        new PoolListener() {
          @Override
          public void failed(Optional<PeerId> peer, String reason) {
            if (reasons.add(reason)) {
              System.err.println("pleach: " + reason + "; trying again");
            }
          }
        };
    try (Subscription _ = pool.subscribe(listener)) {
      return database.awaitCollection(TODOS, JOIN_TIMEOUT);
    } catch (UnknownCollectionException _) {
      throw new Failures.FailedException(
          "no peer delivered the list within "
              + JOIN_TIMEOUT.toSeconds()
              + " s; check that a node with the list is running and reachable. "
              + String.join("; ", reasons));
    }
  }

  private String signalServer() {
    SignalServer server =
        SignalServer.start(
            SignalOptions.on(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
            SystemPorts.entropy(),
            () -> Instant.now().getEpochSecond());
    register(server);
    return server.url();
  }

  private NodeRuntime node(String name, String transport, List<String> signals) {
    boolean isWebRtc = transport.equals(NodeAdapters.WEBRTC);
    Settings settings =
        isWebRtc ? Settings.NONE.with("SIGNAL", String.join("|", signals)) : Settings.NONE;
    String address = host.getHostAddress();
    String family = address.contains(":") ? "/ip6/" : "/ip4/";
    NodeAdapters chosen =
        new NodeAdapters(
            new NodeAdapters.AdapterSpec(NodeAdapters.STORE, Settings.NONE),
            List.of(new NodeAdapters.AdapterSpec(transport, settings)),
            isWebRtc ? List.of() : List.of(new PeerAddress(family + address + "/tcp/0")));
    NodeRuntime node = NodeRuntime.open(folder.resolve(name), chosen, List.of());
    register(node);
    return node;
  }

  private static ReplicationPool pool(NodeRuntime node, Invite invite, List<PeerAddress> fixed) {
    return node.replica()
        .replicate(NodeRuntime.topic(invite), PoolOptions.defaults().withFixed(fixed));
  }

  private void page(
      String name, Database database, Collection todos, ReplicationPool pool, Invite invite) {
    TodoPage page =
        TodoPage.start(
            new InetSocketAddress(host, 0),
            name,
            database,
            todos,
            pool,
            invite,
            SystemPorts.entropy());
    register(page);
    pages.add(page);
  }

  /** Returns the pages, in the order in which the nodes were started. */
  public List<TodoPage> pages() {
    return List.copyOf(pages);
  }

  /**
   * Registers a resource that is closed with the demo. Resources are closed in reverse order of
   * registration.
   */
  public synchronized void register(AutoCloseable resource) {
    resources.add(resource);
  }

  private synchronized List<AutoCloseable> removeResources() {
    List<AutoCloseable> taken = new ArrayList<>(resources);
    resources.clear();
    Collections.reverse(taken);
    return taken;
  }

  /**
   * Closes the pages, the nodes and the server in reverse order. A failure to close one resource
   * does not prevent closing the others.
   *
   * <p>Any thread may call this method. A thread that is still waiting for the todo list is woken.
   *
   * @throws IllegalStateException if a resource failed to close; each failure is a suppressed
   *     exception
   */
  @Override
  public void close() {
    IllegalStateException failed = new IllegalStateException("closing the demo failed");
    for (AutoCloseable resource : removeResources()) {
      try {
        resource.close();
      } catch (Exception e) {
        failed.addSuppressed(e); // the remaining resources are still closed
      }
    }
    if (failed.getSuppressed().length > 0) {
      throw failed;
    }
  }

  /** Resolves the address on which pages are served. The default is 127.0.0.1. */
  public static InetAddress host(Optional<String> name) {
    return new HostPort(name.orElse("127.0.0.1"), 0).resolve().getAddress();
  }
}
