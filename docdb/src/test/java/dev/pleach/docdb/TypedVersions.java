package dev.pleach.docdb;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import java.io.IOException;
import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.Year;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Draws and compiles the classes of {@link TypedQueryProperties}. The first version of a class has
 * former names and types, and may lack any value. The expected objects come from the drawn
 * declarations, and not from Pleach's reader.
 */
final class TypedVersions implements AutoCloseable {
  static final List<String> IDS = List.of("a", "b", "c", "dd", "ee", "f", "gg", "h");

  /** The type of a field. The class reads each former value as the value at the same position. */
  @SuppressWarnings("ImmutableEnumChecker") // The lists are immutable.
  enum Kind {
    TEXT("String", "'a'; 'b'; 'c'", 5, true, LocalDate.EPOCH),
    INT("int", "-1; 0; 3; 10", "Long", "-1L; 0L; 3L; 10L", "3", 2.5, 1L << 40, Duration.ZERO),
    BOXED("Integer", "-1; 0; 3", "Double", "-1.0; 0.0; 3.0", "3", 2.5),
    FLAG("boolean", "false; true", "true", 1, Value.NULL),
    ENUM("Level", "Level.LOW; Level.MEDIUM; Level.HIGH", "low", 7, DayOfWeek.MONDAY),
    DOUBLE(
        "double",
        "0.1; 0.3; 3.0; -19.99",
        "BigDecimal",
        "dec('0.1'); dec('0.3'); dec('2.99999999999999999999'); dec('-19.99')",
        "0.1"),
    FLOAT("Float", "0.1f; 19.99f", "Double", "0.1; 19.99", "0.1"),
    DECIMAL("BigDecimal", "dec('0.1'); dec('19.99'); dec('3')", "Double", "0.1; 19.99; 3.0", "3"),
    DAY(
        "LocalDate",
        "day(-1); day(1); day(1); day(2)",
        "LocalDateTime",
        "day(-1).atTime(8, 0); day(1).atTime(23, 59); day(1).atTime(0, 1); day(2).atTime(0, 0)",
        "2026-05-01",
        Instant.EPOCH,
        LocalDateTime.of(2026, 5, 1, 0, 0)),
    TIME("LocalTime", "LocalTime.of(8, 30); LocalTime.NOON", "String", "'08:30'; '12:00:00'", 8),
    ZONED(
        "ZonedDateTime",
        "zoned('12:00+02:00'); zoned('10:00Z'); zoned('13:00+02:00')",
        "2026-05-01T10:00Z",
        LocalDate.EPOCH),
    CONVERTED("Year", "Year.of(999); Year.of(2020)", "2020", 0.5),
    SIZE(
        "Size",
        "new Size(2, 0); new Size(2, 3)",
        "Object",
        "new OldSize(2); new Size(2, 3)",
        2,
        "2x3"),
    LIST("List<String>", "List.of(); List.of('x'); List.of('x', 'y', 'x')", 1, true),
    SET(
        "Set<String>",
        "Set.of(); Set.of('x'); Set.of('x', 'y')",
        "List<String>",
        "List.of(); List.of('x', 'x'); List.of('y', 'x', 'y')",
        1),
    LINES(
        "List<Line>",
        "List.of(); List.of(line(1)); List.of(line(1), line(4))",
        "List<Object>",
        "List.of(); List.of(new OldLine('')); List.of(new OldLine(''), line(4))",
        "1");

    final String type;
    final List<String> values;
    final String formerType;
    final List<String> formerValues;
    final List<Object> wrongOperands;

    /** The first two of the other arguments may be a former type and the former values. */
    Kind(String type, String values, Object... more) {
      boolean hasFormer = more.length > 2 && more[1] instanceof String text && text.contains(";");
      this.type = type;
      this.values = List.of(values.replace('\'', '"').split("; ", -1));
      this.formerType = hasFormer ? (String) more[0] : type.replace("boolean", "Boolean");
      this.formerValues =
          hasFormer ? List.of(((String) more[1]).replace('\'', '"').split("; ", -1)) : this.values;
      this.wrongOperands = List.of(more).subList(hasFormer ? 2 : 0, more.length);
    }

    boolean isCollection() {
      return this == LIST || this == SET || this == LINES;
    }

    boolean isPrimitive() {
      return Character.isLowerCase(type.charAt(0));
    }
  }

  enum Default {
    NONE,
    OF_MAPPING,
    OF_CLASS,
    /** The constructor gives the default only to the object with the id {@code dd}. */
    COMPUTED
  }

  /** Tells how the upcast converts an {@code int} of the first version. */
  enum Upcast {
    NONE,
    FROM_TEXT,
    /** Negates the value of a document without a version marker. */
    BY_MARKER
  }

  record Column(
      String name, String stored, Kind kind, Default mode, int defaultIndex, Upcast upcast) {}

  /** The second version of a class, with the compiled values of its columns. */
  record Version(
      String source, List<Column> columns, Class<?> type, Class<?> former, boolean storesCodes) {
    List<?> values(Column column) {
      return constant(type, column.name);
    }

    boolean hasLift() {
      return columns.stream().anyMatch(column -> column.upcast != Upcast.NONE);
    }

    Mapping<?> mapping() {
      Mapping<?> mapping = withConverters(Mapping.of(type));
      for (Column column : columns) {
        if (!column.stored.equals(column.name)) {
          mapping = mapping.withRenamed(column.stored, column.name);
        }
        if (column.upcast != Upcast.NONE) {
          mapping = mapping.withLift(upcast(column), downcast(column));
        }
        if (column.mode == Default.OF_MAPPING) {
          mapping = mapping.withDefault(column.name, values(column).get(column.defaultIndex));
        }
      }
      return mapping;
    }

    private static UnaryOperator<Document> upcast(Column column) {
      String name = column.name;
      if (column.upcast == Upcast.FROM_TEXT) {
        return one ->
            one.fields().get(name) instanceof Value.Text text
                ? one.with(name, Integer.parseInt(text.value()))
                : one;
      }
      return one ->
          one.fields().get(name) instanceof Value.Int number
                  && !one.fields().containsKey(name + "Version")
              ? one.with(name, -number.int64())
              : one;
    }

    private static UnaryOperator<Document> downcast(Column column) {
      return one -> column.upcast == Upcast.BY_MARKER ? one.with(column.name + "Version", 2) : one;
    }

    @SuppressWarnings("unchecked") // The converter only needs an enum.
    private Mapping<?> withConverters(Mapping<?> mapping) {
      List<?> levels = constant(type, "levels");
      Class<Object> level = (Class<Object>) levels.get(0).getClass();
      Mapping<?> years =
          mapping.withConverter(
              Year.class, Long.class, year -> year.getValue() * 12L, n -> Year.of((int) (n / 12)));
      return storesCodes
          ? years.withConverter(level, Integer.class, levels::indexOf, i -> levels.get(i))
          : years;
    }

    /**
     * Draws an object of either version, and returns its document.
     *
     * @param expected receives the fields that the second version must show
     */
    Document draw(Random random, String id, Map<String, Object> expected) {
      boolean isFormer = random.nextInt(3) > 0;
      List<@Nullable Object> arguments = new ArrayList<>(List.of(id));
      expected.put("id", id);
      for (Column column : columns) {
        List<?> values = values(column);
        int index = random.nextInt(values.size());
        boolean isAbsent = isFormer && random.nextInt(3) == 0;
        arguments.add(
            isAbsent ? null : (isFormer ? constant(former, column.stored) : values).get(index));
        Object value = isAbsent ? defaultOf(column, id) : values.get(index);
        if (value != null) {
          expected.put(column.name, plain(value));
        }
      }
      Mapping<?> writer = isFormer ? withConverters(Mapping.of(former)) : mapping();
      return toDocument(writer, create(isFormer ? former : type, arguments));
    }

    private @Nullable Object defaultOf(Column column, String id) {
      if (column.mode != Default.NONE && (column.mode != Default.COMPUTED || id.equals("dd"))) {
        return values(column).get(column.defaultIndex);
      }
      return switch (column.kind) {
        case INT -> 0;
        case DOUBLE -> 0.0;
        case FLAG -> false;
        case LIST, LINES -> List.of();
        case SET -> Set.of();
        default -> null;
      };
    }

    @Override
    public String toString() {
      return source + columns + (storesCodes ? " with codes" : "");
    }
  }

  private static final String SHARED =
      """
      import java.math.*;
      import java.time.*;
      import java.util.*;

      public class Versions {
        record Size(int width, int height) {}
        record OldSize(int width) {}
        record OldLine(String name) {}
        static class Line { String name = ""; int quantity = 1; }
        static Line line(int quantity) {
          Line one = new Line();
          one.quantity = quantity;
          return one;
        }
        static BigDecimal dec(String text) { return new BigDecimal(text); }
        static LocalDate day(int number) { return LocalDate.ofEpochDay(number); }
        static ZonedDateTime zoned(String time) { return ZonedDateTime.parse("2020-05-01T" + time); }
      """;

  final List<Version> versions = new ArrayList<>();
  private final Path directory = Files.createTempDirectory("versions");
  private final URLClassLoader loader = new URLClassLoader(new URL[] {directory.toUri().toURL()});

  TypedVersions(Random random, int count) throws IOException, ClassNotFoundException {
    List<List<Column>> classes = Stream.generate(() -> drawColumns(random)).limit(count).toList();
    List<String> sources = new ArrayList<>();
    classes.forEach(columns -> sources.add(source(random, sources.size(), columns)));
    Path file = directory.resolve("Versions.java");
    Files.writeString(file, SHARED + String.join("", sources) + "}");
    ToolProvider javac = ToolProvider.findFirst("javac").orElseThrow();
    assertThat(
            javac.run(
                System.out,
                System.err,
                "-proc:none",
                "-Xlint:none",
                "-nowarn",
                "-cp",
                "",
                file.toString()))
        .isZero();
    for (int i = 0; i < count; i++) {
      Class<?> type = loader.loadClass("Versions$V" + i + "$Item");
      Class<?> former = loader.loadClass("Versions$V" + i + "$Former");
      versions.add(new Version(sources.get(i), classes.get(i), type, former, random.nextBoolean()));
    }
  }

  private static List<Column> drawColumns(Random random) {
    List<Column> columns = new ArrayList<>();
    boolean hasLift = random.nextInt(4) == 0;
    for (int i = 0; i < 5; i++) {
      Kind kind = hasLift && i == 0 ? Kind.INT : pick(random, List.of(Kind.values()));
      Default mode = pick(random, List.of(Default.values()));
      // A constructor cannot tell whether a primitive or a collection was missing.
      if (mode == Default.COMPUTED && (kind.isPrimitive() || kind.isCollection())) {
        mode = Default.NONE;
      }
      Upcast upcast = Upcast.values()[hasLift && i == 0 ? 1 + random.nextInt(2) : 0];
      String stored = (random.nextInt(3) == 0 ? "old" : "f") + i;
      columns.add(
          new Column("f" + i, stored, kind, mode, random.nextInt(kind.values.size()), upcast));
    }
    boolean isRecord = random.nextInt(3) > 0;
    columns.replaceAll(
        one ->
            (isRecord
                    ? one.mode == Default.OF_CLASS
                        && (one.kind.isPrimitive() || one.kind.isCollection())
                    : one.mode == Default.COMPUTED)
                ? new Column(one.name, one.stored, one.kind, Default.NONE, 0, one.upcast)
                : one);
    return columns;
  }

  private static String source(Random random, int number, List<Column> columns) {
    List<String> levels = new ArrayList<>(List.of("LOW", "MEDIUM", "HIGH"));
    Collections.shuffle(levels, random);
    boolean needsInitializer =
        columns.stream()
            .anyMatch(
                one ->
                    one.mode == Default.OF_CLASS
                        && (one.kind.isPrimitive() || one.kind.isCollection()));
    boolean isComputed = columns.stream().anyMatch(one -> one.mode == Default.COMPUTED);
    String values =
        join(columns, one -> list(one.name, one.kind.values))
            + list("levels", List.of("Level.MEDIUM", "Level.HIGH", "Level.LOW"));
    String item;
    if (needsInitializer || (!isComputed && random.nextInt(4) == 0)) {
      item =
          "static class Item { String id;%s%s}"
              .formatted(
                  join(
                      columns,
                      one ->
                          " %s %s%s;"
                              .formatted(
                                  one.kind.type,
                                  one.name,
                                  one.mode == Default.OF_CLASS ? " = " + defaultSource(one) : "")),
                  values);
    } else {
      String body = join(columns, TypedVersions::defaultStatement);
      item =
          "record Item(String id%s) { %s%s}"
              .formatted(
                  join(columns, one -> ", " + one.kind.type + " " + one.name),
                  body.isEmpty() ? "" : "Item { Objects.requireNonNull(id);" + body + " }",
                  values);
    }
    return "static class V%d {\nenum Level {%s}\n%s\nrecord Former(String id%s) {%s}}\n"
        .formatted(
            number,
            String.join(", ", levels),
            item,
            join(
                columns,
                one ->
                    ", "
                        + (one.upcast == Upcast.FROM_TEXT ? "String" : one.kind.formerType)
                        + " "
                        + one.stored),
            join(columns, one -> list(one.stored, formerValues(one))));
  }

  private static List<String> formerValues(Column column) {
    return switch (column.upcast) {
      case NONE -> column.kind.formerValues;
      case FROM_TEXT -> column.kind.values.stream().map(one -> '"' + one + '"').toList();
      case BY_MARKER -> column.kind.formerValues.stream().map(one -> "-(" + one + ")").toList();
    };
  }

  private static String defaultSource(Column column) {
    return "(" + column.kind.type + ") " + column.name + "Values.get(" + column.defaultIndex + ")";
  }

  private static String defaultStatement(Column column) {
    String test = column.mode == Default.COMPUTED ? " && id.equals(\"dd\")" : "";
    return column.mode == Default.COMPUTED || column.mode == Default.OF_CLASS
        ? " if (%s == null%s) %s = %s;"
            .formatted(column.name, test, column.name, defaultSource(column))
        : "";
  }

  private static String list(String name, List<String> values) {
    return "\n  static final List<?> %sValues = Arrays.<Object>asList(%s);"
        .formatted(name, String.join(", ", values));
  }

  private static String join(List<Column> columns, Function<Column, String> text) {
    return columns.stream().map(text).collect(joining());
  }

  static <T> T pick(Random random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Returns a mutable copy with maps for the generated objects. Null fields are left out. */
  static Object plain(Object object) {
    return switch (object) {
      case BigDecimal number -> number.stripTrailingZeros();
      case Double number -> number + 0.0; // Documents have no negative zero.
      case Set<?> set -> new HashSet<>(set);
      case List<?> list -> new ArrayList<>(list.stream().map(TypedVersions::plain).toList());
      case Enum<?> _ -> object;
      default -> {
        if (object.getClass().getClassLoader() == null) {
          yield object;
        }
        Map<String, Object> fields = new TreeMap<>();
        for (Field field : instanceFields(object.getClass())) {
          Object value = get(field, object);
          if (value != null) {
            fields.put(field.getName(), plain(value));
          }
        }
        yield fields;
      }
    };
  }

  private static List<Field> instanceFields(Class<?> type) {
    return Stream.of(type.getDeclaredFields())
        .filter(one -> !one.getName().endsWith("Values"))
        .toList();
  }

  private static List<?> constant(Class<?> type, String name) {
    Field field =
        Stream.of(type.getDeclaredFields())
            .filter(one -> one.getName().equals(name + "Values"))
            .findAny()
            .orElseThrow();
    return (List<?>) Objects.requireNonNull(get(field, type));
  }

  private static @Nullable Object get(Field field, Object object) {
    try {
      field.setAccessible(true);
      return field.get(object);
    } catch (IllegalAccessException e) {
      throw new LinkageError("the field was made accessible", e);
    }
  }

  private static Object create(Class<?> type, List<@Nullable Object> arguments) {
    try {
      var constructor = type.getDeclaredConstructors()[0];
      constructor.setAccessible(true);
      if (type.isRecord()) {
        return constructor.newInstance(arguments.toArray());
      }
      Object object = constructor.newInstance();
      List<Field> fields = instanceFields(type);
      for (int i = 0; i < fields.size(); i++) {
        fields.get(i).setAccessible(true);
        fields.get(i).set(object, arguments.get(i));
      }
      return object;
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("the generated class cannot be created", e);
    }
  }

  private static <T> Document toDocument(Mapping<T> mapping, Object object) {
    return mapping.toDocument(mapping.type().cast(object));
  }

  @Override
  public void close() throws IOException {
    loader.close();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        Files.delete(file);
      }
    }
    Files.delete(directory);
  }
}
