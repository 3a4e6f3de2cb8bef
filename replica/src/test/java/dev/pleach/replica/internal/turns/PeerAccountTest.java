package dev.pleach.replica.internal.turns;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.PeerId;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** Tests how {@link PeerAccount} computes a peer's penalty and refuses its connections. */
class PeerAccountTest {
  private static final long MS = 1_000_000L;
  private static final long SECOND = 1_000 * MS;

  private final PeerAccount account = new PeerAccount(0);
  private final TurnResult turnResult = new TurnResult();

  private void turns(int count, long nanos) {
    for (int i = 0; i < count; i++) {
      account.charge(nanos, turnResult);
    }
    turnResult.clear();
  }

  @Test
  void workThatBringsBlocks_isNotOwed() {
    turnResult.delivered(500, 500);
    turns(1_000, 20 * MS);
    assertThat(account.debt()).isZero();
  }

  @Test
  void workThatBringsNothing_isOwed_upToABound() {
    turnResult.delivered(1, 0);
    turns(6, MS);
    assertThat(account.isInDebt()).isTrue();
    turns(100_000, MS);
    assertThat(account.debt()).isEqualTo(PeerAccount.DEBT_MAX);
  }

  @Test
  void peerThatFetches_isInNoDebt() {
    turnResult.sent(65_536);
    turns(1_000, 5 * MS);
    assertThat(account.isInDebt()).isFalse();
  }

  /** A long history takes few bytes to send, but a long time to prepare. */
  @Test
  void peerThatIsGivenALongHistory_isInNoDebt() {
    for (int i = 0; i < 100; i++) {
      turnResult.gave(SECOND);
      turnResult.sent(1);
      account.charge(SECOND, turnResult);
      turnResult.clear();
    }
    assertThat(account.isInDebt()).isFalse();
  }

  @Test
  void peerKnownForAFault_paysNothingByFetching_untilItBringsSomething() {
    turnResult.fault();
    turns(1, MS);
    assertThat(account.isInDebt()).isTrue();
    turnResult.sent(65_536);
    turns(100, MS);
    assertThat(account.debt()).isGreaterThan(PeerAccount.FAULT_COSTS);
    turnResult.agreed();
    turns(200, MS);
    assertThat(account.isInDebt()).isFalse();
  }

  @Test
  void blocksThatOthersHaveBrought_areOutweighedByAFewThatAreNews() {
    for (int i = 0; i < 1_000; i++) {
      turnResult.delivered(1, i % 8 == 0 ? 1 : 0);
      turns(1, i % 8 == 0 ? 300_000 : 30_000);
    }
    assertThat(account.isInDebt()).isFalse();
  }

  @Test
  void debt_isForgottenSlowly_andMoreSlowlyAmongMany() {
    turns(1_000, MS);
    long owed = account.debt();
    account.forget(64 * SECOND, 1);
    assertThat(account.debt()).isEqualTo(owed - SECOND / 2);
    account.forget(128 * SECOND, 50);
    assertThat(account.debt()).isEqualTo(owed - SECOND / 2 - SECOND / 100);
  }

  @Test
  void whoIsThrownOut_isRefusedForLongerEachTime_upToABound() {
    long now = 0;
    long[] waits = {1, 2, 4, 8, 16, 32, 64, 64};
    for (long wait : waits) {
      account.thrownOut(now);
      assertThat(account.isRefused(now + wait * SECOND - 1)).isTrue();
      now += wait * SECOND;
      assertThat(account.isRefused(now)).isFalse();
    }
    turnResult.agreed();
    turns(1, MS);
    account.thrownOut(now);
    assertThat(account.isRefused(now + SECOND)).isFalse();
  }

  @Test
  void peerInDebt_hasASessionOnceInAWhile_anyOtherWheneverItComes() {
    account.admitted(0);
    assertThat(account.isRefused(0)).isFalse();
    turns(100, MS);
    account.admitted(0);
    assertThat(account.isRefused(SECOND / 10 - 1)).isTrue();
    assertThat(account.isRefused(SECOND / 10)).isFalse();
    turnResult.fault();
    turns(1, MS);
    account.admitted(0);
    assertThat(account.isRefused(SECOND - 1)).isTrue();
    assertThat(account.isRefused(SECOND)).isFalse();
  }

  @Test
  void peersThatAreAway_areRememberedUpToABound_andThoseThatOweNothingNotAtAll() {
    PeerAccounts accounts = new PeerAccounts();
    for (int i = 0; i < 2 * PeerAccounts.AWAY_MAX; i++) {
      accounts.connected(peer(i), 0).charge(SECOND, turnResult);
      accounts.disconnected(peer(i), 0);
      accounts.connected(peer(-1 - i), 0);
      accounts.disconnected(peer(-1 - i), 0);
    }
    assertThat(accounts.size()).isEqualTo(PeerAccounts.AWAY_MAX);
    assertThat(accounts.connected(peer(2 * PeerAccounts.AWAY_MAX - 1), 0).isInDebt()).isTrue();
    assertThat(accounts.connected(peer(0), 0).isInDebt()).isFalse();
  }

  private static PeerId peer(int number) {
    byte[] seed = ByteBuffer.allocate(32).putInt(number).array();
    return new PeerId(SigningKey.ofSeed(seed).publicKey());
  }
}
