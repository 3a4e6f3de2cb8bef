package dev.pleach.adapter.libp2p.internal.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.PeerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the limits on the work that a neighbour can cause in a {@link GossipRouter}, at and above
 * each limit.
 */
class GossipRouterLimitsTest implements GossipRouter.Output {
  private static final String TOPIC = "hedges";
  private static final int RELAYED_TOPICS_MAX = 2;
  private static final SigningKey AUTHOR = GossipNetwork.key(7);

  private final List<Rpc> sent = new ArrayList<>();
  private final List<Rpc> sentToOther = new ArrayList<>();
  private final Neighbour neighbour =
      new Neighbour(new PeerId(GossipNetwork.key(1).publicKey()), true);
  private final Neighbour other = new Neighbour(new PeerId(GossipNetwork.key(2).publicKey()), true);
  private final Neighbour third = new Neighbour(new PeerId(GossipNetwork.key(3).publicKey()), true);
  private final GossipRouter router =
      new GossipRouter(GossipNetwork.key(0), 1, RELAYED_TOPICS_MAX, new Random(1), this);
  private int delivered;
  private int nextSeqno;

  @Override
  public boolean send(Neighbour to, Rpc rpc) {
    (to == other ? sentToOther : sent).add(rpc);
    return true;
  }

  @Override
  public void deliver(PeerId from, String topic, byte[] message) {
    delivered++;
  }

  @BeforeEach
  void connectNeighbours() {
    router.subscribe(TOPIC);
    router.addNeighbour(neighbour);
    router.addNeighbour(other);
    sent.clear();
  }

  private void receive(Consumer<Rpc.Builder> fill) {
    Rpc.Builder builder = new Rpc.Builder();
    fill.accept(builder);
    router.receive(neighbour, builder.build());
  }

  private void subscribe(String topic) {
    receive(builder -> builder.subscriptions.add(new Rpc.SubscriptionChange(true, topic)));
  }

  private byte[] genuine(int size) {
    return SignedMessage.sign(AUTHOR, nextSeqno++, TOPIC, new byte[size]).encode();
  }

  private byte[] forged() {
    byte[] message = genuine(1);
    message[message.length - 1]++;
    return message;
  }

  private void receiveMessages(int count, boolean isForged) {
    for (int i = 0; i < count; i++) {
      byte[] message = isForged ? forged() : genuine(1);
      receive(builder -> builder.messages.add(message));
    }
  }

  private long prunes() {
    return sent.stream().mapToLong(rpc -> rpc.prune().size()).sum();
  }

  // ---- subscriptions

  @Test
  void subscriptions_aboveLimit_areIgnored() {
    IntStream.range(0, Neighbour.TOPICS_MAX + 1).forEach(i -> subscribe("topic " + i));
    router.publish("topic " + (Neighbour.TOPICS_MAX - 1), new byte[1]);
    assertThat(sent).hasSize(1);
    router.publish("topic " + Neighbour.TOPICS_MAX, new byte[1]);
    assertThat(sent).hasSize(1);
    receive(builder -> builder.subscriptions.add(new Rpc.SubscriptionChange(false, "topic 0")));
    subscribe("topic " + Neighbour.TOPICS_MAX);
    router.publish("topic " + Neighbour.TOPICS_MAX, new byte[1]);
    assertThat(sent).hasSize(2);
  }

  @Test
  void relayedTopics_areLimited_andAnnouncedOnlyToSubscribers() {
    for (int i = 0; i <= RELAYED_TOPICS_MAX; i++) {
      Rpc.Builder builder = new Rpc.Builder();
      builder.subscriptions.add(new Rpc.SubscriptionChange(true, "topic " + i));
      router.receive(other, builder.build());
      sentToOther.clear();
      subscribe("topic " + i);
      assertThat(sentToOther).hasSize(i < RELAYED_TOPICS_MAX ? 1 : 0);
    }
    router.addNeighbour(third);
    assertThat(sent).hasSize(RELAYED_TOPICS_MAX + 1);
    assertThat(sent.get(RELAYED_TOPICS_MAX).subscriptions())
        .containsExactly(new Rpc.SubscriptionChange(true, TOPIC));
    sent.clear();
    receive(builder -> builder.subscriptions.add(new Rpc.SubscriptionChange(false, "topic 0")));
    assertThat(sentToOther.get(sentToOther.size() - 1).prune()).hasSize(1);
    assertThat(sent).isEmpty();
  }

  // ---- messages

  @Test
  void signatureVerifications_areLimitedPerHeartbeat() {
    receiveMessages(Neighbour.VERIFICATIONS_MAX + 1, false);
    assertThat(delivered).isEqualTo(Neighbour.VERIFICATIONS_MAX);
    router.onHeartbeat();
    receiveMessages(1, false);
    assertThat(delivered).isEqualTo(Neighbour.VERIFICATIONS_MAX + 1);
  }

  @Test
  void neighbourThatForgesMessages_isIgnoredTemporarily() {
    subscribe(TOPIC);
    receiveMessages(Neighbour.FORGED_MAX, true);
    receiveMessages(1, false); // An authentic message offsets a forged one.
    receiveMessages(1, true);
    assertThat(prunes()).isZero();
    receiveMessages(1, true);
    assertThat(prunes()).isEqualTo(1);
    assertThat(router.mesh(TOPIC)).isEmpty();
    receive(builder -> builder.graft.add(TOPIC));
    assertThat(prunes()).isEqualTo(2);
    for (int i = 0; i < Neighbour.IGNORED_HEARTBEATS; i++) {
      receiveMessages(1, false);
      assertThat(delivered).isEqualTo(1);
      router.onHeartbeat();
    }
    receiveMessages(1, false);
    assertThat(delivered).isEqualTo(2);
  }

  @Test
  void forgedMessage_doesNotSuppressTheAuthenticMessage() {
    byte[] genuine = genuine(1);
    byte[] forged = genuine.clone();
    forged[forged.length - 1]++;
    receive(builder -> builder.messages.addAll(List.of(forged, genuine, genuine)));
    assertThat(delivered).isEqualTo(1);
  }

  @Test
  void ownMessage_receivedFromNeighbour_isNotDelivered() {
    router.publish(TOPIC, new byte[1]);
    byte[] old = SignedMessage.sign(GossipNetwork.key(0), 99, TOPIC, new byte[1]).encode();
    receive(builder -> builder.messages.add(old)); // A message from before a restart.
    assertThat(delivered).isZero();
  }

  // ---- offers and requests

  @Test
  void messageRequests_areLimitedPerHeartbeat() {
    List<MessageId> ids =
        IntStream.rangeClosed(0, Neighbour.REQUESTS_MAX)
            .mapToObj(i -> new MessageId(new PeerId(AUTHOR.publicKey()), i))
            .toList();
    receive(builder -> builder.have.add(new Rpc.Have(TOPIC, ids)));
    assertThat(sent).hasSize(1);
    assertThat(sent.get(0).want()).hasSize(Neighbour.REQUESTS_MAX);
    receive(builder -> builder.have.add(new Rpc.Have(TOPIC, ids)));
    assertThat(sent).hasSize(1);
    router.onHeartbeat();
    receive(builder -> builder.have.add(new Rpc.Have("another's topic", ids)));
    assertThat(sent).hasSize(1);
    receive(builder -> builder.have.add(new Rpc.Have(TOPIC, ids.subList(0, 1))));
    assertThat(sent).hasSize(2);
  }

  @Test
  void responses_areLimitedToOneMebibytePerHeartbeat() {
    int size = genuine(60_000).length;
    byte[] message = genuine(60_000);
    receive(builder -> builder.messages.add(message));
    MessageId id = new MessageId(new PeerId(AUTHOR.publicKey()), nextSeqno - 1);
    int limit = Neighbour.RESPONSE_BYTES_MAX / size;
    for (int i = 0; i <= limit; i++) {
      receive(builder -> builder.want.add(id));
    }
    assertThat(sent).hasSize(limit);
    router.onHeartbeat();
    receive(builder -> builder.want.add(id));
    assertThat(sent).hasSize(limit + 1);
  }

  // ---- the mesh

  @Test
  void prunedNeighbour_canGraftAfterTheBackoff() {
    receive(builder -> builder.graft.add(TOPIC));
    assertThat(router.mesh(TOPIC)).containsExactly(neighbour);
    receive(builder -> builder.graft.add("not ours"));
    assertThat(sent).isEmpty();
    router.unsubscribe(TOPIC);
    assertThat(sent.get(0).prune())
        .containsExactly(new Rpc.Prune(TOPIC, GossipRouter.UNSUBSCRIBE_BACKOFF_SECONDS));
    router.subscribe(TOPIC);
    receive(builder -> builder.graft.add(TOPIC));
    assertThat(prunes()).describedAs("too early").isEqualTo(2);
    IntStream.range(0, GossipRouter.BACKOFF_SECONDS).forEach(i -> router.onHeartbeat());
    receive(builder -> builder.graft.add(TOPIC));
    assertThat(prunes()).isEqualTo(2);
    assertThat(router.mesh(TOPIC)).containsExactly(neighbour);
  }

  /** A backoff of 2^64 - 1 seconds does not last forever. */
  @Test
  void backoffFromNeighbour_isCappedAtOneHour() {
    subscribe(TOPIC);
    assertThat(router.mesh(TOPIC)).containsExactly(neighbour);
    for (long seconds : new long[] {Long.MAX_VALUE, -1, 0, 5}) {
      receive(builder -> builder.prune.add(new Rpc.Prune(TOPIC, seconds)));
    }
    IntStream.range(0, GossipRouter.BACKOFF_SECONDS_MAX).forEach(i -> router.onHeartbeat());
    assertThat(router.mesh(TOPIC)).isEmpty();
    IntStream.range(0, 3).forEach(i -> router.onHeartbeat());
    assertThat(router.mesh(TOPIC)).containsExactly(neighbour);
  }

  // ---- message cache

  @Test
  void messageCache_idsAboveLimit_evictsOldest() {
    MessageCache cache = new MessageCache();
    PeerId author = new PeerId(AUTHOR.publicKey());
    for (int i = 0; i < MessageCache.IDS_MAX; i++) {
      cache.add(new MessageId(author, i), TOPIC, new byte[0]);
    }
    assertThat(cache.contains(new MessageId(author, 0))).isTrue();
    cache.add(new MessageId(author, -1), TOPIC, new byte[0]);
    assertThat(cache.contains(new MessageId(author, 0))).isFalse();
    assertThat(cache.contains(new MessageId(author, 1))).isTrue();
  }

  @Test
  void messageCache_evictsMessagesBySizeAndAge() {
    MessageCache cache = new MessageCache();
    PeerId author = new PeerId(AUTHOR.publicKey());
    byte[] quarter = new byte[MessageCache.CACHED_BYTES_MAX / 4];
    for (int i = 0; i < 5; i++) {
      cache.add(new MessageId(author, i), TOPIC, quarter);
      assertThat(cache.find(new MessageId(author, 0)).isPresent()).isEqualTo(i < 4);
    }
    for (int heartbeat = 0; heartbeat < MessageCache.CACHED_HEARTBEATS; heartbeat++) {
      assertThat(cache.find(new MessageId(author, 4))).isPresent();
      assertThat(cache.offers().containsKey(TOPIC))
          .isEqualTo(heartbeat < MessageCache.OFFERED_HEARTBEATS);
      cache.onHeartbeat();
    }
    assertThat(cache.find(new MessageId(author, 4))).isEmpty();
    assertThat(cache.contains(new MessageId(author, 4))).isTrue();
  }
}
