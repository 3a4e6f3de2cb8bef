package dev.pleach.adapter.libp2p.internal.gossip;

import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.PeerId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Routes GossipSub messages without performing I/O. The inputs are heartbeats and RPCs from
 * neighbours. The outputs are RPCs to neighbours and messages for local subscribers. Not
 * thread-safe.
 *
 * <p>A locally published message is sent to every neighbour that subscribes to its topic. A
 * received message is forwarded to the topic's <em>mesh</em>, which consists of the neighbours that
 * this node has grafted and the neighbours that have grafted this node. The other subscribers, and
 * neighbours whose send queue was full, are offered the message id at the next heartbeats. They
 * request the message if they have missed it.
 *
 * <p>A host with many neighbours is the only neighbour of most of them, and may have a separate
 * topic of <em>hints</em> for each small group of them. The host announces such a topic only to the
 * topic's subscribers, and each subscriber receives a bounded share of the messages. Otherwise the
 * work would grow with the square of the number of neighbours.
 *
 * @see <a href="https://github.com/libp2p/specs/blob/master/pubsub/gossipsub">GossipSub 1.0,
 *     1.1</a>
 */
final class GossipRouter {
  /**
   * The interval between two heartbeats. Backoffs, which are given in seconds, are counted in
   * heartbeats.
   */
  static final int HEARTBEAT_MILLIS = 1_000;

  /** The target number of neighbours in a mesh. */
  static final int MESH_TARGET = 6;

  /** The mesh size below which more neighbours are grafted. */
  static final int MESH_LOW = 4;

  /**
   * The number of neighbours outside the mesh that are offered messages. A quarter of those
   * neighbours is used if that is more.
   */
  static final int OFFER_RECIPIENTS_MIN = 6;

  /** The backoff after a neighbour was pruned. */
  static final int BACKOFF_SECONDS = 60;

  /** The backoff after this node has unsubscribed from a topic. */
  static final int UNSUBSCRIBE_BACKOFF_SECONDS = 10;

  /**
   * The number of heartbeats by which a neighbour's count may differ from the local count during a
   * backoff.
   */
  private static final int CLOCK_SKEW_HEARTBEATS = 2;

  /** The longest backoff that is accepted from a neighbour. */
  static final int BACKOFF_SECONDS_MAX = 3_600;

  /** The number of neighbours up to which hint topics are treated like other topics. */
  static final int UNTHROTTLED_NEIGHBOURS_MAX = 64;

  /** The maximum number of subscriptions that are sent in one RPC. */
  private static final int TOPICS_PER_RPC = 256;

  /** Receives the output of the router. */
  interface Output {
    /**
     * Sends an RPC to a neighbour.
     *
     * @return false if the RPC is dropped, as {@link Rpc#mayBeLost} allows, because the send queue
     *     is full
     */
    boolean send(Neighbour to, Rpc rpc);

    /** Delivers another peer's message to the local subscribers of its topic. */
    void deliver(PeerId from, String topic, byte[] message);
  }

  private final SigningKey identity;
  private final PeerId self;
  private final int maxRelayedTopics;
  private final Random random;
  private final Output output;
  private final Set<Neighbour> neighbours = new LinkedHashSet<>();

  /** The subscribed neighbours of each topic that has any. */
  private final Map<String, Set<Neighbour>> subscribers = new HashMap<>();

  /** The neighbours to forward to, for each topic whose messages this node accepts and forwards. */
  private final Map<String, Set<Neighbour>> meshes = new LinkedHashMap<>();

  /** The topics to which this node itself subscribes. */
  private final Set<String> localTopics = new LinkedHashSet<>();

  /** The locally subscribed topics that are used for hints. */
  private final Set<String> hintTopics = new HashSet<>();

  /**
   * The neighbours to which all hint topics are announced, even if they do not subscribe. The side
   * that dialled always announces its hint topics to the other side.
   */
  private final Set<Neighbour> hintTopicRecipients = new LinkedHashSet<>();

  private final MessageCache cache = new MessageCache();
  private long seqno;
  private long heartbeat;
  private boolean needsHeartbeat;

  /**
   * Creates a router.
   *
   * @param firstSeqno a number greater than all sequence numbers used with this key before: the
   *     time in nanoseconds
   * @param maxRelayedTopics the maximum number of topics without a local subscription whose
   *     messages are forwarded. Such a topic needs at least two subscribed neighbours, whose only
   *     connection may be this relay.
   * @param random the source of randomness for selecting neighbours
   */
  GossipRouter(
      SigningKey identity, long firstSeqno, int maxRelayedTopics, Random random, Output output) {
    this.identity = identity;
    this.self = new PeerId(identity.publicKey());
    this.seqno = firstSeqno;
    this.maxRelayedTopics = maxRelayedTopics;
    this.random = random;
    this.output = output;
  }

  // ---- neighbours

  void addNeighbour(Neighbour neighbour) {
    neighbours.add(neighbour);
    if (neighbour.isDialled() || neighbours.size() <= UNTHROTTLED_NEIGHBOURS_MAX) {
      hintTopicRecipients.add(neighbour);
    }
    List<Rpc.SubscriptionChange> all =
        localTopics.stream()
            .filter(topic -> isAlwaysAnnounced(topic, neighbour))
            .map(topic -> new Rpc.SubscriptionChange(true, topic))
            .toList();
    for (int from = 0; from < all.size(); from += TOPICS_PER_RPC) {
      Rpc.Builder builder = new Rpc.Builder();
      builder.subscriptions.addAll(all.subList(from, Math.min(from + TOPICS_PER_RPC, all.size())));
      send(neighbour, builder);
    }
  }

  private boolean isAlwaysAnnounced(String topic, Neighbour neighbour) {
    return localTopics.contains(topic)
        && (hintTopicRecipients.contains(neighbour) || !hintTopics.contains(topic));
  }

  /**
   * Returns the neighbours to notify when this node subscribes to or unsubscribes from the topic.
   */
  private Collection<Neighbour> subscriptionRecipients(String topic) {
    if (!hintTopics.contains(topic)) {
      return neighbours;
    }
    Set<Neighbour> recipients = new LinkedHashSet<>(hintTopicRecipients);
    recipients.addAll(subscribers(topic));
    return recipients;
  }

  private boolean isThrottled(String topic) {
    return neighbours.size() > UNTHROTTLED_NEIGHBOURS_MAX && hintTopics.contains(topic);
  }

  void removeNeighbour(Neighbour neighbour) {
    neighbours.remove(neighbour);
    needsHeartbeat = true;
    hintTopicRecipients.remove(neighbour);
    List.copyOf(neighbour.topics()).forEach(topic -> removeSubscriber(neighbour, topic));
    meshes.values().forEach(mesh -> mesh.remove(neighbour));
  }

  private Set<Neighbour> subscribers(String topic) {
    return subscribers.getOrDefault(topic, Set.of());
  }

  private void removeSubscriber(Neighbour neighbour, String topic) {
    neighbour.removeTopic(topic);
    subscribers.computeIfPresent(
        topic, (_, all) -> all.remove(neighbour) && all.isEmpty() ? null : all);
    Set<Neighbour> mesh = meshes.get(topic);
    if (mesh != null) {
      mesh.remove(neighbour);
      if (!localTopics.contains(topic) && !isRelayedTopic(topic)) {
        leaveMesh(topic, subscribers(topic));
      }
    }
  }

  // ---- local operations

  void subscribe(String topic) {
    if (localTopics.add(topic)) {
      joinMesh(topic, subscriptionRecipients(topic));
    }
  }

  void subscribeToHints(String topic) {
    if (!localTopics.contains(topic)) {
      hintTopics.add(topic);
    }
    subscribe(topic);
  }

  void unsubscribe(String topic) {
    if (localTopics.remove(topic) && !isRelayedTopic(topic)) {
      leaveMesh(topic, subscriptionRecipients(topic));
    }
    hintTopics.remove(topic);
  }

  /**
   * Returns whether this node, as a relay, forwards the messages of a topic to which it does not
   * subscribe.
   */
  private boolean isRelayedTopic(String topic) {
    int others = meshes.size() - localTopics.size() - (meshes.containsKey(topic) ? 1 : 0);
    return subscribers(topic).size() > 1 && others < maxRelayedTopics;
  }

  private void joinMesh(String topic, Collection<Neighbour> recipients) {
    meshes.computeIfAbsent(topic, _ -> new LinkedHashSet<>());
    List<Neighbour> grafted = fillMesh(topic);
    for (Neighbour neighbour : recipients) {
      Rpc.Builder builder = new Rpc.Builder();
      builder.subscriptions.add(new Rpc.SubscriptionChange(true, topic));
      if (grafted.contains(neighbour)) {
        builder.graft.add(topic);
      }
      send(neighbour, builder);
    }
  }

  private void leaveMesh(String topic, Collection<Neighbour> recipients) {
    Set<Neighbour> mesh = mesh(topic);
    meshes.remove(topic);
    for (Neighbour neighbour : recipients) {
      Rpc.Builder builder = new Rpc.Builder();
      builder.subscriptions.add(new Rpc.SubscriptionChange(false, topic));
      if (mesh.contains(neighbour)) {
        prune(topic, neighbour, UNSUBSCRIBE_BACKOFF_SECONDS, builder);
      }
      send(neighbour, builder);
    }
  }

  void publish(String topic, byte[] data) {
    if (hintTopics.contains(topic) && subscribers(topic).isEmpty()) {
      return; // Hints are repeated after each new connection.
    }
    needsHeartbeat = true;
    SignedMessage message = SignedMessage.sign(identity, seqno++, topic, data);
    byte[] encoded = message.encode();
    cache.add(message.id(), topic, encoded);
    forward(topic, subscribers(topic).stream(), encoded);
  }

  private void forward(String topic, Stream<Neighbour> to, byte[] message) {
    send((isThrottled(topic) ? to.filter(Neighbour::tryAcquireHint) : to).toList(), message);
  }

  private void send(Collection<Neighbour> to, byte[] message) {
    Rpc.Builder builder = new Rpc.Builder();
    builder.messages.add(message);
    to.forEach(neighbour -> send(neighbour, builder));
  }

  private void send(Neighbour to, Rpc.Builder builder) {
    builder.hasShortIds = to.usesShortIds();
    Rpc rpc = builder.build();
    if (!rpc.isEmpty() && !output.send(to, rpc)) {
      to.recordMissedMessage(heartbeat);
    }
  }

  // ---- RPCs from neighbours

  void receive(Neighbour from, Rpc rpc) {
    if (!neighbours.contains(from)) {
      return;
    }
    needsHeartbeat = true;
    Rpc.Builder reply = new Rpc.Builder();
    if (rpc.hasShortIds() && !rpc.have().isEmpty()) {
      from.useShortIds();
    }
    rpc.graft().forEach(topic -> onGraft(from, topic, reply));
    rpc.subscriptions().forEach(received -> onSubscribed(from, received, reply));
    if (!from.isIgnored(heartbeat)) {
      rpc.messages().forEach(message -> onMessage(from, message));
      rpc.have().forEach(have -> onHave(from, have, reply));
    }
    rpc.want().forEach(id -> onWant(from, id));
    rpc.prune().forEach(prune -> onPrune(from, prune));
    send(from, reply);
  }

  private void onSubscribed(Neighbour from, Rpc.SubscriptionChange received, Rpc.Builder reply) {
    String topic = received.topic();
    boolean isNew = !from.topics().contains(topic); // Prevents an endless exchange of replies.
    if (!received.subscribe()) {
      removeSubscriber(from, topic);
    } else if (from.addTopic(topic)) {
      subscribers.computeIfAbsent(topic, _ -> new LinkedHashSet<>()).add(from);
      Set<Neighbour> mesh = meshes.get(topic);
      if (mesh == null && isRelayedTopic(topic)) {
        joinMesh(topic, subscribers(topic));
      } else if (mesh != null) {
        if (isNew && !isAlwaysAnnounced(topic, from)) {
          reply.subscriptions.add(
              new Rpc.SubscriptionChange(true, topic)); // Only this neighbour needs to know.
        }
        // Graft now. If the graft waited for the next heartbeat, the messages forwarded until then
        // would arrive late.
        if (mesh.size() < MESH_TARGET && !mesh.contains(from) && mayGraft(topic, from)) {
          mesh.add(from);
          reply.graft.add(topic);
        }
      }
    }
  }

  private void onMessage(Neighbour from, byte[] encoded) {
    try {
      Optional<SignedMessage> read = SignedMessage.decode(encoded);
      if (read.isPresent() && isNewMessage(read.get()) && from.tryAcquireVerification()) {
        SignedMessage message = read.get();
        if (!message.isAuthentic()) {
          throw WireFault.malformed("gossip: the signature of a message is invalid");
        }
        from.recordAuthenticMessage();
        acceptMessage(from, message);
      }
    } catch (WireFault _) {
      if (from.recordForgedMessage(heartbeat)) {
        meshes.forEach((topic, mesh) -> pruneIfMeshed(topic, mesh, from));
      }
    }
  }

  private boolean isNewMessage(SignedMessage message) {
    return meshes.containsKey(message.topic())
        && !cache.contains(message.id())
        && !message.id().author().equals(self);
  }

  private void acceptMessage(Neighbour from, SignedMessage message) {
    byte[] encoded = message.encode();
    cache.add(message.id(), message.topic(), encoded);
    output.deliver(message.id().author(), message.topic(), message.data());
    Predicate<Neighbour> hasMessage = n -> n.equals(from) || n.id().equals(message.id().author());
    forward(message.topic(), mesh(message.topic()).stream().filter(hasMessage.negate()), encoded);
  }

  /** Returns the neighbours in the mesh of a topic. Also used by tests. */
  Set<Neighbour> mesh(String topic) {
    return Collections.unmodifiableSet(meshes.getOrDefault(topic, Set.of()));
  }

  private void pruneIfMeshed(String topic, Set<Neighbour> mesh, Neighbour neighbour) {
    if (mesh.remove(neighbour)) {
      Rpc.Builder builder = new Rpc.Builder();
      prune(topic, neighbour, BACKOFF_SECONDS, builder);
      send(neighbour, builder);
    }
  }

  private void prune(String topic, Neighbour neighbour, int seconds, Rpc.Builder builder) {
    needsHeartbeat = true;
    neighbour.backOff(topic, heartbeat + seconds + CLOCK_SKEW_HEARTBEATS);
    builder.prune.add(new Rpc.Prune(topic, seconds));
  }

  private void onHave(Neighbour from, Rpc.Have have, Rpc.Builder reply) {
    if (meshes.containsKey(have.topic())) {
      have.ids().stream()
          .filter(
              id -> !cache.contains(id) && !id.author().equals(self) && from.tryAcquireRequest())
          .forEach(reply.want::add);
    }
  }

  private void onWant(Neighbour from, MessageId id) {
    cache
        .find(id)
        .filter(message -> from.tryAcquireResponseBytes(message.length))
        .ifPresent(message -> send(List.of(from), message));
  }

  private void onGraft(Neighbour from, String topic, Rpc.Builder reply) {
    Set<Neighbour> mesh = meshes.get(topic);
    if (mesh == null || mesh.contains(from)) {
      return;
    }
    if (from.isIgnored(heartbeat)
        || from.isBackedOff(topic, heartbeat + 2 * CLOCK_SKEW_HEARTBEATS)) {
      prune(topic, from, BACKOFF_SECONDS, reply);
    } else {
      mesh.add(from);
    }
  }

  private void onPrune(Neighbour from, Rpc.Prune prune) {
    Set<Neighbour> mesh = meshes.get(prune.topic());
    if (mesh != null) {
      mesh.remove(from);
      long received = prune.backoffSeconds();
      long seconds = received <= 0 ? BACKOFF_SECONDS : Math.min(received, BACKOFF_SECONDS_MAX);
      from.backOff(prune.topic(), heartbeat + seconds + CLOCK_SKEW_HEARTBEATS);
    }
  }

  // ---- heartbeats

  /**
   * Refills the meshes and offers recent messages. Must be called every {@link #HEARTBEAT_MILLIS}
   * while {@link #needsHeartbeat} is true.
   */
  void onHeartbeat() {
    heartbeat++;
    neighbours.forEach(neighbour -> neighbour.onHeartbeat(heartbeat));
    meshes.forEach(
        (topic, mesh) -> {
          if (mesh.size() < MESH_LOW) {
            for (Neighbour neighbour : fillMesh(topic)) {
              Rpc.Builder builder = new Rpc.Builder();
              builder.graft.add(topic);
              send(neighbour, builder);
            }
          }
        });
    cache.offers().forEach(this::offer);
    cache.onHeartbeat();
    needsHeartbeat =
        cache.hasMessages()
            || neighbours.stream().anyMatch(neighbour -> neighbour.hasPenalty(heartbeat));
  }

  /** Returns false while heartbeats would have no effect. */
  boolean needsHeartbeat() {
    return needsHeartbeat;
  }

  /** Adds neighbours to a mesh and returns them. The caller must send each of them a graft. */
  private List<Neighbour> fillMesh(String topic) {
    Set<Neighbour> mesh = meshes.getOrDefault(topic, Set.of());
    List<Neighbour> candidates =
        subscribers(topic).stream().filter(n -> !mesh.contains(n) && mayGraft(topic, n)).toList();
    List<Neighbour> grafted = pickRandom(candidates, Math.max(0, MESH_TARGET - mesh.size()));
    mesh.addAll(grafted);
    return grafted;
  }

  private boolean mayGraft(String topic, Neighbour neighbour) {
    return !neighbour.isIgnored(heartbeat) && !neighbour.isBackedOff(topic, heartbeat);
  }

  private void offer(String topic, List<MessageId> ids) {
    Set<Neighbour> mesh = meshes.get(topic);
    if (mesh == null || isThrottled(topic)) {
      return;
    }
    Rpc.Builder builder = new Rpc.Builder();
    builder.have.add(
        new Rpc.Have(
            topic, ids.subList(Math.max(0, ids.size() - Neighbour.REQUESTS_MAX), ids.size())));
    List<Neighbour> missing =
        subscribers(topic).stream()
            .filter(n -> n.hasMissedMessages(heartbeat) || !mesh.contains(n))
            .toList();
    pickRandom(missing, Math.max(OFFER_RECIPIENTS_MIN, missing.size() / 4))
        .forEach(neighbour -> send(neighbour, builder));
  }

  private List<Neighbour> pickRandom(List<Neighbour> from, int count) {
    List<Neighbour> shuffled = new ArrayList<>(from);
    Collections.shuffle(shuffled, random);
    return shuffled.subList(0, Math.min(count, shuffled.size()));
  }
}
