package dev.pleach.docdb.internal.mapping;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.Mapping;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.TypedCollection;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.LongRange;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the stored forms of {@link OffsetDateTime} and {@link Duration}. */
class TimeMappingTest {
  record Call(int id, OffsetDateTime start, Duration length) {}

  private static final Mapping<Call> CALLS = Mapping.of(Call.class);
  private static final OffsetDateTime TOKYO = OffsetDateTime.parse("2026-05-01T17:00+09:00");

  @Test
  void offsetDateTime_isADateInJson_andADateWithoutAnOffsetIsReadInUtc() {
    Document stored = CALLS.toDocument(new Call(1, TOKYO, Duration.ofSeconds(2)));
    Document plain = json("{'_id':1,'start':{'$date':'2026-05-01T08:00:00Z'},'length':2000}");
    assertThat(stored.toJson()).contains("{\"$date\":\"2026-05-01T17:00:00+09:00\"}");
    assertThat(CALLS.toObject(stored).start()).isEqualTo(TOKYO);
    assertThat(CALLS.toObject(plain).start()).hasToString("2026-05-01T08:00Z");
  }

  @Property(tries = 200)
  void offsetDateTime_inJson_keepsItsOffset(
      @ForAll @LongRange(min = -62_000_000_000_000L, max = 253_000_000_000_000L) long millis,
      @ForAll @IntRange(min = -64_800, max = 64_800) int seconds,
      @ForAll boolean hasWholeMinutes) {
    ZoneOffset offset = ZoneOffset.ofTotalSeconds(hasWholeMinutes ? seconds / 60 * 60 : seconds);
    Call call = new Call(1, Instant.ofEpochMilli(millis).atOffset(offset), Duration.ZERO);
    Document stored = CALLS.toDocument(call);
    assertThat(CALLS.toObject(Document.parse(stored.toJson()))).isEqualTo(call);
    assertThat(CALLS.toObject(Document.fromMap(stored.toJsonMap()))).isEqualTo(call);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void offsetDateTime_keepsItsOffset_andIsComparedByItsMoment(boolean isIndexed) {
    OffsetDateTime utc = OffsetDateTime.parse("2026-05-01T08:00Z");
    OffsetDateTime later = OffsetDateTime.parse("2026-05-01T05:00-04:00");
    try (Node node = Node.isolated()) {
      TypedCollection<Call> calls =
          ApiBridge.createDatabase(node.pleach()).createCollection("calls").as(CALLS);
      if (isIndexed) {
        calls.documents().createIndex(Index.ascending("start"));
      }
      List<OffsetDateTime> starts = List.of(later, TOKYO, utc);
      starts.forEach(one -> calls.insertOne(new Call(starts.indexOf(one), one, Duration.ZERO)));
      assertThat(calls.find().sort(Sort.ascending("start").thenAscending("_id")).toList())
          .map(Call::start)
          .containsExactly(TOKYO, utc, later);
      for (Object moment : List.of(TOKYO, utc, utc.toInstant())) {
        assertThat(calls.find(Filter.eq("start", moment)).count()).isEqualTo(2);
        assertThat(calls.find(Filter.in("start", List.of(moment))).count()).isEqualTo(2);
        assertThat(calls.find(Filter.gt("start", moment)).count()).isEqualTo(1);
      }
      assertThat(calls.documents().aggregate(json("{'$group':{'_id':'$start'}}")).toList())
          .hasSize(2);

      calls.updateOne(Filter.eq("_id", 2), Update.set("start", TOKYO));
      Call seen = calls.findById(2).orElseThrow();
      assertThat(seen.start()).isEqualTo(TOKYO);
      calls.updateOne(seen, new Call(2, utc, Duration.ZERO));
      assertThat(calls.findById(2).orElseThrow().start()).isEqualTo(utc);
    }
  }

  @Test
  void offsetDateTime_asAnId_isStoredInUtc_andIsRefusedInAnObject() {
    record Slot(OffsetDateTime id) {}
    record Shifts(Map<OffsetDateTime, String> names) {}
    assertThatThrownBy(() -> Mapping.of(Shifts.class).toDocument(new Shifts(Map.of(TOKYO, "ann"))))
        .hasMessageContaining("UTC");
    try (Node node = Node.isolated()) {
      Collection slots = ApiBridge.createDatabase(node.pleach()).createCollection("slots");
      TypedCollection<Slot> typed = slots.as(Mapping.of(Slot.class));
      assertThatThrownBy(() -> typed.insertOne(new Slot(TOKYO))).hasMessageContaining("UTC");
      Document slot = Document.of("_id", TOKYO);
      Document inUtc = Document.of("_id", TOKYO.toInstant());
      assertThat(inUtc.id()).hasValue(slots.insertOne(slot).insertedId());
      assertThat(slots.findById(TOKYO)).hasValue(inUtc);
      assertThat(slots.history(TOKYO)).hasSize(1);
      slots.replaceOne(Filter.eq("_id", TOKYO), slot.with("n", 1));
      assertThat(slots.find().toList()).containsExactly(inUtc.with("n", 1));
      slots.deleteMany(Filter.all());
      slots.replaceOne(Filter.eq("_id", TOKYO), slot, UpdateOptions.upsert());
      assertThat(slots.find().toList()).containsExactly(inUtc);
      assertThat(slots.deleteOne(Filter.eq("_id", TOKYO)).deletedCount()).isEqualTo(1);
    }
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
