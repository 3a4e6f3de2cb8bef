package dev.pleach.node.internal.runtime;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Digest;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.node.internal.text.Failures;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.StorageException;
import dev.pleach.port.Topic;
import dev.pleach.port.Transport;
import dev.pleach.replica.PoolListener;
import dev.pleach.replica.PoolOptions;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ReplicationPool;
import dev.pleach.replica.StorageStatus;
import dev.pleach.replica.StorageSync;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A whole node in this process: the one place where ports and adapters are put together. */
public final class NodeRuntime implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NodeRuntime.class);

  /** Most of a reason that is logged. */
  private static final int REASON_CHARS_MAX = 500;

  private final Path folder;
  private final Counters counters;
  private final WatchedStore store;
  private final PleachOptions options;
  private final Pleach pleach;
  private final List<ReplicationPool> pools;
  private final List<String> signals;
  private final List<StorageSync> storages = new CopyOnWriteArrayList<>();

  private NodeRuntime(
      Path folder,
      Counters counters,
      WatchedStore store,
      PleachOptions options,
      Pleach pleach,
      List<ReplicationPool> pools,
      List<String> signals) {
    this.folder = folder;
    this.counters = counters;
    this.store = store;
    this.options = options;
    this.pleach = pleach;
    this.pools = pools;
    this.signals = signals;
  }

  /**
   * Opens a node on a data directory.
   *
   * @param peers whom it stays connected to while it runs
   */
  public static NodeRuntime open(Path data, NodeParts parts, List<PeerAddress> peers) {
    return open(data, parts, peers, List.of());
  }

  /**
   * Opens a node on a data directory.
   *
   * @param topics under which it replicates with everybody while it runs
   */
  public static NodeRuntime open(
      Path data, NodeParts parts, List<PeerAddress> peers, List<Topic> topics) {
    return open(DataDirectory.of(data), parts, peers, topics, UnaryOperator.identity());
  }

  /**
   * Opens a node on a data directory.
   *
   * @param choices sets what else the user has chosen
   */
  public static NodeRuntime open(
      DataDirectory directory,
      NodeParts parts,
      List<PeerAddress> peers,
      List<Topic> topics,
      UnaryOperator<PleachOptions.Builder> choices) {
    return open(directory, parts, peers, topics, choices, new Counters());
  }

  /** As above, and goes on counting where an earlier node of this process has ended. */
  public static NodeRuntime open(
      DataDirectory directory,
      NodeParts parts,
      List<PeerAddress> peers,
      List<Topic> topics,
      UnaryOperator<PleachOptions.Builder> choices,
      Counters counters) {
    parts.checkAddresses();
    directory.requireOwn();
    WatchedStore store =
        new WatchedStore(parts.openStore(directory, counters::setStandby), directory.path());
    try {
      KeyStore keys = directory.keys();
      PleachOptions.Builder options =
          choices.apply(PleachOptions.builder(new CountedStore(store, counters), keys));
      if (parts.isInDirectory()) {
        options.roomForAttachments(directory::hasRoomToSpare);
      }
      List<Transport> transports = parts.transports(keys);
      if (!topics.isEmpty() && transports.stream().noneMatch(NodeRuntime::findsPeers)) {
        throw new Failures.BadInputException(
            "--topic needs a transport that finds peers: libp2p without --no-pubsub, or WebRTC, which"
                + " --signal URL adds");
      }
      transports.forEach(one -> options.transport(new CountedTransport(one, counters)));
      PleachOptions chosen = options.build();
      Pleach pleach = Pleach.open(chosen);
      try {
        var unused = pleach.replica().watchProblems(Runnable::run, counters::add);
        peers.forEach(peer -> stayConnected(pleach.replica(), peer));
        return new NodeRuntime(
            directory.path(),
            counters,
            store,
            chosen,
            pleach,
            gather(pleach.replica(), topics),
            parts.signals());
      } catch (RuntimeException e) {
        pleach.close();
        throw e;
      }
    } catch (RuntimeException e) {
      store.close();
      throw e;
    }
  }

  private static boolean findsPeers(Transport transport) {
    return transport.discovery().isPresent() || transport.broadcaster().isPresent();
  }

  private static void stayConnected(Replica replica, PeerAddress peer) {
    replica.stayConnected(dialable(replica, peer)).toCompletableFuture().join();
  }

  /**
   * Returns the address of a peer as a user gave it.
   *
   * @throws Failures.BadInputException if no transport of this node can dial it
   */
  public static PeerAddress dialable(Replica replica, PeerAddress peer) {
    if (!replica.canDial(peer)) {
      throw new Failures.BadInputException(
          "'"
              + peer
              + "' is not an address that this node can dial: give one such as /ip4/192.168.1.2/tcp/4001,"
              + " or RELAY/p2p-circuit/p2p/PEER through a relay");
    }
    return peer;
  }

  private static List<ReplicationPool> gather(Replica replica, List<Topic> topics) {
    return IntStream.range(0, topics.size())
        .mapToObj(i -> gather(replica, topics.get(i), i + 1))
        .toList();
  }

  /**
   * What goes wrong in a topic is said, or a wrong token would show in {@code client status} alone.
   * Topics may be secrets, so it is named by its place on the command line.
   */
  private static ReplicationPool gather(Replica replica, Topic topic, int number) {
    ReplicationPool pool = replica.replicate(topic, PoolOptions.defaults());
    pool.subscribe(
        new PoolListener() {
          @Override
          public void failed(Optional<PeerId> peer, String reason) {
            if (peer.isEmpty()) { // of peers, who may be many, `client status` tells
              LOG.info("looking for peers of --topic no. {}: {}", number, shortened(reason));
            }
          }
        });
    return pool;
  }

  /** The words may be a stranger's. */
  private static String shortened(String reason) {
    String line = reason.replaceAll("\\p{Cntrl}", " ");
    return line.substring(0, Math.min(line.length(), REASON_CHARS_MAX));
  }

  /** Returns the topic under which an invite gathers its peers over WebRTC. */
  public static Topic topic(Invite invite) {
    return invite.topic().orElseGet(() -> topic(invite.database()));
  }

  /** Whoever has the database's address knows it, and nobody else does. */
  private static Topic topic(DatabaseId database) {
    return new Topic(Digest.sha256(database.address().getBytes(StandardCharsets.UTF_8)).hex());
  }

  /** Returns an invite to a database, with the signalling servers of this node. */
  public Invite invite(Database database) {
    return withSignals(database.invite());
  }

  /** Returns an invite with the signalling servers of this node. */
  public Invite withSignals(Invite invite) {
    Optional<Topic> topic = pools.stream().map(ReplicationPool::topic).findFirst();
    return signals.isEmpty()
        ? invite
        : new Invite(invite.database(), invite.peers(), signals, topic, invite.secret());
  }

  /**
   * Joins the database of an invite.
   *
   * @throws Failures.BadInputException if its peers are met over WebRTC and this node is not there
   */
  public Database join(Invite invite) {
    return join(invite, Optional.empty());
  }

  /** As above, and sets which of its collections are kept. */
  public Database join(Invite invite, Optional<List<String>> kept) {
    boolean isNobodyDialled = invite.peers().stream().noneMatch(replica()::canDial);
    if (isNobodyDialled && !invite.signals().isEmpty() && signals.isEmpty()) {
      throw new Failures.BadInputException(
          "the peers of this invite are reached over WebRTC, which this node does not use: use 'pleach join', or"
              + " start the node with --signal "
              + invite.signals().get(0));
    }
    return kept.isPresent() ? pleach.join(invite, "", kept.get()) : pleach.join(invite);
  }

  /**
   * Syncs through a storage from now on.
   *
   * @throws Failures.BadInputException if the address cannot be used
   */
  public void via(String address) {
    try {
      storages.add(pleach.via(address));
    } catch (IllegalArgumentException | StorageException e) {
      throw new Failures.BadInputException("--via: " + e.getMessage());
    }
  }

  /** Returns how it stands with the storages. */
  public List<StorageStatus> storages() {
    return storages.stream().map(StorageSync::status).toList();
  }

  /** Returns how the topics stand that it was opened with. */
  public List<ReplicationPool> pools() {
    return pools;
  }

  /** Returns why nothing can be written any more, or empty. */
  public Optional<String> writesRefused() {
    return store.refusal();
  }

  /** Returns why nothing can be read or written now, as while a database server is away. */
  public Optional<String> storeTrouble() {
    return store.trouble();
  }

  /** Returns the room that the store takes, if it knows. */
  public Optional<Long> storeBytes() {
    return store.bytes().stream().boxed().findAny();
  }

  /** Returns true if the attachments of others are to come here and there is no room for them. */
  public boolean isWaitingForRoom() {
    return options.keepsAttachments() && !options.roomForAttachments().getAsBoolean();
  }

  /**
   * Completes once the disk has room again, after one that was full: opened anew on the same
   * directory, a node writes again.
   */
  public CompletionStage<Void> roomAgain() {
    return store.roomAgain();
  }

  /** Returns the data directory. */
  public Path folder() {
    return folder;
  }

  public Counters counters() {
    return counters;
  }

  /**
   * Completes if a standby may have taken the store over; see {@link
   * dev.pleach.port.Store#givenUp}.
   */
  public CompletionStage<String> storeGivenUp() {
    return store.givenUp();
  }

  public Pleach pleach() {
    return pleach;
  }

  public Replica replica() {
    return pleach.replica();
  }

  /** Makes a database with one collection. */
  public DatabaseId createDatabase(String collection) {
    Database database = pleach.createDatabase();
    database.createCollection(collection);
    return database.id();
  }

  @Override
  public void close() {
    try {
      pleach.close();
    } finally {
      store.close();
    }
  }
}
