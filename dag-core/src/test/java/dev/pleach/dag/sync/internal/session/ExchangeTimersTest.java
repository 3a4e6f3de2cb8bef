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
  private static final long ANSWER_TIMEOUT = SECOND * 4 / 5;
  private static final long ACK_TIMEOUT = 8 * ANSWER_TIMEOUT;

  private final ExchangeTimers timers = new ExchangeTimers(() -> 0, () -> SECOND / 10);
  private long now;

  @BeforeEach
  void begin() {
    timers.begin(now);
  }

  @Test
  void timeout_silentPeer_doublesAndThenGivesUp() {
    assertThat(timeout()).isEqualTo(ANSWER_TIMEOUT);
    assertThat(expireDeadline()).isTrue();
    timers.begin(now);
    assertThat(timeout()).isEqualTo(2 * ANSWER_TIMEOUT);
    assertThat(expireDeadline()).isTrue();
    timers.begin(now);
    assertThat(timeout()).isEqualTo(4 * ANSWER_TIMEOUT);
    assertThat(expireDeadline()).isFalse();
  }

  @Test
  void timeout_slowPeer_growsWithEachRetry() {
    timers.recordResponse(now, true);
    assertThat(timeout()).isEqualTo(ACK_TIMEOUT);
    assertThat(expireDeadline()).isTrue();
    timers.begin(now);
    timers.recordResponse(now, true);
    assertThat(timeout()).isEqualTo(2 * ACK_TIMEOUT);
  }

  /** Lost DOC_OPENs are no indication of how long an acknowledgement takes. */
  @Test
  void timeout_answerAfterLostRequests_isNotIncreased() {
    assertThat(expireDeadline()).isTrue();
    timers.begin(now);
    assertThat(expireDeadline()).isTrue();
    timers.begin(now);
    timers.recordResponse(now, true);
    assertThat(timeout()).isEqualTo(ACK_TIMEOUT);
    assertThat(expireDeadline()).isTrue();
    timers.begin(now);
    timers.recordResponse(now, true);
    assertThat(timeout()).isEqualTo(2 * ACK_TIMEOUT);
  }

  @Test
  void exchange_answersWithoutProgress_isEventuallyAbandoned() {
    int tries = 0;
    do {
      timers.recordResponse(now, false);
      tries++;
    } while (expireDeadline() && tries < 1_000);
    assertThat(tries).isLessThan(1_000);
    assertThat(now).isLessThanOrEqualTo(2 * ExchangeTimers.PROGRESS_MAX);
  }

  @Test
  void exchange_silenceBetweenAnswers_isEventuallyAbandoned() {
    int tries = 0;
    do {
      if (tries % 2 == 0) {
        timers.recordResponse(now, false);
      }
      tries++;
    } while (expireDeadline() && tries < 1_000);
    assertThat(tries).isLessThan(1_000);
    assertThat(now).isLessThanOrEqualTo(2 * ExchangeTimers.PROGRESS_MAX);
  }

  private long timeout() {
    return timers.deadline() - now;
  }

  private boolean expireDeadline() {
    now = timers.deadline();
    boolean isRetried = timers.retry(now);
    timers.extendDeadline(now, false);
    return isRetried;
  }
}
