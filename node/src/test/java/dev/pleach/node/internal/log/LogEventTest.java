package dev.pleach.node.internal.log;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.inspector.internal.text.Json;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.OffsetDateTime;
import java.util.Optional;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.CharRange;
import net.jqwik.api.constraints.Chars;
import net.jqwik.api.constraints.StringLength;
import org.slf4j.event.Level;

/** Tests the line and JSON formats of {@link LogEvent}. */
class LogEventTest {
  private static final OffsetDateTime NOON = OffsetDateTime.parse("2026-01-31T12:00:00+01:00");

  @Property(tries = 200)
  void format_untrustedMessage_isOneLineAndJsonRoundTrips(
      @ForAll
          @StringLength(max = 40)
          @CharRange(from = 0, to = 0xff)
          @Chars({0x2028, 0x2029, 0x202e, 0xd83d, 0xde00})
          String message) {
    Optional<Throwable> failure = Optional.of(new IllegalStateException(message));
    LogEvent event = new LogEvent(NOON, Level.WARN, "a.B", message, failure);
    assertThat(event.line() + event.json()).doesNotContainPattern("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");
    JsonNode read = Json.parse("the event", event.json());
    assertThat(read.path("message").asText()).isEqualTo(message);
    assertThat(read.path("exception").asText()).contains("IllegalStateException", "\tat ");
  }

  @Example
  void line_hasTimeLevelAndSource() {
    assertThat(new LogEvent(NOON, Level.INFO, "a.B", "C:\\Jörg\nx", Optional.empty()).line())
        .isEqualTo("2026-01-31T12:00:00.000+01:00 INFO B - C:\\Jörg\\nx");
  }

  @Example
  void standardError_libraryOutput_becomesJsonEvents() {
    PrintStream before = System.err;
    ByteArrayOutputStream written = new ByteArrayOutputStream();
    System.setErr(new JsonErrorStream(new PrintStream(written, true, StandardCharsets.UTF_8)));
    try {
      System.err.print("Jörg ");
      System.err.println("\"one\"\ntwo");
    } finally {
      System.setErr(before);
    }
    assertThat(written.toString(StandardCharsets.UTF_8).lines())
        .map(line -> Json.parse("the event", line).path("message").asText())
        .containsSubsequence("Jörg \"one\"", "two");
  }
}
