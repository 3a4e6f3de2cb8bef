package dev.pleach.replica.internal.kernel.scheduling;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.PeerId;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how {@link PeerBudget} computes a peer's penalty and refuses its connections. */
class PeerBudgetTest {
  private static final long MS = 1_000_000L;
  private static final long SECOND = 1_000 * MS;

  private final PeerBudget budget = new PeerBudget(0);
  private final TimeSliceResult sliceResult = new TimeSliceResult();

  private void chargeSlices(int count, long nanos) {
    for (int i = 0; i < count; i++) {
      budget.charge(nanos, sliceResult);
    }
    sliceResult.clear();
  }

  @Test
  void charge_newBlocks_addsNoPenalty() {
    sliceResult.recordDelivery(500, 500);
    chargeSlices(1_000, 20 * MS);
    assertThat(budget.penalty()).isZero();
  }

  @Test
  void charge_noProgress_addsPenaltyUpToTheMaximum() {
    sliceResult.recordDelivery(1, 0);
    chargeSlices(6, MS);
    assertThat(budget.isPenalized()).isTrue();
    chargeSlices(100_000, MS);
    assertThat(budget.penalty()).isEqualTo(PeerBudget.PENALTY_MAX);
  }

  @Test
  void charge_peerFetchesData_isNotPenalized() {
    sliceResult.recordSent(65_536);
    chargeSlices(1_000, 5 * MS);
    assertThat(budget.isPenalized()).isFalse();
  }

  /** A long history takes few bytes to send, but a long time to prepare. */
  @Test
  void charge_peerFetchesLongHistory_isNotPenalized() {
    for (int i = 0; i < 100; i++) {
      sliceResult.recordServingTime(SECOND);
      sliceResult.recordSent(1);
      budget.charge(SECOND, sliceResult);
      sliceResult.clear();
    }
    assertThat(budget.isPenalized()).isFalse();
  }

  /** In a JVM that has just started, the handshake of an honest peer takes this long. */
  @Test
  void charge_peerFetchesAfterSlowHandshake_penaltyEnds() {
    chargeSlices(1, 60 * MS);
    assertThat(budget.isPenalized()).isTrue();
    for (int i = 0; i < 4; i++) {
      sliceResult.recordServingTime(4 * MS);
      chargeSlices(1, 5 * MS);
    }
    assertThat(budget.isPenalized()).isFalse();
  }

  @Test
  void charge_afterViolation_sentBytesEarnNoCreditUntilProgress() {
    sliceResult.recordViolation();
    chargeSlices(1, MS);
    assertThat(budget.isPenalized()).isTrue();
    sliceResult.recordSent(65_536);
    chargeSlices(100, MS);
    assertThat(budget.penalty()).isGreaterThan(PeerBudget.VIOLATION_PENALTY);
    sliceResult.recordAgreement();
    chargeSlices(200, MS);
    assertThat(budget.isPenalized()).isFalse();
  }

  @Test
  void charge_manyDuplicatesAndFewNewBlocks_isNotPenalized() {
    for (int i = 0; i < 1_000; i++) {
      sliceResult.recordDelivery(1, i % 8 == 0 ? 1 : 0);
      chargeSlices(1, i % 8 == 0 ? 300_000 : 30_000);
    }
    assertThat(budget.isPenalized()).isFalse();
  }

  @Test
  void decayPenalty_manyPenalizedPeers_decaysMoreSlowly() {
    chargeSlices(1_000, MS);
    long penalty = budget.penalty();
    budget.decayPenalty(64 * SECOND, 1);
    assertThat(budget.penalty()).isEqualTo(penalty - SECOND / 2);
    budget.decayPenalty(128 * SECOND, 50);
    assertThat(budget.penalty()).isEqualTo(penalty - SECOND / 2 - SECOND / 100);
  }

  @Test
  void ban_repeated_doublesTheDurationUpToTheMaximum() {
    long now = 0;
    long[] waits = {1, 2, 4, 8, 16, 32, 64, 64};
    for (long wait : waits) {
      budget.ban(now);
      assertThat(budget.isRefused(now + wait * SECOND - 1)).isTrue();
      now += wait * SECOND;
      assertThat(budget.isRefused(now)).isFalse();
    }
    sliceResult.recordAgreement();
    chargeSlices(1, MS);
    budget.ban(now);
    assertThat(budget.isRefused(now + SECOND)).isFalse();
  }

  @Test
  void onSessionStarted_onlyIfPenalized_delaysTheNextSession() {
    budget.onSessionStarted(0);
    assertThat(budget.isRefused(0)).isFalse();
    chargeSlices(100, MS);
    budget.onSessionStarted(0);
    assertThat(budget.isRefused(SECOND / 10 - 1)).isTrue();
    assertThat(budget.isRefused(SECOND / 10)).isFalse();
    sliceResult.recordViolation();
    chargeSlices(1, MS);
    budget.onSessionStarted(0);
    assertThat(budget.isRefused(SECOND - 1)).isTrue();
    assertThat(budget.isRefused(SECOND)).isFalse();
  }

  @Test
  @Tag("long")
  void disconnectedPeers_onlyIfPenalized_areRetainedUpToTheLimit() {
    PeerBudgets budgets = new PeerBudgets();
    for (int i = 0; i < 2 * PeerBudgets.DISCONNECTED_MAX; i++) {
      budgets.connected(peer(i), 0).charge(SECOND, sliceResult);
      budgets.disconnected(peer(i), 0);
      budgets.connected(peer(-1 - i), 0);
      budgets.disconnected(peer(-1 - i), 0);
    }
    assertThat(budgets.size()).isEqualTo(PeerBudgets.DISCONNECTED_MAX);
    assertThat(budgets.connected(peer(2 * PeerBudgets.DISCONNECTED_MAX - 1), 0).isPenalized())
        .isTrue();
    assertThat(budgets.connected(peer(0), 0).isPenalized()).isFalse();
  }

  private static PeerId peer(int number) {
    byte[] seed = ByteBuffer.allocate(32).putInt(number).array();
    return new PeerId(SigningKey.ofSeed(seed).publicKey());
  }
}
