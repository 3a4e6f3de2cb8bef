package dev.pleach.mvds.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.Digest;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.PeerId;
import dev.pleach.port.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the record transitions, retransmission and payload limits of {@link SyncState}. */
class SyncStateTest {
  private static final PeerId PEER = peer(1);
  private static final PeerId OTHER = peer(2);
  private static final Digest GROUP = Digest.sha256(new byte[0]);
  private static final Digest ID = Digest.sha256(new byte[1]);
  private static final byte[] BODY = new byte[1_000];
  private static final int PAYLOAD_BYTES_MAX = 65_536;

  private final Store store = InMemStore.create();
  private final RowBuffer rows = new RowBuffer(store);
  private SyncState state = open();
  private long now;

  private static PeerId peer(int seed) {
    return new PeerId(SigningKey.ofSeed(Digest.sha256(new byte[seed]).bytes()).publicKey());
  }

  private SyncState open() {
    return new SyncState(rows, bytes -> bytes[0] = (byte) 0x80); // no random jitter
  }

  private Payload next() {
    return state.next(PEER, now, PAYLOAD_BYTES_MAX, id -> BODY);
  }

  /**
   * Tests the record that results from each event and each initial record, and whether an ACK
   * follows. A dot marks an impossible combination.
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    // event,                   none,      OFFER,     REQUEST,  MESSAGE
    "is new and offered first,  OFFER,     .,         .,        .",
    "is new and sent at once,   MESSAGE,   .,         .,        .",
    "OFFER of what is missing,  REQUEST,   .,         REQUEST,  .",
    "OFFER of what is here,     none ACK,  none ACK,  .,        none ACK",
    "REQUEST,                   MESSAGE,   MESSAGE,   .,        MESSAGE",
    "MESSAGE that is new,       none ACK,  .,         none ACK, .",
    "MESSAGE that is here,      none ACK,  none ACK,  .,        none ACK",
    "ACK,                       none,      none,      REQUEST,  none",
    "the peer leaves the group, none,      none,      REQUEST,  none"
  })
  void event_anyInitialRecord_yieldsExpectedRecord(
      String event, String none, String offer, String request, String message) {
    check(event, Optional.empty(), none);
    check(event, Optional.of(SyncState.Type.OFFER), offer);
    check(event, Optional.of(SyncState.Type.REQUEST), request);
    check(event, Optional.of(SyncState.Type.MESSAGE), message);
  }

  private void check(String event, Optional<SyncState.Type> before, String expected) {
    if (expected.equals(".")) {
      return;
    }
    state = open();
    state.online(PEER, now);
    before.ifPresent(
        type -> {
          if (type == SyncState.Type.REQUEST) {
            state.onOfferOfMissing(PEER, ID, now);
          } else {
            state.enqueue(PEER, GROUP, ID, type, now);
          }
        });
    applyEvent(event);
    rows.commit();

    String after = state.record(PEER, ID).map(Enum::name).orElse("none");
    String ack = next().acks().equals(List.of(ID)) ? " ACK" : "";
    assertThat(after + ack).as("%s at %s", event, before).isEqualTo(expected);
    assertThat(open().record(PEER, ID)).as("after a restart").isEqualTo(state.record(PEER, ID));
    state.onAcknowledged(PEER, ID);
    state.cancelRequests(ID);
    rows.commit();
  }

  private void applyEvent(String event) {
    switch (event) {
      case "is new and offered first" -> state.enqueue(PEER, GROUP, ID, SyncState.Type.OFFER, now);
      case "is new and sent at once" -> state.enqueue(PEER, GROUP, ID, SyncState.Type.MESSAGE, now);
      case "OFFER of what is missing" -> state.onOfferOfMissing(PEER, ID, now);
      case "OFFER of what is here" -> state.onOfferOfStored(PEER, ID);
      case "REQUEST" -> state.enqueue(PEER, GROUP, ID, SyncState.Type.MESSAGE, now);
      case "MESSAGE that is new" -> {
        state.onMessageArrived(ID);
        state.confirmPeerHas(PEER, ID);
      }
      case "MESSAGE that is here" -> state.confirmPeerHas(PEER, ID);
      case "ACK" -> state.onAcknowledged(PEER, ID);
      case "the peer leaves the group" -> state.removeGroupRecords(PEER, GROUP);
      default -> throw new AssertionError(event);
    }
  }

  @Test
  void next_noResponse_alternatesMessageAndOfferWithBackoff() {
    state.online(PEER, now);
    state.enqueue(PEER, GROUP, ID, SyncState.Type.MESSAGE, now);

    List<String> sent = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      long before = now;
      now = Math.max(now, state.due(PEER).orElseThrow());
      sent.add((now - before) / 1_000 + (next().messages().isEmpty() ? " offer" : " message"));
    }

    assertThat(sent)
        .containsExactly(
            "0 message",
            "4 offer",
            "8 message",
            "16 offer",
            "32 message",
            "64 offer",
            "128 message",
            "256 offer",
            "300 message",
            "300 offer");
  }

  @Test
  void online_afterDisconnect_allIsDueAndSentMessagesAreOffered() {
    Digest unsent = Digest.sha256(new byte[2]);
    state.online(PEER, now);
    state.enqueue(PEER, GROUP, ID, SyncState.Type.MESSAGE, now);
    assertThat(next().messages()).hasSize(1);
    state.offline(PEER);
    state.enqueue(PEER, GROUP, unsent, SyncState.Type.MESSAGE, now);
    assertThat(state.due(PEER)).isEmpty();

    state.online(PEER, now);
    Payload payload = next();

    assertThat(payload.offers()).containsExactly(ID);
    assertThat(payload.messages()).hasSize(1);
    assertThat(state.due(PEER)).isEqualTo(OptionalLong.of(4_000));
  }

  @Test
  @Tag("long")
  void next_manyRecords_boundsPayloadsAndSendsEveryRecord() {
    state.online(PEER, now);
    for (int i = 0; i < 5_000; i++) {
      SyncState.Type type = i % 100 == 0 ? SyncState.Type.MESSAGE : SyncState.Type.OFFER;
      state.enqueue(PEER, GROUP, Digest.sha256(new byte[i + 1]), type, now);
    }
    int offers = 0;
    int messages = 0;
    for (Payload payload = next(); payload.encode().length > 0; payload = next()) {
      assertThat(payload.encode().length).isBetween(1, PAYLOAD_BYTES_MAX);
      offers += payload.offers().size();
      messages += payload.messages().size();
      now += 10;
    }

    assertThat(offers).isEqualTo(4_950);
    assertThat(messages).isEqualTo(50);
  }

  @Test
  void offer_fromSeveralPeers_isRequestedFromOneAtATime() {
    state.online(PEER, now);
    state.online(OTHER, now);
    state.onOfferOfMissing(OTHER, ID, now);
    state.onOfferOfMissing(PEER, ID, now);

    assertThat(next().requests()).isEmpty();
    now += 4_000;
    assertThat(next().requests()).containsExactly(ID);
  }

  @Test
  @Tag("long")
  void offer_beyondRequestLimit_isRequestedWhenOfferedAgain() {
    state.online(PEER, now);
    for (int i = 0; i < SyncState.REQUESTS_MAX; i++) {
      state.onOfferOfMissing(PEER, Digest.sha256(RowBuffer.number(i)), now);
    }
    state.onOfferOfMissing(PEER, ID, now);
    assertThat(state.record(PEER, ID)).isEmpty();

    state.onMessageArrived(Digest.sha256(RowBuffer.number(7)));
    state.onOfferOfMissing(PEER, ID, now);
    assertThat(state.record(PEER, ID)).contains(SyncState.Type.REQUEST);
  }

  @Test
  void offer_crossesLocalOfferOfSameMessage_needsNoAck() {
    state.online(PEER, now);
    state.enqueue(PEER, GROUP, ID, SyncState.Type.OFFER, now);
    assertThat(next().offers()).containsExactly(ID);

    assertThat(state.onOfferOfStored(PEER, ID)).isTrue();
    assertThat(next().encode()).isEmpty();
    state.onOfferOfStored(PEER, ID); // a repeated offer means that the local offer was lost
    assertThat(next().acks()).containsExactly(ID);
  }

  @Test
  void unacknowledged_listsMessagesOldestFirst() {
    Digest later = Digest.sha256(new byte[2]);
    state.enqueue(PEER, GROUP, ID, SyncState.Type.MESSAGE, now);
    state.enqueue(PEER, GROUP, later, SyncState.Type.OFFER, now);
    state.enqueue(OTHER, GROUP, ID, SyncState.Type.MESSAGE, now);
    state.onOfferOfMissing(PEER, Digest.sha256(new byte[3]), now);
    rows.commit();

    Map<Digest, Set<PeerId>> missing = open().unacknowledged(GROUP);

    assertThat(missing)
        .containsOnly(Map.entry(ID, Set.of(PEER, OTHER)), Map.entry(later, Set.of(PEER)));
    assertThat(missing.keySet()).containsExactly(ID, later);
  }
}
