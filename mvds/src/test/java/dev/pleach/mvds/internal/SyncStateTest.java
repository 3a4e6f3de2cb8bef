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
  private static final int ROOM = 65_536;

  private final Store store = InMemStore.create();
  private final Rows rows = new Rows(store);
  private SyncState state = open();
  private long now;

  private static PeerId peer(int seed) {
    return new PeerId(SigningKey.ofSeed(Digest.sha256(new byte[seed]).bytes()).publicKey());
  }

  private SyncState open() {
    return new SyncState(rows, bytes -> bytes[0] = (byte) 0x80); // no random jitter
  }

  private Payload next() {
    return state.next(PEER, now, ROOM, id -> BODY);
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
  void anEvent_changesTheRecord(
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
            state.offered(PEER, ID, now);
          } else {
            state.give(PEER, GROUP, ID, type, now);
          }
        });
    happen(event);
    rows.commit();

    String after = state.record(PEER, ID).map(Enum::name).orElse("none");
    String ack = next().acks().equals(List.of(ID)) ? " ACK" : "";
    assertThat(after + ack).as("%s at %s", event, before).isEqualTo(expected);
    assertThat(open().record(PEER, ID)).as("after a restart").isEqualTo(state.record(PEER, ID));
    state.acknowledged(PEER, ID);
    state.forgetRequests(ID);
    rows.commit();
  }

  private void happen(String event) {
    switch (event) {
      case "is new and offered first" -> state.give(PEER, GROUP, ID, SyncState.Type.OFFER, now);
      case "is new and sent at once" -> state.give(PEER, GROUP, ID, SyncState.Type.MESSAGE, now);
      case "OFFER of what is missing" -> state.offered(PEER, ID, now);
      case "OFFER of what is here" -> state.offeredHeld(PEER, ID);
      case "REQUEST" -> state.give(PEER, GROUP, ID, SyncState.Type.MESSAGE, now);
      case "MESSAGE that is new" -> {
        state.arrived(ID);
        state.shared(PEER, ID);
      }
      case "MESSAGE that is here" -> state.shared(PEER, ID);
      case "ACK" -> state.acknowledged(PEER, ID);
      case "the peer leaves the group" -> state.forget(PEER, GROUP);
      default -> throw new AssertionError(event);
    }
  }

  @Test
  void whatIsNotAnswered_isRepeatedAfterGrowingWaits_theMessageEverySecondTime() {
    state.online(PEER, now);
    state.give(PEER, GROUP, ID, SyncState.Type.MESSAGE, now);

    List<String> said = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      long before = now;
      now = Math.max(now, state.due(PEER).orElseThrow());
      said.add((now - before) / 1_000 + (next().messages().isEmpty() ? " offer" : " message"));
    }

    assertThat(said)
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
  void whenAPeerIsBack_allIsDue_andWhatMayHaveArrivedIsOffered() {
    Digest unsent = Digest.sha256(new byte[2]);
    state.online(PEER, now);
    state.give(PEER, GROUP, ID, SyncState.Type.MESSAGE, now);
    assertThat(next().messages()).hasSize(1);
    state.offline(PEER);
    state.give(PEER, GROUP, unsent, SyncState.Type.MESSAGE, now);
    assertThat(state.due(PEER)).isEmpty();

    state.online(PEER, now);
    Payload payload = next();

    assertThat(payload.offers()).containsExactly(ID);
    assertThat(payload.messages()).hasSize(1);
    assertThat(state.due(PEER)).isEqualTo(OptionalLong.of(4_000));
  }

  @Test
  void aPayload_isBounded_andNothingStarves() {
    state.online(PEER, now);
    for (int i = 0; i < 5_000; i++) {
      SyncState.Type type = i % 100 == 0 ? SyncState.Type.MESSAGE : SyncState.Type.OFFER;
      state.give(PEER, GROUP, Digest.sha256(new byte[i + 1]), type, now);
    }
    int offers = 0;
    int messages = 0;
    for (Payload payload = next(); payload.encode().length > 0; payload = next()) {
      assertThat(payload.encode().length).isBetween(1, ROOM);
      offers += payload.offers().size();
      messages += payload.messages().size();
      now += 10;
    }

    assertThat(offers).isEqualTo(4_950);
    assertThat(messages).isEqualTo(50);
  }

  @Test
  void aMessageThatSeveralOffer_isAskedOfOneAfterTheOther() {
    state.online(PEER, now);
    state.online(OTHER, now);
    state.offered(OTHER, ID, now);
    state.offered(PEER, ID, now);

    assertThat(next().requests()).isEmpty();
    now += 4_000;
    assertThat(next().requests()).containsExactly(ID);
  }

  @Test
  void whoeverOffersMoreThanCanBeAskedFor_isAskedForTheRestLater() {
    state.online(PEER, now);
    for (int i = 0; i < SyncState.REQUESTS_MAX; i++) {
      state.offered(PEER, Digest.sha256(Rows.number(i)), now);
    }
    state.offered(PEER, ID, now);
    assertThat(state.record(PEER, ID)).isEmpty();

    state.arrived(Digest.sha256(Rows.number(7)));
    state.offered(PEER, ID, now);
    assertThat(state.record(PEER, ID)).contains(SyncState.Type.REQUEST);
  }

  @Test
  void whoIsOfferedWhatItOffers_needsNoAck() {
    state.online(PEER, now);
    state.give(PEER, GROUP, ID, SyncState.Type.OFFER, now);
    assertThat(next().offers()).containsExactly(ID);

    assertThat(state.offeredHeld(PEER, ID)).isTrue();
    assertThat(next().encode()).isEmpty();
    state.offeredHeld(PEER, ID); // a repeated offer means that the local offer was lost
    assertThat(next().acks()).containsExactly(ID);
  }

  @Test
  void unacknowledgedMessages_areListedInTheirOrder() {
    Digest later = Digest.sha256(new byte[2]);
    state.give(PEER, GROUP, ID, SyncState.Type.MESSAGE, now);
    state.give(PEER, GROUP, later, SyncState.Type.OFFER, now);
    state.give(OTHER, GROUP, ID, SyncState.Type.MESSAGE, now);
    state.offered(PEER, Digest.sha256(new byte[3]), now);
    rows.commit();

    Map<Digest, Set<PeerId>> missing = open().unacknowledged(GROUP);

    assertThat(missing)
        .containsOnly(Map.entry(ID, Set.of(PEER, OTHER)), Map.entry(later, Set.of(PEER)));
    assertThat(missing.keySet()).containsExactly(ID, later);
  }
}
