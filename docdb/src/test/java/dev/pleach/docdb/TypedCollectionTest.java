package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Value;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests reading and writing records and plain classes through {@link TypedCollection}. */
class TypedCollectionTest {
  enum Priority {
    LOW,
    HIGH
  }

  record Person(String name, Optional<String> mail) {}

  record Todo(
      String id,
      String title,
      boolean done,
      Instant due,
      Priority priority,
      List<String> tags,
      Person owner) {
    Todo withTitle(String other) {
      return new Todo(id, other, done, due, priority, tags, owner);
    }

    Todo withDone() {
      return new Todo(id, title, true, due, priority, tags, owner);
    }
  }

  /**
   * A typical mutable class with private fields. Getters are omitted, because the mapping does not
   * use them.
   */
  static class Item {
    private String name = "no name";
    private int count = 7;
    private final List<Item> parts = new ArrayList<>();
    private transient String shown = "";

    Item() {}

    Item(String name, int count, Item... parts) {
      this.name = name;
      this.count = count;
      this.parts.addAll(List.of(parts));
      this.shown = name;
    }
  }

  record AllFieldTypes(
      UUID id,
      byte small,
      Long large,
      double real,
      float single,
      char letter,
      BigDecimal price,
      LocalDate day,
      byte[] bytes,
      int[] numbers,
      Set<Priority> priorities,
      Map<String, Person> people,
      Value any) {}

  private final NodePair pair = new NodePair();
  private final Todo hedge =
      new Todo(
          "hedge",
          "water the hedge",
          false,
          Instant.parse("2026-05-01T08:00:00Z"),
          Priority.HIGH,
          List.of("garden"),
          new Person("alice", Optional.empty()));

  @AfterEach
  void close() {
    pair.close();
  }

  private static TypedCollection<Todo> todos(Collection collection) {
    return new TypedCollection<>(collection, Todo.class);
  }

  // Example: tasks
  record Task(String id, String title, boolean done, LocalDate due) {}

  // Example ends

  /** Runs the example from docs/how-to/classes-and-types.md. */
  @Test
  void todoListExampleFromDocs_insertsUpdatesAndQueries() {
    try (Node node = Node.isolated()) {
      Database database = node.pleach().createDatabase();
      database.createCollection("tasks");
      // Example: tasks
      TypedCollection<Task> tasks = database.collection("tasks", Task.class);
      tasks.insertOne(new Task("hedge", "water the hedge", false, LocalDate.of(2026, 5, 1)));
      // Example ends

      Task seen = tasks.findById("hedge").orElseThrow();
      Task changed = new Task(seen.id(), seen.title(), true, seen.due());
      tasks.updateOne(seen, changed); // writes that it is done, and nothing else

      // Example: tasks
      List<Task> open = tasks.find(Filter.eq("done", false)).sort(Sort.ascending("due")).toList();
      // Example ends
      assertThat(open).isEmpty();
      assertThat(tasks.find().toList()).containsExactly(changed);
    }
  }

  @Test
  void records_roundTrip() {
    TypedCollection<Todo> todos = todos(pair.aliceCollection());
    Todo later = new Todo(null, "rest", false, null, null, null, null);
    todos.insertMany(List.of(hedge, later));
    assertThat(pair.aliceCollection().findById("hedge"))
        .hasValue(
            Document.parse(
                "{\"_id\":\"hedge\",\"title\":\"water the hedge\",\"done\":false,"
                    + "\"due\":{\"$date\":\"2026-05-01T08:00:00Z\"},\"priority\":\"HIGH\","
                    + "\"tags\":[\"garden\"],\"owner\":{\"name\":\"alice\"}}"));
    assertThat(todos.findById("hedge")).hasValue(hedge);
    List<Todo> open = todos.find(Filter.eq("done", false)).sort(Sort.descending("due")).toList();
    assertThat(open).hasSize(2).first().isEqualTo(hedge);
    assertThat(open.get(1).id()).hasSize(20);
    assertThat(open.get(1).tags()).isEmpty();
    assertThat(todos.find().skip(1).limit(1).count()).isEqualTo(1);
    todos.deleteById("hedge");
    assertThat(todos.findById("hedge")).isEmpty();
  }

  @Test
  void updateOne_concurrentChangesOfDifferentFields_areMerged() {
    todos(pair.aliceCollection()).insertOne(hedge);
    pair.sync();
    todos(pair.aliceCollection()).updateOne(hedge, hedge.withTitle("water all"));
    todos(pair.bobCollection()).updateOne(hedge, hedge.withDone());
    pair.sync();
    assertThat(todos(pair.bobCollection()).findById("hedge"))
        .hasValue(hedge.withTitle("water all").withDone());
    assertThatThrownBy(
            () ->
                todos(pair.bobCollection())
                    .updateOne(hedge, new Todo("x", "", true, null, null, null, null)))
        .isInstanceOf(InvalidDocumentException.class);
  }

  record Note(int id, Set<String> tags, List<Person> readers) {}

  @Test
  void listsAndSets_changedConcurrently_areMerged() {
    TypedCollection<Note> aliceNotes = new TypedCollection<>(pair.aliceCollection(), Note.class);
    TypedCollection<Note> bobNotes = new TypedCollection<>(pair.bobCollection(), Note.class);
    Person alice = new Person("alice", Optional.empty());
    Person bob = new Person("bob", Optional.empty());
    Person reachable = new Person("bob", Optional.of("bob@example.org"));
    Note seen = new Note(1, Set.of("old"), List.of(bob));
    aliceNotes.insertOne(seen);
    pair.sync();
    aliceNotes.updateOne(seen, new Note(1, Set.of("old", "x", "y"), List.of(alice, bob)));
    bobNotes.updateOne(seen, new Note(1, Set.of("x"), List.of(reachable)));
    pair.sync();
    assertThat(bobNotes.findById(1))
        .hasValue(new Note(1, Set.of("x", "y"), List.of(alice, reachable)));
  }

  @Test
  void replaceOne_preservesFieldsUnknownToClass() {
    pair.aliceCollection()
        .insertOne(Document.of("_id", "hedge", "colour", "green", "title", "old"));
    assertThat(todos(pair.aliceCollection()).replaceOne(hedge.withDone()).modifiedCount())
        .isEqualTo(1);
    assertThat(todos(pair.aliceCollection()).findById("hedge")).hasValue(hedge.withDone());
    assertThat(pair.aliceCollection().findById("hedge").orElseThrow().text("colour"))
        .hasValue("green");
    assertThat(
            todos(pair.aliceCollection())
                .replaceOne(new Todo("x", "", true, null, null, null, null))
                .matchedCount())
        .isZero();
  }

  @Test
  void plainClass_isMappedByItsFields() {
    TypedCollection<Item> items = new TypedCollection<>(pair.aliceCollection(), Item.class);
    Value id = items.insertOne(new Item("cart", 1, new Item("wheel", 4))).insertedId();
    Item cart = items.findById(id).orElseThrow();
    assertThat(cart.name).isEqualTo("cart");
    assertThat(cart.parts).singleElement().satisfies(wheel -> assertThat(wheel.count).isEqualTo(4));
    assertThat(cart.shown).isEmpty();
    pair.aliceCollection().insertOne(Document.of("_id", 1));
    assertThat(items.findById(1).orElseThrow().count).isEqualTo(7);
  }

  @Test
  void allSupportedTypes_roundTrip() {
    TypedCollection<AllFieldTypes> all =
        new TypedCollection<>(pair.aliceCollection(), AllFieldTypes.class);
    AllFieldTypes written =
        new AllFieldTypes(
            new UUID(1, 2),
            (byte) 3,
            4L,
            5.5,
            6.5f,
            'x',
            new BigDecimal("7.50"),
            LocalDate.of(2026, 5, 1),
            new byte[] {8},
            new int[] {9, 10},
            Set.of(Priority.LOW, Priority.HIGH),
            Map.of("a", new Person("alice", Optional.of("a@example.org"))),
            Value.of("any"));
    all.insertOne(written);
    assertThat(all.findById(written.id())).get().usingRecursiveComparison().isEqualTo(written);
  }

  /** A newer version of the application may have more enum constants than this version. */
  @Test
  void unmappableDocument_canBeSkipped_isListed_andCanBeReplaced() throws InterruptedException {
    TypedCollection<Todo> todos = todos(pair.aliceCollection());
    BlockingQueue<TypedChangeEvent<Todo>> events = new LinkedBlockingQueue<>();
    try (Watch watch = todos.watch(Filter.all(), WatchStart.NOW, events::add)) {
      pair.aliceCollection()
          .insertOne(Document.of("_id", "a", "priority", "URGENT", "colour", "red"));
      todos.insertOne(hedge);
      assertThat(todos.find().skipUnreadable().toList()).containsExactly(hedge);
      assertThat(todos.find().skipUnreadable().first()).hasValue(hedge);
      assertThat(todos.schemaViolations().map(Misfit::id)).containsExactly(Value.of("a"));

      Todo known = new Todo("a", "known", false, null, Priority.LOW, List.of(), null);
      assertThat(todos.replaceOne(known).modifiedCount()).isEqualTo(1);
      assertThat(todos.find().toList()).containsExactly(known, hedge);
      assertThat(pair.aliceCollection().findById("a").orElseThrow().text("colour")).hasValue("red");
      for (Todo seen : List.of(hedge, known)) {
        TypedChangeEvent<Todo> event = events.poll(30, TimeUnit.SECONDS);
        assertThat(event).isNotNull();
        assertThat(event.kind()).isEqualTo(ChangeEvent.Kind.ADDED);
        assertThat(event.after()).hasValue(seen);
      }
    }
  }

  record Job(int id, Priority priority) {}

  @Test
  @Tag("long")
  void skipLimitAndCount_unmappableDocuments_applyToTheOthers() throws InterruptedException {
    Collection documents = pair.aliceCollection();
    TypedCollection<Job> jobs = new TypedCollection<>(documents, Job.class);
    // The run of unmappable documents is longer than the reserve of a live query.
    documents.insertMany(
        IntStream.range(0, 100)
            .mapToObj(
                id -> Document.of("_id", id, "priority", id < 30 && id % 2 == 0 ? "LOW" : "URGENT"))
            .toList());
    List<Job> all =
        IntStream.range(0, 15).mapToObj(i -> new Job(28 - 2 * i, Priority.LOW)).toList();
    TypedFind<Job> newest = jobs.find().skipUnreadable().sort(Sort.descending("_id"));

    assertThat(newest.first()).hasValue(all.get(0));
    for (int skip : List.of(0, 1, 14, 15, 40)) {
      for (int limit : List.of(0, 1, 5, 15, 20_000)) {
        TypedFind<Job> page = newest.skip(skip).limit(limit);
        List<Job> expected = all.stream().skip(skip).limit(limit == 0 ? 15 : limit).toList();
        assertThat(page.toList()).isEqualTo(expected);
        assertThat(page.stream().toList()).isEqualTo(expected);
        assertThat(page.count()).isEqualTo(expected.size());
      }
    }

    BlockingQueue<List<Job>> results = new LinkedBlockingQueue<>();
    try (Watch watch = newest.skip(1).limit(2).watch(results::add)) {
      assertThat(results.poll(30, TimeUnit.SECONDS)).isEqualTo(all.subList(1, 3));
      documents.updateOne(Filter.eq("_id", 28), Update.set("priority", "URGENT"));
      assertThat(results.poll(30, TimeUnit.SECONDS)).isEqualTo(all.subList(2, 4));
    }
  }

  record Unreadable(String id, Iterable<String> words) {}

  @Test
  void insertOne_objectCannotBeReadBack_throws() {
    TypedCollection<Unreadable> all =
        new TypedCollection<>(pair.aliceCollection(), Unreadable.class);
    assertThatThrownBy(() -> all.insertOne(new Unreadable("a", new ArrayDeque<>(List.of("b")))))
        .isInstanceOf(InvalidDocumentException.class)
        .hasMessageContaining("words");
    assertThat(pair.aliceCollection().countDocuments(Filter.all())).isZero();
  }

  @Test
  void findById_fieldHasWrongType_throwsAndNamesField() {
    pair.aliceCollection().insertOne(Document.of("_id", "x", "done", "perhaps"));
    assertThatThrownBy(() -> todos(pair.aliceCollection()).findById("x"))
        .isInstanceOf(InvalidDocumentException.class)
        .hasMessageContaining(
            "document \"x\" is not a valid Todo: at 'done': \"perhaps\" cannot be read as boolean");
    assertThatThrownBy(() -> new TypedCollection<>(pair.aliceCollection(), Priority.class))
        .isInstanceOf(InvalidDocumentException.class);
  }

  @Test
  void watch_reportsTypedObjects() throws InterruptedException {
    BlockingQueue<TypedChangeEvent<Todo>> events = new LinkedBlockingQueue<>();
    try (Watch watch =
        todos(pair.aliceCollection()).watch(Filter.all(), WatchStart.NOW, events::add)) {
      todos(pair.aliceCollection()).insertOne(hedge);
      TypedChangeEvent<Todo> event = events.poll(30, TimeUnit.SECONDS);
      assertThat(event).isNotNull();
      assertThat(event.after()).hasValue(hedge);
    }
  }
}
