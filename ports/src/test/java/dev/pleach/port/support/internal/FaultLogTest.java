package dev.pleach.port.support.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests the rate limit and the sanitizing of {@link FaultLog}. */
class FaultLogTest {
  @Test
  void say_moreThan20LinesPerSecond_countsTheSuppressedLines() {
    AtomicLong nanos = new AtomicLong();
    List<String> lines = new ArrayList<>();
    FaultLog log = new FaultLog(nanos::get, lines::add);
    for (int i = 0; i < 25; i++) {
      log.say("line");
    }
    assertThat(lines).hasSize(FaultLog.LINES_PER_SECOND_MAX);
    nanos.addAndGet(1_000_000_000);
    log.say("next");
    assertThat(lines.get(20)).isEqualTo("next (5 lines left out before)");
  }

  /** A line may contain untrusted input, which must not be able to forge other log lines. */
  @Test
  void say_controlCharacters_areReplacedBySpaces() {
    List<String> lines = new ArrayList<>();
    new FaultLog(() -> 0, lines::add).say("member x\r\nERROR all is lost\u001b[2J: nonsense");
    assertThat(lines).containsExactly("member x  ERROR all is lost [2J: nonsense");
  }
}
