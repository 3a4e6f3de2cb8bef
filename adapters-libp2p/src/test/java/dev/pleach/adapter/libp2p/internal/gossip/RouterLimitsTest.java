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
 * Tests the limits on the work that a neighbour can cause in a {@link Router}, at and above each
 * limit.
 */
class RouterLimitsTest implements Router.Output {
  private static final String TOPIC = "hedges";
  private static final int CARRIED_MAX = 2;
  private static final SigningKey AUTHOR = Village.key(7);

  private final List<Rpc> said = new ArrayList<>();
  private final List<Rpc> saidToOther = new ArrayList<>();
  private final Neighbour neighbour = new Neighbour(new PeerId(Village.key(1).publicKey()), true);
  private final Neighbour other = new Neighbour(new PeerId(Village.key(2).publicKey()), true);
  private final Neighbour third = new Neighbour(new PeerId(Village.key(3).publicKey()), true);
  private final Router router = new Router(Village.key(0), 1, CARRIED_MAX, new Random(1), this);
  private int delivered;
  private int nextSeqno;

  @Override
  public boolean send(Neighbour to, Rpc rpc) {
    (to == other ? saidToOther : said).add(rpc);
    return true;
  }

  @Override
  public void deliver(PeerId from, String topic, byte[] message) {
    delivered++;
  }

  @BeforeEach
  void meet() {
    router.subscribe(TOPIC);
    router.join(neighbour);
    router.join(other);
    said.clear();
  }

  private void hear(Consumer<Rpc.Builder> fill) {
    Rpc.Builder say = new Rpc.Builder();
    fill.accept(say);
    router.receive(neighbour, say.build());
  }

  private void subscribe(String topic) {
    hear(say -> say.subscriptions.add(new Rpc.Subscribed(true, topic)));
  }

  private byte[] genuine(int size) {
    return SignedMessage.sign(AUTHOR, nextSeqno++, TOPIC, new byte[size]).encode();
  }

  private byte[] forged() {
    byte[] message = genuine(1);
    message[message.length - 1]++;
    return message;
  }

  private void hearMessages(int count, boolean isForged) {
    for (int i = 0; i < count; i++) {
      byte[] message = isForged ? forged() : genuine(1);
      hear(say -> say.messages.add(message));
    }
  }

  private long prunes() {
    return said.stream().mapToLong(rpc -> rpc.prune().size()).sum();
  }

  // ---- subscriptions

  @Test
  void topicsOfANeighbour_areKnownUpToTheirMaximum() {
    IntStream.range(0, Neighbour.TOPICS_MAX + 1).forEach(i -> subscribe("topic " + i));
    router.publish("topic " + (Neighbour.TOPICS_MAX - 1), new byte[1]);
    assertThat(said).hasSize(1);
    router.publish("topic " + Neighbour.TOPICS_MAX, new byte[1]);
    assertThat(said).hasSize(1);
    hear(say -> say.subscriptions.add(new Rpc.Subscribed(false, "topic 0")));
    subscribe("topic " + Neighbour.TOPICS_MAX);
    router.publish("topic " + Neighbour.TOPICS_MAX, new byte[1]);
    assertThat(said).hasSize(2);
  }

  @Test
  void topicsOfOthers_areCarriedUpToTheirMaximum_andToldToNobodyElse() {
    for (int i = 0; i <= CARRIED_MAX; i++) {
      Rpc.Builder say = new Rpc.Builder();
      say.subscriptions.add(new Rpc.Subscribed(true, "topic " + i));
      router.receive(other, say.build());
      saidToOther.clear();
      subscribe("topic " + i);
      assertThat(saidToOther).hasSize(i < CARRIED_MAX ? 1 : 0);
    }
    router.join(third);
    assertThat(said).hasSize(CARRIED_MAX + 1);
    assertThat(said.get(CARRIED_MAX).subscriptions())
        .containsExactly(new Rpc.Subscribed(true, TOPIC));
    said.clear();
    hear(say -> say.subscriptions.add(new Rpc.Subscribed(false, "topic 0")));
    assertThat(saidToOther.get(saidToOther.size() - 1).prune()).hasSize(1);
    assertThat(said).isEmpty();
  }

  // ---- messages

  @Test
  void checkedMessages_upToTheirMaximumInAHeartbeat() {
    hearMessages(Neighbour.CHECKS_MAX + 1, false);
    assertThat(delivered).isEqualTo(Neighbour.CHECKS_MAX);
    router.beat();
    hearMessages(1, false);
    assertThat(delivered).isEqualTo(Neighbour.CHECKS_MAX + 1);
  }

  @Test
  void neighbourThatForges_isNotListenedToForAWhile() {
    subscribe(TOPIC);
    hearMessages(Neighbour.FORGED_MAX, true);
    hearMessages(1, false); // An authentic message offsets a forged one.
    hearMessages(1, true);
    assertThat(prunes()).isZero();
    hearMessages(1, true);
    assertThat(prunes()).isEqualTo(1);
    assertThat(router.mesh(TOPIC)).isEmpty();
    hear(say -> say.graft.add(TOPIC));
    assertThat(prunes()).isEqualTo(2);
    for (int i = 0; i < Neighbour.IGNORED_BEATS; i++) {
      hearMessages(1, false);
      assertThat(delivered).isEqualTo(1);
      router.beat();
    }
    hearMessages(1, false);
    assertThat(delivered).isEqualTo(2);
  }

  @Test
  void forgedMessage_doesNotStandInTheWayOfTheGenuineOne() {
    byte[] genuine = genuine(1);
    byte[] forged = genuine.clone();
    forged[forged.length - 1]++;
    hear(say -> say.messages.addAll(List.of(forged, genuine, genuine)));
    assertThat(delivered).isEqualTo(1);
  }

  @Test
  void ourOwnMessages_doNotComeBack() {
    router.publish(TOPIC, new byte[1]);
    byte[] old = SignedMessage.sign(Village.key(0), 99, TOPIC, new byte[1]).encode();
    hear(say -> say.messages.add(old)); // A message from before a restart.
    assertThat(delivered).isZero();
  }

  // ---- offers and requests

  @Test
  void messagesAskedFor_upToTheirMaximumInAHeartbeat() {
    List<MessageId> ids =
        IntStream.rangeClosed(0, Neighbour.ASKED_MAX)
            .mapToObj(i -> new MessageId(new PeerId(AUTHOR.publicKey()), i))
            .toList();
    hear(say -> say.have.add(new Rpc.Have(TOPIC, ids)));
    assertThat(said).hasSize(1);
    assertThat(said.get(0).want()).hasSize(Neighbour.ASKED_MAX);
    hear(say -> say.have.add(new Rpc.Have(TOPIC, ids)));
    assertThat(said).hasSize(1);
    router.beat();
    hear(say -> say.have.add(new Rpc.Have("another's topic", ids)));
    assertThat(said).hasSize(1);
    hear(say -> say.have.add(new Rpc.Have(TOPIC, ids.subList(0, 1))));
    assertThat(said).hasSize(2);
  }

  @Test
  void messagesAskedOfUs_upToAMebibyteInAHeartbeat() {
    int size = genuine(60_000).length;
    byte[] message = genuine(60_000);
    hear(say -> say.messages.add(message));
    MessageId id = new MessageId(new PeerId(AUTHOR.publicKey()), nextSeqno - 1);
    int most = Neighbour.ANSWER_BYTES_MAX / size;
    for (int i = 0; i <= most; i++) {
      hear(say -> say.want.add(id));
    }
    assertThat(said).hasSize(most);
    router.beat();
    hear(say -> say.want.add(id));
    assertThat(said).hasSize(most + 1);
  }

  // ---- the mesh

  @Test
  void neighbourThatWasPruned_isTakenBackAfterTheBackoff() {
    hear(say -> say.graft.add(TOPIC));
    assertThat(router.mesh(TOPIC)).containsExactly(neighbour);
    hear(say -> say.graft.add("not ours"));
    assertThat(said).isEmpty();
    router.unsubscribe(TOPIC);
    assertThat(said.get(0).prune())
        .containsExactly(new Rpc.Prune(TOPIC, Router.LEFT_BACKOFF_SECONDS));
    router.subscribe(TOPIC);
    hear(say -> say.graft.add(TOPIC));
    assertThat(prunes()).describedAs("too early").isEqualTo(2);
    IntStream.range(0, Router.BACKOFF_SECONDS).forEach(i -> router.beat());
    hear(say -> say.graft.add(TOPIC));
    assertThat(prunes()).isEqualTo(2);
    assertThat(router.mesh(TOPIC)).containsExactly(neighbour);
  }

  /** A backoff of 2^64 - 1 seconds does not last forever. */
  @Test
  void backoffOfANeighbour_isKeptUpToAnHour() {
    subscribe(TOPIC);
    assertThat(router.mesh(TOPIC)).containsExactly(neighbour);
    for (long seconds : new long[] {Long.MAX_VALUE, -1, 0, 5}) {
      hear(say -> say.prune.add(new Rpc.Prune(TOPIC, seconds)));
    }
    IntStream.range(0, Router.BACKOFF_SECONDS_MAX).forEach(i -> router.beat());
    assertThat(router.mesh(TOPIC)).isEmpty();
    IntStream.range(0, 3).forEach(i -> router.beat());
    assertThat(router.mesh(TOPIC)).containsExactly(neighbour);
  }

  // ---- message cache

  @Test
  void idsOfMessages_areRememberedUpToTheirMaximum() {
    MessageMemory memory = new MessageMemory();
    PeerId author = new PeerId(AUTHOR.publicKey());
    for (int i = 0; i < MessageMemory.IDS_MAX; i++) {
      memory.add(new MessageId(author, i), TOPIC, new byte[0]);
    }
    assertThat(memory.knows(new MessageId(author, 0))).isTrue();
    memory.add(new MessageId(author, -1), TOPIC, new byte[0]);
    assertThat(memory.knows(new MessageId(author, 0))).isFalse();
    assertThat(memory.knows(new MessageId(author, 1))).isTrue();
  }

  @Test
  void messages_areKeptUpToTheirBytes_andForSomeHeartbeats() {
    MessageMemory memory = new MessageMemory();
    PeerId author = new PeerId(AUTHOR.publicKey());
    byte[] quarter = new byte[MessageMemory.KEPT_BYTES_MAX / 4];
    for (int i = 0; i < 5; i++) {
      memory.add(new MessageId(author, i), TOPIC, quarter);
      assertThat(memory.find(new MessageId(author, 0)).isPresent()).isEqualTo(i < 4);
    }
    for (int beat = 0; beat < MessageMemory.KEPT_BEATS; beat++) {
      assertThat(memory.find(new MessageId(author, 4))).isPresent();
      assertThat(memory.offers().containsKey(TOPIC)).isEqualTo(beat < MessageMemory.OFFERED_BEATS);
      memory.beat();
    }
    assertThat(memory.find(new MessageId(author, 4))).isEmpty();
    assertThat(memory.knows(new MessageId(author, 4))).isTrue();
  }
}
