package dev.pleach.docdb.internal.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Mapping;
import dev.pleach.docdb.Node;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests the warning about unknown filter fields. Each test maps its own class. */
@Isolated("replaces System.err, to which the logger writes")
class FilterFieldWarningsTest {
  record Line(String name) {}

  private final Node node = Node.isolated();
  private final Collection documents =
      ApiBridge.createDatabase(node.pleach()).createCollection("items");
  private final PrintStream standardError = System.err;
  private final ByteArrayOutputStream log = new ByteArrayOutputStream();

  @BeforeEach
  void captureLog() {
    System.setErr(new PrintStream(log, true));
  }

  @AfterEach
  void close() {
    System.setErr(standardError);
    node.close();
  }

  private List<String> warnedPaths() {
    return log.toString(StandardCharsets.UTF_8)
        .lines()
        .filter(line -> line.contains("WARN") && line.contains("a filter uses"))
        .map(line -> line.split("\"")[1])
        .toList();
  }

  private void query(Mapping<?> mapping, String... paths) {
    for (String path : paths) {
      documents.as(mapping).find(Filter.eq(path, 1));
    }
  }

  @Test
  void unknownField_warnsOnceAcrossCollections_andFilterStillApplies() {
    record Item(String id, List<Line> lines) {}
    documents.insertOne(Document.of("_id", "a", "extra", 1));
    query(Mapping.of(Item.class), "id", "lines.nmae", "id");
    query(Mapping.of(Item.class), "id");
    Filter nested = Filter.or(Filter.eq("extra", 1), Filter.ne("other", 1));

    assertThat(documents.as(Mapping.of(Item.class)).deleteMany(nested).deletedCount()).isOne();
    assertThat(warnedPaths()).containsExactly("id", "lines.nmae", "extra", "other");
    assertThat(log.toString(StandardCharsets.UTF_8)).contains("the id is stored as \"_id\"");
  }

  @Test
  void declaredOrUntypedPath_doesNotWarn() {
    record Item(
        List<Line> lines,
        Optional<Line> first,
        Map<String, Line> map,
        Document any,
        SealedMappingTest.Payment payment) {}
    Mapping<Item> mapping = Mapping.of(Item.class);
    query(mapping, "_id", "lines.name", "lines.0.name", "first.name", "map.x", "any.x.y");
    query(mapping, "payment._subtype", "payment.iban", "payment.parts.number");
    query(
        mapping.withConverter(
            Line.class, Document.class, line -> Document.EMPTY, one -> new Line("")),
        "first.x");
    query(mapping.withLift(one -> one, one -> one), "x");
    query(Mapping.of(Document.class), "x");
    documents.as(mapping).find(Filter.and(Filter.text("x"), Filter.all()));
    assertThat(warnedPaths()).isEmpty();
  }

  @Test
  void renamedField_warnsAboutNameThatIsNotStored() {
    record Item(String title) {}
    query(
        Mapping.of(Item.class).withRenamed("name", "title").withDefault("title", ""),
        "name",
        "title");
    assertThat(warnedPaths()).containsExactly("title");
  }

  @Test
  void manyUnknownFields_warningsAreLimited() {
    record Item(String id) {}
    for (int i = 0; i <= FilterFieldWarnings.PATHS_PER_CLASS_MAX; i++) {
      query(Mapping.of(Item.class), "field" + i);
    }
    assertThat(warnedPaths()).hasSize(FilterFieldWarnings.PATHS_PER_CLASS_MAX);
  }
}
