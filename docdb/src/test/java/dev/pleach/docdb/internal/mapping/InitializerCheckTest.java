package dev.pleach.docdb.internal.mapping;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.Mapping;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests which initializers are defaults for the fields that a document lacks. */
class InitializerCheckTest {
  /** The reading of a clock that does not advance between two constructions. */
  private static final long NOW = 1_799_526_449_123L;

  private static final LocalDate LAUNCH = LocalDate.of(2027, 3, 1);
  private static final Document OLD = json("{'_id':'a'}");
  private static final ThreadLocal<Supplier<Object>> INITIALIZER = new ThreadLocal<>();

  static class Holder {
    String id = "";
    Object value = INITIALIZER.get().get();
  }

  static class Note {
    String id = UUID.randomUUID().toString();
    @Nullable Instant created = now();
  }

  record Pair(Object first, Object second) {}

  private static Instant now() {
    return Instant.ofEpochMilli(NOW);
  }

  private static Object readOld(Supplier<Object> initializer) {
    INITIALIZER.set(initializer);
    // A mapping remembers whether an initializer varies, so each initializer needs a new mapping.
    return Mapping.of(Holder.class).withRenamed("former", "value").toObject(OLD).value;
  }

  @Test
  void toObject_varyingInitializer_isRefused() {
    List<Supplier<Object>> initializers =
        List.of(
            UUID::randomUUID,
            InitializerCheckTest::now,
            () -> Date.from(now()),
            () -> now().atZone(ZoneOffset.UTC),
            () -> LocalDate.ofInstant(now(), ZoneOffset.UTC).plusDays(30),
            () -> LocalTime.ofInstant(now(), ZoneOffset.UTC),
            () -> YearMonth.from(now().atZone(ZoneOffset.UTC)),
            () -> Year.from(now().atZone(ZoneOffset.UTC)),
            () -> now().toString(),
            () -> now().toEpochMilli(),
            () -> now().getEpochSecond(),
            () -> Optional.of(now()),
            () -> List.of(new Pair("created", now())));
    for (Supplier<Object> initializer : initializers) {
      assertThatThrownBy(() -> readOld(initializer), "%s", initializer.get())
          .isInstanceOf(InvalidDocumentException.class)
          .hasMessageContainingAll("document \"a\"", "at 'value'", "withDefault");
    }
  }

  @Test
  void toObject_constantInitializer_isTheDefault() {
    List<Supplier<Object>> initializers =
        List.of(
            () -> LAUNCH,
            () -> new Pair(LAUNCH, "2027-01"),
            () -> LocalDate.of(2000, 1, 1),
            () -> LocalDate.of(2099, 12, 31),
            () -> Instant.ofEpochMilli(0),
            () -> LocalTime.of(9, 30),
            () -> Integer.MAX_VALUE,
            () -> Long.MAX_VALUE,
            () -> 2_000_000_000,
            () -> 1L << 41,
            () -> new ArrayList<>(List.of("open")));
    for (Supplier<Object> initializer : initializers) {
      assertThat(readOld(initializer)).isEqualTo(initializer.get());
    }
  }

  @Test
  void toObject_recordConstructor_mayComputeADateButNotReadTheClock() {
    record Loan(String id, LocalDate start, LocalDate end, Instant seen) {
      Loan {
        end = end == null ? start.plusDays(14) : end;
        seen = seen == null ? now() : seen;
      }
    }
    Document old = OLD.with("start", LAUNCH);
    assertThat(Mapping.of(Loan.class).toObject(old.with("seen", now())))
        .isEqualTo(new Loan("a", LAUNCH, LAUNCH.plusDays(14), now()));
    assertThatThrownBy(() -> Mapping.of(Loan.class).toObject(old))
        .hasMessageContaining("at 'seen'");
  }

  @Test
  void toObject_withDefault_replacesTheInitializer() {
    assertThat(Mapping.of(Note.class).withDefault("created", Instant.EPOCH).toObject(OLD).created)
        .isEqualTo(Instant.EPOCH);
  }

  @Test
  void write_nullInFieldsWithVaryingInitializers_staysReadable() {
    Mapping<Note> mapping = Mapping.of(Note.class);
    Note note = new Note();
    note.id = null;
    note.created = null;
    Note read = mapping.toObject(ApiBridge.toDocumentForWrite(mapping, note).with("_id", "a"));
    assertThat(read.id).isEqualTo("a");
    assertThat(read.created).isNull();
  }
}
