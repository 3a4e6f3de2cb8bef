package dev.pleach.docdb.internal.mapping;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.Mapping;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.TypedCollection;
import java.math.BigDecimal;
import java.net.URI;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.MonthDay;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Currency;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import net.jqwik.api.lifecycle.AfterProperty;

/** Tests that a typed write is either read back equal or rejected. */
@Tag("long")
class TypedRoundTripTest {
  record Box<T>(T value, List<? extends T> others) {}

  sealed interface Result<T> {}

  record Success<U>(U value) implements Result<U> {}

  record Sku(int number) {}

  record Lists(
      TreeSet<String> sorted,
      LinkedList<Long> linked,
      EnumSet<DayOfWeek> days,
      Deque<String> queue,
      Set<Box<String>> boxes) {}

  record Maps(
      HashMap<String, Long> texts,
      TreeMap<Long, String> numbers,
      EnumMap<DayOfWeek, Long> days,
      Map<UUID, Long> uuids,
      Map<LocalDate, Long> dates,
      Map<Boolean, Long> flags,
      ConcurrentMap<Sku, Long> converted) {}

  record Times(
      ZonedDateTime zoned,
      ZoneId zone,
      ZoneOffset offset,
      Year year,
      YearMonth month,
      MonthDay day,
      OffsetTime time,
      Period period) {}

  record Sample(UUID id, Lists lists, Maps maps, Times times, Box<Result<Long>> generic) {}

  record Shop(int id, Locale locale, Currency currency, URI site) {}

  record Untyped(int id, Object value) {}

  record Item(Long id) {}

  record Token(UUID id) {}

  record Ranking(int id, TreeSet<String> names) {}

  record Votes(int id, Map<String, Integer> by) {}

  record Greeting(int id, String text) {
    Greeting {
      text = "Dear " + text;
    }
  }

  static class Entity<K> {
    K id;
  }

  static class Animal extends Entity<Long> {
    String name = "unnamed";
    Optional<String> owner;
    List<Animal> friends = new ArrayList<>();
  }

  static class Dog extends Animal {
    String breed = "collie";
  }

  private final Node node = Node.isolated();
  private final Collection documents =
      ApiBridge.createDatabase(node.pleach()).createCollection("objects");
  private int nextId;

  @AfterProperty
  void close() {
    node.close();
  }

  @Provide
  Arbitrary<String> keys() {
    return Arbitraries.of("a", "@", ".", "$", "%", "%2E", "%25", "date", "京")
        .list()
        .ofMaxSize(4)
        .map(parts -> String.join("", parts));
  }

  @Provide
  Arbitrary<ZonedDateTime> times() {
    return Arbitraries.of("Z", "UTC", "+05:45", "Europe/Paris")
        .flatMap(
            zone ->
                Arbitraries.longs()
                    .map(nanos -> Instant.EPOCH.plusNanos(nanos).atZone(ZoneId.of(zone))));
  }

  @Property(tries = 300)
  void supportedTypes_insertedAndUpdated_areReadBackEqual(
      @ForAll("keys") String key,
      @ForAll("keys") String otherKey,
      @ForAll long number,
      @ForAll("times") ZonedDateTime time) {
    TypedCollection<Sample> samples =
        documents.as(
            Mapping.of(Sample.class)
                .withConverter(Sku.class, Integer.class, Sku::number, Sku::new));
    UUID id = new UUID(number, nextId++);
    Sample first = sample(id, key, number, time);
    Sample second = sample(id, otherKey, ~number, time.plusDays(200));
    samples.insertOne(first);
    assertThat(samples.findById(id)).hasValue(first);
    samples.updateOne(first, second);
    assertThat(samples.findById(id)).hasValue(second);
    samples.replaceOne(first);
    assertThat(samples.findById(id)).hasValue(first);
  }

  private static Sample sample(UUID id, String key, long number, ZonedDateTime time) {
    return new Sample(
        id,
        new Lists(
            new TreeSet<>(List.of(key, "m")),
            new LinkedList<>(Arrays.asList(number, null)),
            EnumSet.of(time.getDayOfWeek()),
            new LinkedList<>(List.of(key)),
            Set.of(new Box<>(key, List.of()), new Box<>("m", List.of(key)))),
        new Maps(
            new HashMap<>(Map.of(key, number, "m", 1L)),
            new TreeMap<>(Map.of(number, key)),
            new EnumMap<>(Map.of(time.getDayOfWeek(), number)),
            Map.of(id, number),
            Map.of(time.toLocalDate(), number),
            Map.of(number < 0, number),
            new ConcurrentHashMap<>(Map.of(new Sku((int) number), number))),
        new Times(
            time,
            time.getZone(),
            time.getOffset(),
            Year.from(time),
            YearMonth.from(time),
            MonthDay.from(time),
            OffsetTime.from(time),
            Period.ofDays((int) number)),
        new Box<>(new Success<>(number), List.of(new Success<>(1L))));
  }

  @Provide
  Arbitrary<Object> anything() {
    Arbitrary<Object> leaves =
        Arbitraries.of(
            "b",
            'c',
            1,
            Long.MAX_VALUE,
            1.5,
            true,
            new BigDecimal("1.50"),
            Instant.EPOCH,
            new UUID(1, 2),
            LocalDate.EPOCH,
            Duration.ZERO,
            Year.of(2026),
            DayOfWeek.MONDAY,
            new Sku(1),
            Optional.of("o"));
    return Arbitraries.recursive(
        () -> leaves,
        inner ->
            Arbitraries.oneOf(
                inner.list().ofMaxSize(2),
                inner.set().ofMaxSize(2),
                Arbitraries.maps(Arbitraries.oneOf(keys(), leaves), inner).ofMaxSize(2)),
        0,
        2);
  }

  @Property(tries = 2000)
  void objectField_anyValue_keepsItsStoredValue(@ForAll("anything") Object value) {
    TypedCollection<Untyped> all = typed(Untyped.class);
    Untyped object = new Untyped(nextId++, value);
    try {
      all.insertOne(object);
    } catch (InvalidDocumentException e) {
      assertThat(hasOnlyStringKeys(value)).as(e.getMessage()).isFalse();
      assertThat(documents.findById(object.id())).isEmpty();
      return;
    }
    assertThat(all.findById(object.id()).map(all.mapping()::toDocument))
        .hasValue(all.mapping().toDocument(object));
  }

  private static boolean hasOnlyStringKeys(Object value) {
    if (value instanceof Map<?, ?> map) {
      return map.keySet().stream().allMatch(String.class::isInstance)
          && hasOnlyStringKeys(map.values());
    }
    return !(value instanceof java.util.Collection<?> items)
        || items.stream().allMatch(TypedRoundTripTest::hasOnlyStringKeys);
  }

  static class Post {
    int id;
    java.util.Collection<String> tags;
    Map<String, Integer> votes;
  }

  static class Draft extends Post {}

  @Example
  void write_otherClassesWithTheSameValues_isAccepted() {
    Draft draft = new Draft();
    draft.tags = Set.of("b", "a");
    typed(Post.class).insertOne(draft);
    Post read = typed(Post.class).findById(0).orElseThrow();
    assertThat(read.tags).containsExactly("a", "b");
    assertThat(read.votes).isEmpty();
    typed(Untyped.class)
        .insertOne(
            new Untyped(
                1, List.of(DayOfWeek.MONDAY, new Sku(7), new int[] {1}, Document.of("a", 1))));
    assertThat(typed(Untyped.class).findById(1).orElseThrow().value())
        .isEqualTo(List.of("MONDAY", Map.of("number", 7), List.of(1), Map.of("a", 1)));
  }

  @Example
  void objectField_jsonValues_areReadAsJavaObjects() {
    Untyped object =
        new Untyped(
            1,
            Map.of(
                "a.b",
                Arrays.asList("b", 1, 1.5, null, Instant.EPOCH),
                "oid",
                Map.of("$oid", "5d505646cf6d4fe581014ab2")));
    typed(Untyped.class).insertMany(List.of(object, new Untyped(2, List.of(5L, 2.0))));
    assertThat(typed(Untyped.class).find().toList())
        .containsExactly(object, new Untyped(2, List.of(5, 2)));
  }

  @Example
  void storedForms_areStable() {
    assertStoredAs(
        Votes.class,
        new Votes(1, Map.of("a@b.org", 1, "a%2Eb", 2, "%:c", 3)),
        "{'_id':1,'by':{'%:a@b%2Eorg':1,'a%2Eb':2,'%:c':3}}");
    assertStoredAs(
        Shop.class,
        new Shop(2, Locale.UK, Currency.getInstance("GBP"), URI.create("urn:a")),
        "{'_id':2,'locale':'en-GB','currency':'GBP','site':'urn:a'}");
    assertThat(
            Mapping.of(Times.class)
                .toValue(ZonedDateTime.parse("2026-05-01T10:00:00.000000007+02:00[Europe/Paris]")))
        .isEqualTo(
            json("{'at':{'$date':'2026-05-01T08:00:00Z'},'zone':'Europe/Paris','nanos':7}")
                .toValue());
  }

  private <T> void assertStoredAs(Class<T> type, T object, String stored) {
    Value id = typed(type).insertOne(object).insertedId();
    assertThat(documents.findById(id)).hasValue(json(stored));
    assertThat(typed(type).findById(id)).hasValue(object);
  }

  @Example
  void insert_nullId_generatesUuidAndRejectsLong() {
    assertThatThrownBy(() -> typed(Item.class).insertMany(List.of(new Item(1L), new Item(null))))
        .hasMessageContaining("set the id");
    assertThat(documents.countDocuments()).isZero();
    typed(Token.class).insertMany(List.of(new Token(null), new Token(null)));
    assertThat(typed(Token.class).find().toList())
        .map(token -> token.id().version())
        .containsExactly(4, 4);
  }

  @Example
  void subclass_isRejectedUnlessRegistered() {
    Dog dog = new Dog();
    dog.id = 1L;
    dog.name = null;
    dog.owner = Optional.empty();
    Animal friend = new Animal();
    friend.id = 2L;
    friend.owner = Optional.of("Alice");
    friend.friends.add(dog);
    assertRejected(Animal.class, dog, "Mapping.withSubtype");
    assertRejected(Animal.class, friend, "at 'friends.0'");

    TypedCollection<Animal> animals =
        documents.as(Mapping.of(Animal.class).withSubtype(Dog.class, "Dog"));
    animals.insertMany(List.of(dog, friend));
    for (Animal animal : List.of(dog, friend)) {
      assertThat(animals.findById(animal.id).orElseThrow())
          .usingRecursiveComparison()
          .withStrictTypeChecking()
          .isEqualTo(animal);
    }
  }

  @Example
  void write_objectWouldChange_isRejectedWithRemedy() {
    assertRejected(
        Ranking.class,
        new Ranking(1, new TreeSet<>(Comparator.reverseOrder())),
        "use the natural order");
    assertRejected(Greeting.class, new Greeting(1, "Bob"), "the constructor keeps the value");

    assertRejected(Votes.class, new Votes(1, Map.of("%:%2E", 1)), "would be read as .");
    assertRejected(Votes.class, new Votes(1, Map.of("%:%2E", 1, ".", 2)), "two keys");
  }

  @Example
  void find_nullInSortedSet_isSchemaViolation() {
    documents.insertOne(json("{'_id':1,'names':['a',null]}"));
    assertThat(typed(Ranking.class).schemaViolations()).hasSize(1);
  }

  private <T> void assertRejected(Class<T> type, T object, String message) {
    TypedCollection<T> all = typed(type);
    for (Runnable write :
        List.<Runnable>of(
            () -> all.insertOne(object),
            () -> all.replaceOne(object),
            () -> all.updateOne(object, object))) {
      assertThatThrownBy(write::run)
          .isInstanceOf(InvalidDocumentException.class)
          .hasMessageContaining(message);
    }
    assertThat(documents.countDocuments()).isZero();
  }

  private <T> TypedCollection<T> typed(Class<T> type) {
    return documents.as(Mapping.of(type));
  }

  @Example
  void objectField_value_isReadAsItsJavaObject() {
    typed(Untyped.class).insertOne(new Untyped(1, Value.of("v")));
    assertThat(typed(Untyped.class).findById(1)).hasValue(new Untyped(1, "v"));
  }
}
