package dev.pleach.dag.sync.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the timeouts of {@link ExchangeTimers}, with the jitter fixed at its minimum of four fifths
 * of each delay.
 */
class ExchangeTimersTest {
  private static final long SECOND = ExchangeTimers.SECOND;
  private static final long ANSWER = SECOND * 4 / 5;
  private static final long ACKNOWLEDGEMENT = 8 * ANSWER;

  private final ExchangeTimers timers = new ExchangeTimers(() -> 0, () -> SECOND / 10);
  private long now;

  @BeforeEach
  void begin() {
    timers.begin(now);
  }

  @Test
  void silentPeer_isAskedMoreAndMoreSeldom_thenGivenUp() {
    assertThat(patience()).isEqualTo(ANSWER);
    assertThat(deadlinePasses()).isTrue();
    timers.begin(now);
    assertThat(patience()).isEqualTo(2 * ANSWER);
    assertThat(deadlinePasses()).isTrue();
    timers.begin(now);
    assertThat(patience()).isEqualTo(4 * ANSWER);
    assertThat(deadlinePasses()).isFalse();
  }

  @Test
  void slowPeer_isWaitedForLongerEachTime() {
    timers.heard(now, true);
    assertThat(patience()).isEqualTo(ACKNOWLEDGEMENT);
    assertThat(deadlinePasses()).isTrue();
    timers.begin(now);
    timers.heard(now, true);
    assertThat(patience()).isEqualTo(2 * ACKNOWLEDGEMENT);
  }

  /** Lost DOC_OPENs are no indication of how long an acknowledgement takes. */
  @Test
  void peerThatAnswersInTheEnd_isNotTakenForSlow() {
    assertThat(deadlinePasses()).isTrue();
    timers.begin(now);
    assertThat(deadlinePasses()).isTrue();
    timers.begin(now);
    timers.heard(now, true);
    assertThat(patience()).isEqualTo(ACKNOWLEDGEMENT);
    assertThat(deadlinePasses()).isTrue();
    timers.begin(now);
    timers.heard(now, true);
    assertThat(patience()).isEqualTo(2 * ACKNOWLEDGEMENT);
  }

  @Test
  void answersWithoutProgress_doNotKeepAnExchangeForEver() {
    int tries = 0;
    do {
      timers.heard(now, false);
      tries++;
    } while (deadlinePasses() && tries < 1_000);
    assertThat(tries).isLessThan(1_000);
    assertThat(now).isLessThanOrEqualTo(2 * ExchangeTimers.PROGRESS_MAX);
  }

  @Test
  void silenceBetweenAnswers_doesNotKeepAnExchangeForEver() {
    int tries = 0;
    do {
      if (tries % 2 == 0) {
        timers.heard(now, false);
      }
      tries++;
    } while (deadlinePasses() && tries < 1_000);
    assertThat(tries).isLessThan(1_000);
    assertThat(now).isLessThanOrEqualTo(2 * ExchangeTimers.PROGRESS_MAX);
  }

  private long patience() {
    return timers.deadline() - now;
  }

  private boolean deadlinePasses() {
    now = timers.deadline();
    boolean isTriedAgain = timers.tryAgain(now);
    timers.activity(now, false);
    return isTriedAgain;
  }
}
