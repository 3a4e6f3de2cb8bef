package dev.pleach.docdb.internal.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collation;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Expression;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.Mapping;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.TypedCollection;
import dev.pleach.docdb.Update;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.LocalTime;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests the warnings about typed calls that silently miss. Each test maps its own class. */
@Tag("long")
@Isolated("replaces System.err, to which the logger writes")
class TypedWarningsTest {
  private static final Filter NOT_ARCHIVED = Filter.eq("archived", false);

  private final Node node = Node.isolated();
  private final Collection documents =
      ApiBridge.createDatabase(node.pleach()).createCollection("tasks");
  private final PrintStream standardError = System.err;
  private final ByteArrayOutputStream log = new ByteArrayOutputStream();

  @BeforeEach
  void insertOldDocumentAndCaptureLog() {
    documents.insertOne(Document.of("_id", "old", "owner", "zoe", "place", Document.of("x", 1)));
    System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
  }

  @AfterEach
  void close() {
    System.setErr(standardError);
    node.close();
  }

  private <T> TypedCollection<T> typed(Class<T> type) {
    return documents.as(Mapping.of(type));
  }

  private List<String> warnings() {
    return log.toString(StandardCharsets.UTF_8)
        .lines()
        .filter(one -> one.contains("WARN"))
        .toList();
  }

  private void assertOneWarning(String text) {
    assertThat(warnings()).singleElement().asString().contains(text);
  }

  @Test
  void filter_omitsADocumentWithoutTheNewField_warnsOnce() {
    record Task(String id, boolean archived) {}
    assertThat(typed(Task.class).find(NOT_ARCHIVED).toList()).isEmpty();
    assertThat(typed(Task.class).find(NOT_ARCHIVED).toList()).isEmpty();
    assertOneWarning(
        "omits the document \"old\" only because the document lacks the field \"archived\"");
  }

  @Test
  void filter_indexExcludesTheOldDocument_warns() {
    record Task(String id, String owner, boolean archived) {}
    documents.insertMany(
        IntStream.range(0, 300).mapToObj(i -> Document.of("_id", i, "owner", "ann")).toList());
    documents.createIndex(Index.ascending("owner").then("archived"));
    Filter filter = Filter.and(Filter.eq("owner", "zoe"), NOT_ARCHIVED);
    assertThat(typed(Task.class).find(filter).count()).isZero();
    assertOneWarning("omits the document \"old\"");
  }

  @Test
  void filter_ofAWriteOrWithACollation_warns() {
    record Task(String id, boolean archived, int rank, List<String> tags) {}
    typed(Task.class).updateMany(NOT_ARCHIVED, Update.set("rank", 1));
    var _ =
        typed(Task.class).find(Filter.lt("rank", 5)).collation(Collation.of(Locale.UK)).toList();
    typed(Task.class).deleteMany(Filter.not(Filter.size("tags", 0)));
    assertThat(warnings())
        .satisfiesExactly(
            one -> assertThat(one).contains("omits", "\"archived\""),
            one -> assertThat(one).contains("omits", "\"rank\""),
            one -> assertThat(one).contains("matches the document", "\"tags\""));
  }

  @Test
  void filter_nestedFieldOrDefaultOfTheMapping_warns() {
    record Place(int x, boolean verified) {}
    record Task(String id, Place place, String colour) {}
    TypedCollection<Task> tasks = documents.as(Mapping.of(Task.class).withDefault("colour", "red"));
    assertThat(
            tasks.findOne(
                Filter.and(Filter.eq("place.verified", false), Filter.eq("colour", "red"))))
        .isEmpty();
    assertThat(warnings()).hasSize(2);
  }

  @Test
  void filter_resultDoesNotDependOnTheMissingField_doesNotWarn() {
    record Task(String id, String owner, String note, boolean archived) {}
    for (Filter filter :
        List.of(
            Filter.eq("archived", true),
            Filter.ne("archived", true),
            Filter.eq("note", "x"),
            Filter.and(NOT_ARCHIVED, Filter.eq("owner", "ann")),
            Filter.or(NOT_ARCHIVED, Filter.exists("archived", false)),
            Filter.and(NOT_ARCHIVED, Filter.exists("archived", true)),
            Filter.exists("archived", false),
            Filter.eq("archived", Value.NULL))) {
      long _ = typed(Task.class).find(filter).count();
    }
    assertThat(warnings()).isEmpty();
  }

  @Test
  void filter_withSeveralNewFields_namesOnlyTheCause_alsoThroughDocuments() {
    record Task(String id, boolean archived, int rank) {}
    Filter filter = Filter.and(Filter.ne("archived", true), Filter.lt("rank", 3));
    assertThat(typed(Task.class).documents().countDocuments(filter)).isZero();
    assertOneWarning("lacks the field \"rank\"");
  }

  @Test
  void filter_expressionFailsOnADocumentThatTheIndexExcludes_succeeds() {
    record Task(String id, String owner, String team) {}
    documents.createIndex(Index.ascending("team"));
    Filter isLarge = Filter.expr(Expression.field("owner").convertToLong().gt(5));
    assertThat(typed(Task.class).find(Filter.and(isLarge, Filter.eq("team", "a"))).count())
        .isZero();
  }

  @Test
  void filter_fieldIsNullInManyDocuments_convertsFewOfThem() {
    record Task(String id, String note) {}
    documents.insertMany(
        IntStream.range(0, 300).mapToObj(i -> Document.of("_id", "t" + i)).toList());
    AtomicInteger conversions = new AtomicInteger();
    Mapping<Task> mapping =
        Mapping.of(Task.class)
            .withLift(stored -> stored.with("count", conversions.incrementAndGet()), task -> task);
    assertThat(documents.as(mapping).findOne(Filter.eq("note", "x"))).isEmpty();
    assertThat(conversions.get()).isBetween(1, 20);
  }

  @Test
  void operand_mayBeAStoredValue_warns() {
    record Task(String id, LocalTime at) {}
    Mapping<Task> mapping =
        Mapping.of(Task.class)
            .withConverter(
                LocalTime.class, Long.class, LocalTime::toNanoOfDay, LocalTime::ofNanoOfDay);
    long unused = documents.as(mapping).find(Filter.eq("at", LocalTime.NOON)).count();
    assertThat(warnings()).isEmpty();
    Filter computed = Filter.expr(Expression.field("at").ifNull(0).eq(LocalTime.NOON));
    unused = documents.as(mapping).find(computed).count();
    unused = documents.as(mapping).find(computed).count();
    assertOneWarning("java.time.LocalTime is used without the mapping's converter");
  }

  @Test
  void filter_repeatedOften_convertsOmittedDocumentsRarely() {
    record Task(String id, String note) {}
    AtomicInteger conversions = new AtomicInteger();
    TypedCollection<Task> tasks =
        documents.as(
            Mapping.of(Task.class)
                .withLift(
                    stored -> stored.with("count", conversions.incrementAndGet()), task -> task));
    for (int i = 0; i < 1_000; i++) {
      assertThat(tasks.findOne(Filter.eq("note", "x"))).isEmpty();
    }
    assertThat(conversions.get()).isBetween(1, 25);
  }

  @Test
  void findById_objectOrList_findsNothingAndWarns() {
    record Task(String id) {}
    assertThat(documents.findById(Value.of(List.of()))).isEmpty();
    assertThat(warnings()).isEmpty();
    assertThat(typed(Task.class).findById(new Task("old"))).isEmpty();
    assertThat(documents.findById(List.of("old"))).isEmpty();
    assertOneWarning("an _id cannot be an object or a list");
  }

  @Test
  void sort_byAFieldThatIsNotStored_warns() {
    record Task(String id, String owner) {}
    var _ =
        typed(Task.class)
            .find()
            .sort(Sort.byTextScore().thenAscending("owner").thenDescending("id"));
    assertOneWarning("a sort uses the field \"id\"");
  }
}
