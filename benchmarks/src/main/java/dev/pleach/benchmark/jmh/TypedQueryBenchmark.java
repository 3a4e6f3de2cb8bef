package dev.pleach.benchmark.jmh;

import dev.pleach.benchmark.support.CheckFailedException;
import dev.pleach.benchmark.support.ScratchDirectory;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.Mapping;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.TypedCollection;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * Measures indexed queries on a typed collection in the default store. The results are small, so
 * that the fixed cost of a query is visible. The source also compiles against the previous release,
 * and both builds return the same results for this data.
 */
@State(Scope.Benchmark)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class TypedQueryBenchmark extends SteadyBenchmark {
  private static final int OBJECTS = 400;
  private static final int TOP = 10;

  /** The number of objects for each enum constant, except for the last constant. */
  private static final int GROUP = 8;

  /** The numbers of the objects that provide the operand and the exclusive end of the range. */
  private static final int LOW = GROUP;

  private static final int HIGH = 3 * GROUP;

  /**
   * The declared order differs from the order of the names only in the last two constants, which no
   * query returns. A build that sorts by name therefore has the same results.
   */
  public enum Grade {
    A,
    B,
    C,
    D,
    F,
    E
  }

  /** An object whose values rise with its number. Only the id has another order. */
  public record Item(
      String id,
      String text,
      int integer,
      long wide,
      double decimal,
      Grade grade,
      Instant instant,
      int defaulted,
      int renamed) {
    static Item of(int number) {
      return new Item(
          "item " + (1_000 + number * 37 % OBJECTS),
          "text " + (1_000 + number),
          number,
          5_000_000_000L + number,
          number + 0.1,
          Grade.values()[Math.min(number / GROUP, Grade.values().length - 1)],
          Instant.ofEpochSecond(1_800_000_000L + number),
          number,
          number);
    }
  }

  /**
   * The trials of one JVM share the store, because the JIT compiler would otherwise be busy with
   * the code that opens and fills a store.
   */
  private static final class Fixture {
    static final List<Item> ITEMS = IntStream.range(0, OBJECTS).mapToObj(Item::of).toList();
    static final Map<String, TypedCollection<Item>> BY_FIELD = new HashMap<>();
    static final Database DATABASE = open();

    static Database open() {
      ScratchDirectory directory = ScratchDirectory.create();
      Pleach pleach = Pleach.open(directory.path(), options -> options.offline());
      Runnable close =
          () -> {
            pleach.close();
            directory.close();
          };
      Runtime.getRuntime().addShutdownHook(new Thread(close));
      return pleach.privateDatabase("main");
    }
  }

  /** The indexed field of {@link Item}. */
  @Param({"text", "integer", "wide", "decimal", "grade", "instant", "defaulted", "renamed"})
  public String field;

  /** The query on that field. */
  @Param({"equal", "count", "range", "rangeCount", "top"})
  public String query;

  private TypedCollection<Item> items;
  private String path;
  private Object low;
  private Object high;

  /** Checks the result of the query against the list of the objects. */
  @Setup
  public void prepare() throws ReflectiveOperationException {
    path = field.equals("renamed") ? "former" : field;
    low = Item.class.getMethod(field).invoke(Item.of(LOW));
    high = Item.class.getMethod(field).invoke(Item.of(HIGH));
    items = Fixture.BY_FIELD.computeIfAbsent(field, _ -> createCollection());
    if (!run().equals(expectedResult(Fixture.ITEMS))) {
      throw new CheckFailedException(query + " on " + field + " returned " + run());
    }
  }

  private TypedCollection<Item> createCollection() {
    Mapping<Item> mapping =
        switch (field) {
          case "defaulted" -> Mapping.of(Item.class).withDefault(field, LOW);
          case "renamed" -> Mapping.of(Item.class).withRenamed(path, field);
          default -> Mapping.of(Item.class);
        };
    TypedCollection<Item> created = Fixture.DATABASE.createCollection(field).as(mapping);
    created.insertMany(Fixture.ITEMS);
    created.documents().createIndex(Index.ascending(path));
    return created;
  }

  private Object expectedResult(List<Item> objects) {
    boolean isEnum = field.equals("grade");
    List<Item> equal = sortedById(objects.subList(LOW, LOW + (isEnum ? GROUP : 1)));
    List<Item> range = sortedById(objects.subList(LOW, HIGH));
    Comparator<Item> order =
        isEnum ? Comparator.comparing(Item::grade) : Comparator.comparing(Item::integer);
    return switch (query) {
      case "equal" -> equal;
      case "count" -> (long) equal.size();
      case "range" -> range;
      case "rangeCount" -> (long) range.size();
      default -> sortedById(objects).stream().sorted(order).limit(TOP).toList();
    };
  }

  private static List<Item> sortedById(List<Item> objects) {
    return objects.stream().sorted(Comparator.comparing(Item::id)).toList();
  }

  /** Builds and runs the query. */
  @Benchmark
  public Object run() {
    return switch (query) {
      case "equal" -> items.find(Filter.eq(path, low)).toList();
      case "count" -> items.find(Filter.eq(path, low)).count();
      case "range" -> items.find(range()).toList();
      case "rangeCount" -> items.find(range()).count();
      case "top" -> items.find(Filter.all()).sort(Sort.ascending(path)).limit(TOP).toList();
      default -> throw new IllegalArgumentException("unknown query: " + query);
    };
  }

  private Filter range() {
    return Filter.and(Filter.gte(path, low), Filter.lt(path, high));
  }
}
