package dev.pleach.mvds.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.Digest;
import dev.pleach.dag.SigningKey;
import dev.pleach.mvds.Message;
import dev.pleach.mvds.Mode;
import dev.pleach.mvds.Order;
import dev.pleach.mvds.internal.MessageSync.Now;
import dev.pleach.port.PeerId;
import dev.pleach.port.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the order in which {@link MessageSync} delivers messages whose parents are missing. */
class CausalOrderTest {
  private static final SigningKey LOCAL_KEY = SigningKey.ofSeed(new byte[32]);
  private static final SigningKey REMOTE_KEY =
      SigningKey.ofSeed(Digest.sha256(new byte[1]).bytes());
  private static final PeerId PEER = new PeerId(REMOTE_KEY.publicKey());
  private static final Digest GROUP = Digest.sha256(new byte[2]);
  private static final Now START = new Now(0, 1_800_000_000_000L);
  private static final Now TOMORROW =
      new Now(86_400_000, START.sinceEpoch() + GroupLog.PARENT_TIMEOUT_MILLIS);

  private final Store store = InMemStore.create();
  private final WireMessage question = message(1);
  private final WireMessage other = message(2);
  private final WireMessage answer = message(3, question.id(), other.id());
  private final WireMessage thanks = message(4, answer.id());

  private static WireMessage message(int time, Digest... parents) {
    return new WireMessage(GROUP, time, new byte[0], List.of(parents), false, Optional.empty())
        .signed(REMOTE_KEY);
  }

  /**
   * Receives each message in a new {@link MessageSync}, as if after a restart, and returns the log.
   */
  private List<Digest> receive(Order order, WireMessage... messages) {
    for (WireMessage message : messages) {
      MessageSync sync = open();
      sync.join(GROUP, Set.of(PEER), order, START);
      Payload payload = new Payload();
      payload.messages().add(message.encode());
      sync.receive(PEER, payload, START);
      sync.commit();
    }
    return log();
  }

  private MessageSync open() {
    return new MessageSync(store, LOCAL_KEY, bytes -> {});
  }

  private List<Digest> log() {
    return MessageSync.read(store, GROUP, 0, 100).stream().map(Message::id).toList();
  }

  @Test
  void causalOrder_messageWaitsForAllAncestors() {
    assertThat(receive(Order.CAUSAL, thanks, answer, question)).containsExactly(question.id());
    assertThat(receive(Order.CAUSAL, other))
        .containsExactly(question.id(), other.id(), answer.id(), thanks.id());
    assertThat(open().nextParentTimeout()).isEmpty();
  }

  @Test
  void arrivalOrder_messageDoesNotWaitForParents() {
    assertThat(receive(Order.ARRIVAL, thanks, answer, question, other))
        .containsExactly(thanks.id(), answer.id(), question.id(), other.id());
  }

  @Test
  void switchToArrivalOrder_deliversWaitingMessages() {
    assertThat(receive(Order.CAUSAL, thanks, answer)).isEmpty();
    assertThat(receive(Order.ARRIVAL, question))
        .containsExactlyInAnyOrder(thanks.id(), answer.id(), question.id());
  }

  @Test
  void missingParent_isRequested_andTimesOutAfterADay() {
    receive(Order.CAUSAL, thanks);
    MessageSync sync = open();
    sync.online(PEER, START);
    byte[] payloadBytes = sync.next(PEER, 65_536, START).orElseThrow();
    assertThat(Payload.parse(payloadBytes).requests()).containsExactly(answer.id());

    assertThat(sync.nextParentTimeout()).hasValue(TOMORROW.sinceEpoch());
    sync.expireMissingParents(TOMORROW);
    sync.commit();

    assertThat(log()).containsExactly(thanks.id());
    assertThat(sync.due(PEER)).isEmpty();
    assertThat(open().nextParentTimeout()).isEmpty();
  }

  @Test
  void send_anyArrivalOrder_usesHeadsAsParents() {
    for (Order order : Order.values()) {
      List<WireMessage> messages = new ArrayList<>(List.of(answer, other, question));
      receive(order, messages.toArray(WireMessage[]::new));
      MessageSync sync = open();
      Digest id = sync.send(GROUP, new byte[0], Mode.BATCH, START);
      sync.commit();

      Message sent = MessageSync.read(store, GROUP, 3, 1).get(0);
      assertThat(sent.id()).isEqualTo(id);
      assertThat(sent.parents()).containsExactly(answer.id());
      sync.leave(GROUP);
      sync.commit();
      for (String index : List.of("message", "log", "head", "gap", "record")) {
        store
            .indexes()
            .scan(
                "mvds-" + index,
                new byte[0],
                new byte[0],
                (key, value) -> {
                  throw new AssertionError("left in " + index);
                });
      }
    }
  }
}
