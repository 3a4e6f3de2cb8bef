package dev.pleach.docdb;

import dev.pleach.dag.Value;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;

/**
 * The classes and the objects of {@link TypedQueryProperties}. A first version stores any subset of
 * the fields, and calls the title {@code name}. Each second version has all fields, with its own
 * defaults. The expected objects come from these defaults, and not from Pleach's reader.
 */
final class TypedVersions {
  static final List<String> IDS = List.of("a", "b", "c", "dd", "ee", "f", "gg", "h");

  private static final ZonedDateTime NOON = ZonedDateTime.parse("2026-05-01T12:00+02:00");
  private static final LocalDate DAY = LocalDate.of(2026, 5, 1);

  private TypedVersions() {}

  /** The declared order differs from the alphabetical order. */
  enum Level {
    LOW,
    MEDIUM,
    HIGH
  }

  record Money(long cents) implements Comparable<Money> {
    @Override
    public int compareTo(Money other) {
      return Long.compare(cents, other.cents);
    }
  }

  record Size(int width, int height) {}

  record OldSize(int width) {}

  /** The first version of a line has no quantity. */
  static final class Line {
    String name = "";
    int quantity = 1;

    Line plus(int more) {
      Line line = new Line();
      line.name = name;
      line.quantity = quantity + more;
      return line;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Line line && name.equals(line.name) && quantity == line.quantity;
    }

    @Override
    public int hashCode() {
      return quantity;
    }

    @Override
    public String toString() {
      return "Line " + quantity;
    }
  }

  record OldLine(String name) {}

  /** Has the defaults of Java. */
  record Plain(
      String id,
      String title,
      int stock,
      boolean keep,
      Level level,
      Money price,
      LocalDate due,
      ZonedDateTime start,
      Size size,
      List<String> tags,
      List<Line> lines) {}

  static final class Initialized {
    String id;
    String title = "b";
    int stock = 10;
    boolean keep = true;
    Level level = Level.MEDIUM;
    Money price = new Money(5);
    LocalDate due;
    ZonedDateTime start;
    Size size = new Size(2, 3);
    List<String> tags = new ArrayList<>(List.of("new"));
    List<Line> lines;
  }

  /** Computes a default from another field, and rejects an empty document. */
  record Computed(
      String id,
      String title,
      int stock,
      boolean keep,
      Level level,
      Money price,
      LocalDate due,
      ZonedDateTime start,
      Size size,
      List<String> tags,
      List<Line> lines) {
    Computed {
      Objects.requireNonNull(id);
      level = level != null ? level : levelOf(id);
    }
  }

  private static Level levelOf(String id) {
    return id.length() > 1 ? Level.HIGH : Level.LOW;
  }

  /** The paths, each with its valid names, some values, and plausible operands of a wrong type. */
  @SuppressWarnings("ImmutableEnumChecker") // The lists are immutable.
  enum Field {
    ID(List.of("id", "_id"), List.of("a", "c", "dd"), List.of()),
    TITLE(List.of("title", "name"), List.of("a", "b", "c"), List.of(5, true, DAY)),
    STOCK(List.of("stock"), List.of(-1, 0, 3, 10), List.of("3", 2.5, 1L << 40, Duration.ZERO)),
    KEEP(List.of("keep"), List.of(false, true), List.of("true", 1, Value.NULL)),
    LEVEL(
        List.of("level"), List.of((Object[]) Level.values()), List.of("low", 7, DayOfWeek.MONDAY)),
    PRICE(List.of("price"), List.of(new Money(1), new Money(5)), List.of("5", 0.5)),
    DUE(
        List.of("due"),
        List.of(DAY, DAY.plusDays(1)),
        List.of("2026-05-01", Instant.EPOCH, DAY.atStartOfDay(), 20_000)),
    START(
        List.of("start"),
        List.of(NOON, ZonedDateTime.parse("2026-05-01T10:00Z"), NOON.plusHours(1)),
        List.of(NOON.toString(), NOON.toLocalDateTime(), DAY)),
    SIZE(List.of("size"), List.of(new Size(2, 0), new Size(2, 3)), List.of(2, "2x3")),
    HEIGHT(List.of("size.height"), List.of(0, 3), List.of("3")),
    TAG(List.of("tags"), List.of("new", "x"), List.of(1, true)),
    QUANTITY(List.of("lines.quantity"), List.of(0, 1, 4), List.of("1"));

    final List<String> names;
    final List<Object> values;
    final List<Object> wrongOperands;

    Field(List<String> names, List<Object> values, List<Object> wrongOperands) {
      this.names = names;
      this.values = values;
      this.wrongOperands = wrongOperands;
    }

    String path() {
      return names.get(0);
    }

    boolean isOrdered() {
      return this != SIZE;
    }

    boolean isList() {
      return this == TAG || this == QUANTITY;
    }

    /** Returns the values that an object has at this path. */
    List<?> valuesIn(Row row) {
      Object value = row.fields.get(this == HEIGHT ? "size" : path());
      return switch (this) {
        case TAG -> row.tags();
        case QUANTITY -> row.lines().stream().map(line -> line.quantity).toList();
        case HEIGHT -> value == null ? List.of() : List.of(((Size) value).height);
        default -> value == null ? List.of() : List.of(value);
      };
    }

    @SuppressWarnings("unchecked") // Both values belong to one field.
    static int compare(Object left, Object right) {
      return left instanceof ZonedDateTime time
          ? time.toInstant().compareTo(((ZonedDateTime) right).toInstant())
          : ((Comparable<Object>) left).compareTo(right);
    }
  }

  /** The fields of an object that are not null. */
  @SuppressWarnings("unchecked") // Each field has one type in all classes.
  record Row(Map<String, Object> fields) {
    static Row of(Object object) {
      Map<String, Object> fields = new TreeMap<>();
      try {
        for (java.lang.reflect.Field field : object.getClass().getDeclaredFields()) {
          field.setAccessible(true);
          fields.put(field.getName(), field.get(object));
        }
      } catch (IllegalAccessException e) {
        throw new LinkageError("the field was made accessible", e);
      }
      fields.values().removeIf(Objects::isNull);
      return new Row(fields);
    }

    Row withId(String id) {
      Row copy = new Row(new TreeMap<>(fields));
      copy.put("id", id);
      return copy;
    }

    void put(String name, Object value) {
      fields.put(name, value);
    }

    String id() {
      return (String) Objects.requireNonNull(fields.get("id"));
    }

    int stock() {
      return (Integer) Objects.requireNonNull(fields.get("stock"));
    }

    List<String> tags() {
      return (List<String>) Objects.requireNonNull(fields.get("tags"));
    }

    List<Line> lines() {
      return (List<Line>) Objects.requireNonNull(fields.get("lines"));
    }
  }

  /**
   * A second version.
   *
   * @param defaults returns the defaults that differ from those of Java, for an id
   */
  record Version<T>(
      Class<T> type, boolean storesCodes, Function<String, Map<String, Object>> defaults) {
    Mapping<T> mapping() {
      Mapping<T> mapping =
          Mapping.of(type)
              .withRenamed("name", "title")
              .withConverter(Money.class, Long.class, Money::cents, Money::new);
      return storesCodes
          ? mapping.withConverter(
              Level.class, Integer.class, one -> 2 - one.ordinal(), i -> Level.values()[2 - i])
          : mapping;
    }

    /** Returns the document that a first version with the fields of the row stores. */
    Document toDocument(Row row) {
      Mapping<T> mapping = mapping();
      Map<String, String> names = Map.of("id", "_id", "title", "name");
      Map<String, Value> stored = new HashMap<>();
      row.fields.forEach(
          (name, x) -> stored.put(names.getOrDefault(name, name), mapping.toValue(x)));
      return Document.of(stored);
    }

    /** Returns the object that this version must show. */
    Row expected(Row stored) {
      Row row = new Row(new TreeMap<>(Map.of("stock", 0, "keep", false, "tags", List.of())));
      row.put("lines", List.of());
      row.fields.putAll(defaults.apply(stored.id()));
      stored.fields.forEach(
          (name, value) -> {
            if (!Value.NULL.equals(value)) {
              row.put(name, value instanceof OldSize old ? new Size(old.width, 0) : value);
            }
          });
      List<Line> lines = new ArrayList<>();
      for (Object line : (List<?>) Objects.requireNonNull(row.fields.get("lines"))) {
        lines.add(line instanceof Line current ? current : new Line());
      }
      row.put("lines", lines);
      row.put("tags", new ArrayList<>(row.tags()));
      return row;
    }

    @Override
    public String toString() {
      return type.getSimpleName() + (storesCodes ? " with codes" : "");
    }
  }

  static Arbitrary<Version<?>> versions() {
    Map<String, Object> initial = Row.of(new Initialized()).fields;
    return Arbitraries.of(true, false)
        .flatMap(
            codes ->
                Arbitraries.<Version<?>>of(
                    new Version<>(Plain.class, codes, _ -> Map.of()),
                    new Version<>(Initialized.class, codes, _ -> initial),
                    new Version<>(Computed.class, codes, id -> Map.of("level", levelOf(id)))));
  }

  /** Draws the fields that some version has stored. A nullable number may be stored as null. */
  static Arbitrary<Row> rows() {
    Map<String, List<Object>> choices = new TreeMap<>();
    for (Field field : Set.of(Field.TITLE, Field.KEEP, Field.LEVEL, Field.PRICE, Field.DUE)) {
      choices.put(field.path(), field.values);
    }
    choices.put("start", Field.START.values);
    choices.put("stock", List.of(-1, 0, 3, 10, Value.NULL));
    choices.put("size", List.of(new Size(2, 3), new Size(2, 0), new OldSize(2)));
    choices.put("tags", List.of(List.of(), List.of("x"), List.of("x", "new")));
    Line four = new Line().plus(3);
    OldLine old = new OldLine("");
    choices.put("lines", List.of(List.of(old), List.of(four), List.of(old, four), List.of()));
    List<Arbitrary<Map<String, Object>>> fields = new ArrayList<>();
    choices.forEach(
        (name, values) ->
            fields.add(
                Arbitraries.oneOf(
                    Arbitraries.just(Map.of()), Arbitraries.of(values).map(x -> Map.of(name, x)))));
    return Combinators.combine(fields)
        .as(
            all -> {
              Row row = new Row(new TreeMap<>());
              all.forEach(row.fields::putAll);
              return row;
            });
  }
}
