package dev.pleach.docdb.internal.schema;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.Mapping;
import dev.pleach.docdb.NodePair;
import dev.pleach.docdb.TypedCollection;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests an old and a new version of an application that write the same documents through different
 * mappings.
 */
class SchemaEvolutionTest {
  record OldItem(String id, int count) {}

  record OldJob(String id, String name, String place, List<OldItem> items) {}

  record Item(String id, int count, String note) {}

  record Job(
      String id, String title, String house, String flat, List<String> tags, List<Item> parts) {}

  private static Document split(Document stored) {
    String[] place = stored.text("place").orElse("/").split("/", 2);
    return stored.without("place").with("house", place[0]).with("flat", place[1]);
  }

  private static Document join(Document job) {
    String place = job.text("house").orElse("") + "/" + job.text("flat").orElse("");
    return job.without("house").without("flat").with("place", place);
  }

  private static Mapping<Job> newMapping() {
    Mapping<Job> mapping =
        Mapping.of(Job.class)
            .withRenamed("name", "title")
            .withDefault("tags", List.of("open"))
            .withLift(stored -> split(stored), job -> join(job));
    return mapping.withRenamed("items", "parts");
  }

  private final NodePair pair = new NodePair();
  private final TypedCollection<OldJob> oldJobs =
      pair.aliceCollection().as(Mapping.of(OldJob.class));
  private final TypedCollection<Job> newJobs = pair.bobCollection().as(newMapping());

  @AfterEach
  void close() {
    pair.close();
  }

  private OldJob readOldJob() {
    return oldJobs.findById("j").orElseThrow();
  }

  private Job readNewJob() {
    return newJobs.findById("j").orElseThrow();
  }

  private static <E> List<E> append(List<E> list, E element) {
    return Stream.concat(list.stream(), Stream.of(element)).toList();
  }

  @Test
  void oldAndNewVersion_readEachOthersWrites_andReadingWritesNothing() {
    oldJobs.insertOne(new OldJob("j", "tap", "5/2", List.of()));
    pair.sync();
    assertThat(readNewJob()).isEqualTo(new Job("j", "tap", "5", "2", List.of("open"), List.of()));
    assertThat(newJobs.updateOne(readNewJob(), readNewJob()).modifiedCount()).isZero();
    assertThat(newJobs.history("j")).hasSize(1);

    Job changed = new Job("j", "pipe", "5", "3", List.of("open", "wet"), List.of());
    newJobs.updateOne(readNewJob(), changed);
    pair.sync();
    assertThat(readOldJob()).isEqualTo(new OldJob("j", "pipe", "5/3", List.of()));
    oldJobs.replaceOne(new OldJob("j", "drain", "6/3", List.of()));
    pair.sync();
    assertThat(readNewJob()).isEqualTo(new Job("j", "drain", "6", "3", changed.tags(), List.of()));
    assertThat(newJobs.find(Filter.eq("name", "drain")).toList()).containsExactly(readNewJob());
  }

  @Test
  void defaultList_extendedConcurrently_containsDefaultElementOnce() {
    oldJobs.insertOne(new OldJob("j", "tap", "5/2", List.of()));
    pair.sync();
    Job original = readNewJob();
    newJobs.updateOne(original, new Job("j", "tap", "5", "2", List.of("open", "a"), List.of()));
    pair.aliceCollection()
        .as(newMapping())
        .updateOne(original, new Job("j", "tap", "5", "2", List.of("open", "b"), List.of()));
    pair.sync();
    assertThat(readNewJob().tags()).containsExactlyInAnyOrder("open", "a", "b");
  }

  @Test
  void upcast_rejectsObjectThatDoesNotRoundTrip_andFailureIsSchemaViolation() {
    assertThatThrownBy(() -> newJobs.insertOne(new Job("j", "", "5/a", "2", null, null)))
        .isInstanceOf(InvalidDocumentException.class)
        .hasMessageContaining("must undo each other");
    pair.bobCollection().insertOne(json("{'_id':'j','place':'nowhere'}"));
    assertThat(newJobs.schemaViolations()).hasSize(1);
  }

  record Line(String text, boolean done) {}

  record Page(int id, List<Line> lines) {}

  @Test
  void elementsWithoutIds_unknownOrMissingFields_canBeChangedAndRemoved() {
    pair.aliceCollection()
        .insertOne(json("{'_id':1,'lines':[{'text':'a','x':1},{'text':'b','x':2}]}"));
    TypedCollection<Page> pages = pair.aliceCollection().as(Mapping.of(Page.class));
    Page ticked = new Page(1, List.of(new Line("a", true), new Line("b", false)));
    pages.updateOne(pages.findById(1).orElseThrow(), ticked);
    pages.updateOne(ticked, new Page(1, List.of(new Line("a", true))));
    assertThat(pair.aliceCollection().findById(1))
        .hasValue(json("{'_id':1,'lines':[{'text':'a','x':1,'done':true}]}"));
  }

  record SortedPage(int id, List<Line> lines) {
    SortedPage {
      lines = lines.stream().sorted(Comparator.comparing(Line::text)).toList();
    }
  }

  @Test
  void updateOne_classSortsItsList_removesIntendedElement() {
    pair.aliceCollection()
        .insertOne(json("{'_id':1,'lines':[{'text':'b','done':true},{'text':'a','done':true}]}"));
    TypedCollection<SortedPage> pages = pair.aliceCollection().as(Mapping.of(SortedPage.class));
    SortedPage original = pages.findById(1).orElseThrow();
    pages.updateOne(original, new SortedPage(1, original.lines().subList(0, 1)));
    assertThat(pages.findById(1).orElseThrow().lines()).containsExactly(new Line("a", true));
  }

  @Test
  void untypedDocuments_areAlsoUpcast() {
    pair.aliceCollection().insertOne(json("{'_id':1,'name':'tap','later':1}"));
    pair.aliceCollection().setSchema(json("{'version':1,'properties':{'name':{}}}"));
    TypedCollection<Document> jobs =
        pair.aliceCollection().as(Mapping.of(Document.class).withRenamed("name", "title"));
    assertThat(jobs.findById(1)).hasValue(json("{'_id':1,'title':'tap','later':1}"));
    jobs.replaceOne(json("{'_id':1,'title':'pipe'}"));
    assertThat(pair.aliceCollection().findById(1))
        .hasValue(json("{'_id':1,'name':'pipe','later':1}"));
  }

  /**
   * The old version increments counts and the new version writes notes. Both versions add parts and
   * write the title.
   */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  @Tag("long")
  void randomConcurrentWrites_loseNoData(int seed) {
    Random random = new Random(seed);
    Map<String, Integer> counts = new HashMap<>(Map.of("first", 0));
    Map<String, String> notes = new HashMap<>();
    List<String> tags = new ArrayList<>(List.of("open"));
    oldJobs.insertOne(new OldJob("j", "tap", "5/2", List.of(new OldItem("first", 0))));
    pair.sync();
    for (int round = 0; round < 5; round++) {
      String titleBeforeRound = readOldJob().name();
      for (int step = 0; step < 4; step++) {
        writeWithOldVersion(random, "o" + round + step, counts);
        writeWithNewVersion(random, "y" + round + step, notes, tags);
        readNewJob().parts().forEach(part -> counts.putIfAbsent(part.id(), 0));
      }
      Set<String> titles = new HashSet<>(List.of(readOldJob().name(), readNewJob().title()));
      titles.remove(titleBeforeRound);
      pair.sync();
      assertThat(newJobs.conflicts("j", "name", String.class)).containsAll(titles);
      assertThat(readNewJob().title()).isEqualTo(readOldJob().name());
      assertThat(readNewJob().tags()).isEqualTo(tags);
      assertThat(readNewJob().parts())
          .containsExactlyInAnyOrderElementsOf(
              counts.keySet().stream()
                  .map(id -> new Item(id, counts.get(id), notes.get(id)))
                  .toList());
    }
  }

  private void writeWithOldVersion(Random random, String word, Map<String, Integer> counts) {
    OldJob original = readOldJob();
    List<OldItem> items = new ArrayList<>(original.items());
    OldItem picked = items.remove(random.nextInt(items.size()));
    items.add(random.nextInt(items.size() + 1), new OldItem(picked.id(), picked.count() + 1));
    counts.put(picked.id(), picked.count() + 1);
    if (random.nextBoolean()) {
      items.add(random.nextInt(items.size() + 1), new OldItem(word, 0));
      counts.put(word, 0);
    }
    OldJob changed =
        new OldJob("j", random.nextInt(4) == 0 ? word : original.name(), original.place(), items);
    if (random.nextBoolean()) {
      oldJobs.updateOne(original, changed);
    } else {
      oldJobs.replaceOne(changed);
    }
    assertThat(readOldJob()).isEqualTo(changed);
  }

  private void writeWithNewVersion(
      Random random, String word, Map<String, String> notes, List<String> tags) {
    Job original = readNewJob();
    List<Item> parts = new ArrayList<>(original.parts());
    int at = random.nextInt(parts.size());
    parts.set(at, new Item(parts.get(at).id(), parts.get(at).count(), word));
    notes.put(parts.get(at).id(), word);
    if (random.nextBoolean()) {
      parts.add(random.nextInt(parts.size() + 1), new Item(word, 0, null));
    }
    tags.add(word);
    String title = random.nextInt(4) == 0 ? word : original.title();
    Job changed = new Job("j", title, original.house(), word, append(original.tags(), word), parts);
    newJobs.updateOne(original, changed);
    assertThat(readNewJob()).isEqualTo(changed);
  }
}
