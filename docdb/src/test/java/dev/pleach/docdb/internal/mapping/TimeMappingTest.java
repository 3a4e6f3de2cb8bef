package dev.pleach.docdb.internal.mapping;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.Mapping;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.TypedCollection;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the stored forms of {@link OffsetDateTime} and {@link Duration}. */
class TimeMappingTest {
  record Call(int id, OffsetDateTime start, Duration length) {}

  private static final Mapping<Call> CALLS = Mapping.of(Call.class);
  private static final OffsetDateTime TOKYO = OffsetDateTime.parse("2026-05-01T17:00+09:00");

  @Test
  void offsetDateTime_isComparedByInstant_andReadInUtc() {
    Document stored = CALLS.toDocument(new Call(1, TOKYO, Duration.ofSeconds(2)));
    assertThat(stored)
        .isEqualTo(json("{'_id':1,'start':{'$date':'2026-05-01T08:00:00Z'},'length':2000}"));
    assertThat(Filter.lt("start", OffsetDateTime.parse("2026-05-01T09:00Z")).matches(stored))
        .isTrue();
    assertThat(CALLS.toObject(stored).start()).hasToString("2026-05-01T08:00Z");
  }

  @Test
  void duration_wholeRange_isExactAndSortedByLength() {
    List<Duration> ascending =
        List.of(
            Duration.ofSeconds(Long.MIN_VALUE),
            Duration.ofMillis(-1),
            Duration.ofNanos(-1),
            Duration.ZERO,
            Duration.ofNanos(1_500_000),
            Duration.ofSeconds(9),
            Duration.ofSeconds(10),
            Duration.ofSeconds(Long.MAX_VALUE, 999_999_999));
    try (Node node = Node.isolated()) {
      TypedCollection<Call> calls =
          ApiBridge.createDatabase(node.pleach()).createCollection("calls").as(CALLS);
      ascending.forEach(one -> calls.insertOne(new Call(-ascending.indexOf(one), TOKYO, one)));
      assertThat(calls.find().sort(Sort.ascending("length")).toList())
          .map(Call::length)
          .isEqualTo(ascending);
      assertThat(calls.find(Filter.gt("length", Duration.ofMillis(1))).count()).isEqualTo(4);
    }
  }

  @Test
  void duration_outOfRangeOrNotNumber_isRejected() {
    for (String length : List.of("1e300", "'PT1S'")) {
      assertThatThrownBy(() -> CALLS.toObject(json("{'length':" + length + "}")))
          .isInstanceOf(InvalidDocumentException.class)
          .hasMessageContaining("cannot be read as Duration");
    }
  }

  @Test
  void converters_takePrecedence() {
    Mapping<Call> mapping =
        CALLS
            .withConverter(Duration.class, Long.class, Duration::toSeconds, Duration::ofSeconds)
            .withConverter(
                OffsetDateTime.class, String.class, Object::toString, OffsetDateTime::parse);
    Call call = new Call(1, TOKYO, Duration.ofSeconds(2));
    Document stored = json("{'_id':1,'start':'2026-05-01T17:00+09:00','length':2}");
    assertThat(mapping.toDocument(call)).isEqualTo(stored);
    assertThat(mapping.toObject(stored)).isEqualTo(call);
  }
}
