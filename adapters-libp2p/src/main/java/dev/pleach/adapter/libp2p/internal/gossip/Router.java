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
final class Router {
  /**
   * The interval between two heartbeats. Backoffs, which are given in seconds, are counted in
   * heartbeats.
   */
  static final int BEAT_MILLIS = 1_000;

  /** The target number of neighbours in a mesh. */
  static final int MESH_WANTED = 6;

  /** The mesh size below which more neighbours are grafted. */
  static final int MESH_LOW = 4;

  /**
   * The number of neighbours outside the mesh that are offered messages. A quarter of those
   * neighbours is used if that is more.
   */
  static final int OFFERS_WANTED = 6;

  /** The backoff after a neighbour was pruned. */
  static final int BACKOFF_SECONDS = 60;

  /** The backoff after this node has unsubscribed from a topic. */
  static final int LEFT_BACKOFF_SECONDS = 10;

  /**
   * The number of heartbeats by which a neighbour's count may differ from the local count during a
   * backoff.
   */
  private static final int CLOCK_BEATS = 2;

  /** The longest backoff that is accepted from a neighbour. */
  static final int BACKOFF_SECONDS_MAX = 3_600;

  /** The number of neighbours up to which hint topics are treated like other topics. */
  static final int FEW_MAX = 64;

  /** The maximum number of subscriptions that are sent in one RPC. */
  private static final int TOPICS_TOLD = 256;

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
  private final int carriedMax;
  private final Random chance;
  private final Output output;
  private final Set<Neighbour> neighbours = new LinkedHashSet<>();

  /** The subscribed neighbours of each topic that has any. */
  private final Map<String, Set<Neighbour>> listeners = new HashMap<>();

  /** The neighbours to forward to, for each topic whose messages this node accepts and forwards. */
  private final Map<String, Set<Neighbour>> meshes = new LinkedHashMap<>();

  /** The topics to which this node itself subscribes. */
  private final Set<String> own = new LinkedHashSet<>();

  /** The locally subscribed topics that are used for hints. */
  private final Set<String> hints = new HashSet<>();

  /**
   * The neighbours to which all hint topics are announced, even if they do not subscribe. The side
   * that dialled always announces its hint topics to the other side.
   */
  private final Set<Neighbour> toldOfHints = new LinkedHashSet<>();

  private final MessageMemory memory = new MessageMemory();
  private long seqno;
  private long beat;

  /**
   * Creates a router.
   *
   * @param firstSeqno a number greater than all sequence numbers used with this key before: the
   *     time in nanoseconds
   * @param carriedMax the maximum number of topics without a local subscription whose messages are
   *     forwarded. Such a topic needs at least two subscribed neighbours, whose only connection may
   *     be this relay.
   * @param chance the source of randomness for selecting neighbours
   */
  Router(SigningKey identity, long firstSeqno, int carriedMax, Random chance, Output output) {
    this.identity = identity;
    this.self = new PeerId(identity.publicKey());
    this.seqno = firstSeqno;
    this.carriedMax = carriedMax;
    this.chance = chance;
    this.output = output;
  }

  // ---- neighbours

  void join(Neighbour neighbour) {
    neighbours.add(neighbour);
    if (neighbour.isDialled() || neighbours.size() <= FEW_MAX) {
      toldOfHints.add(neighbour);
    }
    List<Rpc.Subscribed> all =
        own.stream()
            .filter(topic -> isToldUnasked(topic, neighbour))
            .map(topic -> new Rpc.Subscribed(true, topic))
            .toList();
    for (int from = 0; from < all.size(); from += TOPICS_TOLD) {
      Rpc.Builder say = new Rpc.Builder();
      say.subscriptions.addAll(all.subList(from, Math.min(from + TOPICS_TOLD, all.size())));
      send(neighbour, say);
    }
  }

  private boolean isToldUnasked(String topic, Neighbour neighbour) {
    return own.contains(topic) && (toldOfHints.contains(neighbour) || !hints.contains(topic));
  }

  /**
   * Returns the neighbours to notify when this node subscribes to or unsubscribes from the topic.
   */
  private Collection<Neighbour> audience(String topic) {
    if (!hints.contains(topic)) {
      return neighbours;
    }
    Set<Neighbour> told = new LinkedHashSet<>(toldOfHints);
    told.addAll(listeners(topic));
    return told;
  }

  private boolean isRationed(String topic) {
    return neighbours.size() > FEW_MAX && hints.contains(topic);
  }

  void leave(Neighbour neighbour) {
    neighbours.remove(neighbour);
    toldOfHints.remove(neighbour);
    List.copyOf(neighbour.topics()).forEach(topic -> unlisten(neighbour, topic));
    meshes.values().forEach(mesh -> mesh.remove(neighbour));
  }

  private Set<Neighbour> listeners(String topic) {
    return listeners.getOrDefault(topic, Set.of());
  }

  private void unlisten(Neighbour neighbour, String topic) {
    neighbour.remove(topic);
    listeners.computeIfPresent(
        topic, (name, all) -> all.remove(neighbour) && all.isEmpty() ? null : all);
    Set<Neighbour> mesh = meshes.get(topic);
    if (mesh != null) {
      mesh.remove(neighbour);
      if (!own.contains(topic) && !carries(topic)) {
        exit(topic, listeners(topic));
      }
    }
  }

  // ---- local operations

  void subscribe(String topic) {
    if (own.add(topic)) {
      enter(topic, audience(topic));
    }
  }

  void subscribeToHints(String topic) {
    if (!own.contains(topic)) {
      hints.add(topic);
    }
    subscribe(topic);
  }

  void unsubscribe(String topic) {
    if (own.remove(topic) && !carries(topic)) {
      exit(topic, audience(topic));
    }
    hints.remove(topic);
  }

  /**
   * Returns whether this node, as a relay, forwards the messages of a topic to which it does not
   * subscribe.
   */
  private boolean carries(String topic) {
    int others = meshes.size() - own.size() - (meshes.containsKey(topic) ? 1 : 0);
    return listeners(topic).size() > 1 && others < carriedMax;
  }

  private void enter(String topic, Collection<Neighbour> told) {
    meshes.computeIfAbsent(topic, name -> new LinkedHashSet<>());
    List<Neighbour> grafted = fill(topic);
    for (Neighbour neighbour : told) {
      Rpc.Builder say = new Rpc.Builder();
      say.subscriptions.add(new Rpc.Subscribed(true, topic));
      if (grafted.contains(neighbour)) {
        say.graft.add(topic);
      }
      send(neighbour, say);
    }
  }

  private void exit(String topic, Collection<Neighbour> told) {
    Set<Neighbour> mesh = mesh(topic);
    meshes.remove(topic);
    for (Neighbour neighbour : told) {
      Rpc.Builder say = new Rpc.Builder();
      say.subscriptions.add(new Rpc.Subscribed(false, topic));
      if (mesh.contains(neighbour)) {
        prune(topic, neighbour, LEFT_BACKOFF_SECONDS, say);
      }
      send(neighbour, say);
    }
  }

  void publish(String topic, byte[] data) {
    SignedMessage message = SignedMessage.sign(identity, seqno++, topic, data);
    byte[] encoded = message.encode();
    memory.add(message.id(), topic, encoded);
    spread(topic, listeners(topic).stream(), encoded);
  }

  private void spread(String topic, Stream<Neighbour> to, byte[] message) {
    send((isRationed(topic) ? to.filter(Neighbour::mayGetHint) : to).toList(), message);
  }

  private void send(Collection<Neighbour> to, byte[] message) {
    Rpc.Builder say = new Rpc.Builder();
    say.messages.add(message);
    to.forEach(neighbour -> send(neighbour, say));
  }

  private void send(Neighbour to, Rpc.Builder say) {
    say.hasShortIds = to.usesShortIds();
    Rpc rpc = say.build();
    if (!rpc.isEmpty() && !output.send(to, rpc)) {
      to.hasMissed(beat);
    }
  }

  // ---- RPCs from neighbours

  void receive(Neighbour from, Rpc rpc) {
    if (!neighbours.contains(from)) {
      return;
    }
    Rpc.Builder answer = new Rpc.Builder();
    if (rpc.hasShortIds() && !rpc.have().isEmpty()) {
      from.useShortIds();
    }
    rpc.graft().forEach(topic -> onGraft(from, topic, answer));
    rpc.subscriptions().forEach(said -> onSubscribed(from, said, answer));
    if (!from.isIgnored(beat)) {
      rpc.messages().forEach(message -> onMessage(from, message));
      rpc.have().forEach(have -> onHave(from, have, answer));
    }
    rpc.want().forEach(id -> onWant(from, id));
    rpc.prune().forEach(prune -> onPrune(from, prune));
    send(from, answer);
  }

  private void onSubscribed(Neighbour from, Rpc.Subscribed said, Rpc.Builder answer) {
    String topic = said.topic();
    boolean isNews = !from.topics().contains(topic); // Prevents an endless exchange of replies.
    if (!said.listens()) {
      unlisten(from, topic);
    } else if (from.add(topic)) {
      listeners.computeIfAbsent(topic, name -> new LinkedHashSet<>()).add(from);
      Set<Neighbour> mesh = meshes.get(topic);
      if (mesh == null && carries(topic)) {
        enter(topic, listeners(topic));
      } else if (mesh != null) {
        if (isNews && !isToldUnasked(topic, from)) {
          answer.subscriptions.add(
              new Rpc.Subscribed(true, topic)); // Only this neighbour needs to know.
        }
        // Graft now. If the graft waited for the next heartbeat, the messages forwarded until then
        // would arrive late.
        if (mesh.size() < MESH_WANTED && !mesh.contains(from) && mayGraft(topic, from)) {
          mesh.add(from);
          answer.graft.add(topic);
        }
      }
    }
  }

  private void onMessage(Neighbour from, byte[] encoded) {
    try {
      Optional<SignedMessage> read = SignedMessage.decode(encoded);
      if (read.isPresent() && isNews(read.get()) && from.mayCheck()) {
        SignedMessage message = read.get();
        if (!message.isAuthentic()) {
          throw WireFault.malformed("gossip: the signature of a message is invalid");
        }
        from.sentGenuine();
        take(from, message);
      }
    } catch (WireFault forged) {
      if (from.sentForged(beat)) {
        meshes.forEach((topic, mesh) -> pruneIfMeshed(topic, mesh, from));
      }
    }
  }

  private boolean isNews(SignedMessage message) {
    return meshes.containsKey(message.topic())
        && !memory.knows(message.id())
        && !message.id().author().equals(self);
  }

  private void take(Neighbour from, SignedMessage message) {
    byte[] encoded = message.encode();
    memory.add(message.id(), message.topic(), encoded);
    output.deliver(message.id().author(), message.topic(), message.data());
    Predicate<Neighbour> hasIt = n -> n.equals(from) || n.id().equals(message.id().author());
    spread(message.topic(), mesh(message.topic()).stream().filter(hasIt.negate()), encoded);
  }

  /** Returns the neighbours in the mesh of a topic. Also used by tests. */
  Set<Neighbour> mesh(String topic) {
    return Collections.unmodifiableSet(meshes.getOrDefault(topic, Set.of()));
  }

  private void pruneIfMeshed(String topic, Set<Neighbour> mesh, Neighbour neighbour) {
    if (mesh.remove(neighbour)) {
      Rpc.Builder say = new Rpc.Builder();
      prune(topic, neighbour, BACKOFF_SECONDS, say);
      send(neighbour, say);
    }
  }

  private void prune(String topic, Neighbour neighbour, int seconds, Rpc.Builder say) {
    neighbour.backOff(topic, beat + seconds + CLOCK_BEATS);
    say.prune.add(new Rpc.Prune(topic, seconds));
  }

  private void onHave(Neighbour from, Rpc.Have have, Rpc.Builder answer) {
    if (meshes.containsKey(have.topic())) {
      have.ids().stream()
          .filter(id -> !memory.knows(id) && !id.author().equals(self) && from.mayAsk())
          .forEach(answer.want::add);
    }
  }

  private void onWant(Neighbour from, MessageId id) {
    memory
        .find(id)
        .filter(message -> from.mayAnswer(message.length))
        .ifPresent(message -> send(List.of(from), message));
  }

  private void onGraft(Neighbour from, String topic, Rpc.Builder answer) {
    Set<Neighbour> mesh = meshes.get(topic);
    if (mesh == null || mesh.contains(from)) {
      return;
    }
    if (from.isIgnored(beat) || from.isBackedOff(topic, beat + 2 * CLOCK_BEATS)) {
      prune(topic, from, BACKOFF_SECONDS, answer);
    } else {
      mesh.add(from);
    }
  }

  private void onPrune(Neighbour from, Rpc.Prune prune) {
    Set<Neighbour> mesh = meshes.get(prune.topic());
    if (mesh != null) {
      mesh.remove(from);
      long said = prune.backoffSeconds();
      long seconds = said <= 0 ? BACKOFF_SECONDS : Math.min(said, BACKOFF_SECONDS_MAX);
      from.backOff(prune.topic(), beat + seconds + CLOCK_BEATS);
    }
  }

  // ---- heartbeats

  /** Refills the meshes and offers recent messages. Must be called every {@link #BEAT_MILLIS}. */
  void beat() {
    beat++;
    neighbours.forEach(neighbour -> neighbour.beat(beat));
    meshes.forEach(
        (topic, mesh) -> {
          if (mesh.size() < MESH_LOW) {
            for (Neighbour neighbour : fill(topic)) {
              Rpc.Builder say = new Rpc.Builder();
              say.graft.add(topic);
              send(neighbour, say);
            }
          }
        });
    memory.offers().forEach(this::offer);
    memory.beat();
  }

  /** Adds neighbours to a mesh and returns them. The caller must send each of them a graft. */
  private List<Neighbour> fill(String topic) {
    Set<Neighbour> mesh = meshes.getOrDefault(topic, Set.of());
    List<Neighbour> suited =
        listeners(topic).stream().filter(n -> !mesh.contains(n) && mayGraft(topic, n)).toList();
    List<Neighbour> grafted = pick(suited, Math.max(0, MESH_WANTED - mesh.size()));
    mesh.addAll(grafted);
    return grafted;
  }

  private boolean mayGraft(String topic, Neighbour neighbour) {
    return !neighbour.isIgnored(beat) && !neighbour.isBackedOff(topic, beat);
  }

  private void offer(String topic, List<MessageId> ids) {
    Set<Neighbour> mesh = meshes.get(topic);
    if (mesh == null || isRationed(topic)) {
      return;
    }
    Rpc.Builder say = new Rpc.Builder();
    say.have.add(
        new Rpc.Have(
            topic, ids.subList(Math.max(0, ids.size() - Neighbour.ASKED_MAX), ids.size())));
    List<Neighbour> missing =
        listeners(topic).stream().filter(n -> n.isMissing(beat) || !mesh.contains(n)).toList();
    pick(missing, Math.max(OFFERS_WANTED, missing.size() / 4))
        .forEach(neighbour -> send(neighbour, say));
  }

  private List<Neighbour> pick(List<Neighbour> from, int count) {
    List<Neighbour> shuffled = new ArrayList<>(from);
    Collections.shuffle(shuffled, chance);
    return shuffled.subList(0, Math.min(count, shuffled.size()));
  }
}
