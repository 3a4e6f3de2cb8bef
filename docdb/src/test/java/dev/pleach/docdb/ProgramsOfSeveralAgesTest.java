package dev.pleach.docdb;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests an old and a new version of an application that write the same documents through different
 * mappings.
 */
class ProgramsOfSeveralAgesTest {
  record OldItem(String id, int count) {}

  record Old(String id, String name, String place, List<OldItem> items) {}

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

  private static Mapping<Job> second() {
    Mapping<Job> mapping =
        Mapping.of(Job.class)
            .withRenamed("name", "title")
            .withDefault("tags", List.of("open"))
            .withLift(stored -> split(stored), job -> join(job));
    return mapping.withRenamed("items", "parts");
  }

  private final Pair pair = new Pair();
  private final TypedCollection<Old> old = pair.hers().as(Mapping.of(Old.class));
  private final TypedCollection<Job> young = pair.his().as(second());

  @AfterEach
  void close() {
    pair.close();
  }

  private Old hers() {
    return old.findById("j").orElseThrow();
  }

  private Job his() {
    return young.findById("j").orElseThrow();
  }

  private static <E> List<E> with(List<E> list, E more) {
    return Stream.concat(list.stream(), Stream.of(more)).toList();
  }

  @Test
  void eachSeesWhatTheOtherWrites_andReadingWritesNothing() {
    old.insertOne(new Old("j", "tap", "5/2", List.of()));
    pair.meet();
    assertThat(his()).isEqualTo(new Job("j", "tap", "5", "2", List.of("open"), List.of()));
    assertThat(young.updateOne(his(), his()).modifiedCount()).isZero();
    assertThat(young.history("j")).hasSize(1);

    Job changed = new Job("j", "pipe", "5", "3", List.of("open", "wet"), List.of());
    young.updateOne(his(), changed);
    pair.meet();
    assertThat(hers()).isEqualTo(new Old("j", "pipe", "5/3", List.of()));
    old.replaceOne(new Old("j", "drain", "6/3", List.of()));
    pair.meet();
    assertThat(his()).isEqualTo(new Job("j", "drain", "6", "3", changed.tags(), List.of()));
    assertThat(young.find(Filter.eq("name", "drain")).toList()).containsExactly(his());
  }

  @Test
  void defaultThatTwoExtendApart_isThereOnce() {
    old.insertOne(new Old("j", "tap", "5/2", List.of()));
    pair.meet();
    Job seen = his();
    young.updateOne(seen, new Job("j", "tap", "5", "2", List.of("open", "a"), List.of()));
    pair.hers()
        .as(second())
        .updateOne(seen, new Job("j", "tap", "5", "2", List.of("open", "b"), List.of()));
    pair.meet();
    assertThat(his().tags()).containsExactlyInAnyOrder("open", "a", "b");
  }

  @Test
  void objectThatWouldBeReadOtherwise_isRefused_andALiftThatThrowsMakesAMisfit() {
    assertThatThrownBy(() -> young.insertOne(new Job("j", "", "5/a", "2", null, null)))
        .isInstanceOf(InvalidDocumentException.class)
        .hasMessageContaining("must undo each other");
    pair.his().insertOne(json("{'_id':'j','place':'nowhere'}"));
    assertThat(young.misfits()).hasSize(1);
  }

  record Line(String text, boolean done) {}

  record Page(int id, List<Line> lines) {}

  @Test
  void elementsWithoutIds_withUnknownOrMissingFields_areChangedAndRemoved() {
    pair.hers().insertOne(json("{'_id':1,'lines':[{'text':'a','x':1},{'text':'b','x':2}]}"));
    TypedCollection<Page> pages = pair.hers().as(Mapping.of(Page.class));
    Page ticked = new Page(1, List.of(new Line("a", true), new Line("b", false)));
    pages.updateOne(pages.findById(1).orElseThrow(), ticked);
    pages.updateOne(ticked, new Page(1, List.of(new Line("a", true))));
    assertThat(pair.hers().findById(1))
        .hasValue(json("{'_id':1,'lines':[{'text':'a','x':1,'done':true}]}"));
  }

  record Sorted(int id, List<Line> lines) {
    Sorted {
      lines = lines.stream().sorted(Comparator.comparing(Line::text)).toList();
    }
  }

  @Test
  void classThatSortsItsList_removesTheElementThatItMeans() {
    pair.hers()
        .insertOne(json("{'_id':1,'lines':[{'text':'b','done':true},{'text':'a','done':true}]}"));
    TypedCollection<Sorted> pages = pair.hers().as(Mapping.of(Sorted.class));
    Sorted seen = pages.findById(1).orElseThrow();
    pages.updateOne(seen, new Sorted(1, seen.lines().subList(0, 1)));
    assertThat(pages.findById(1).orElseThrow().lines()).containsExactly(new Line("a", true));
  }

  @Test
  void plainDocuments_areLiftedToo() {
    pair.hers().insertOne(json("{'_id':1,'name':'tap','later':1}"));
    pair.hers().setSchema(json("{'version':1,'properties':{'name':{}}}"));
    TypedCollection<Document> jobs =
        pair.hers().as(Mapping.of(Document.class).withRenamed("name", "title"));
    assertThat(jobs.findById(1)).hasValue(json("{'_id':1,'title':'tap','later':1}"));
    jobs.replaceOne(json("{'_id':1,'title':'pipe'}"));
    assertThat(pair.hers().findById(1)).hasValue(json("{'_id':1,'name':'pipe','later':1}"));
  }

  /**
   * The old version increments counts and the new version writes notes. Both versions add parts and
   * write the title.
   */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void drawnWritesApart_loseNothing(int seed) {
    Random random = new Random(seed);
    Map<String, Integer> counts = new HashMap<>(Map.of("first", 0));
    Map<String, String> notes = new HashMap<>();
    List<String> tags = new ArrayList<>(List.of("open"));
    old.insertOne(new Old("j", "tap", "5/2", List.of(new OldItem("first", 0))));
    pair.meet();
    for (int round = 0; round < 5; round++) {
      String common = hers().name();
      for (int step = 0; step < 4; step++) {
        writeOld(random, "o" + round + step, counts);
        writeYoung(random, "y" + round + step, notes, tags);
        his().parts().forEach(part -> counts.putIfAbsent(part.id(), 0));
      }
      Set<String> titles = new HashSet<>(List.of(hers().name(), his().title()));
      titles.remove(common);
      pair.meet();
      assertThat(young.conflicts("j", "name", String.class)).containsAll(titles);
      assertThat(his().title()).isEqualTo(hers().name());
      assertThat(his().tags()).isEqualTo(tags);
      assertThat(his().parts())
          .containsExactlyInAnyOrderElementsOf(
              counts.keySet().stream()
                  .map(id -> new Item(id, counts.get(id), notes.get(id)))
                  .toList());
    }
  }

  private void writeOld(Random random, String word, Map<String, Integer> counts) {
    Old seen = hers();
    List<OldItem> items = new ArrayList<>(seen.items());
    OldItem picked = items.remove(random.nextInt(items.size()));
    items.add(random.nextInt(items.size() + 1), new OldItem(picked.id(), picked.count() + 1));
    counts.put(picked.id(), picked.count() + 1);
    if (random.nextBoolean()) {
      items.add(random.nextInt(items.size() + 1), new OldItem(word, 0));
      counts.put(word, 0);
    }
    Old changed = new Old("j", random.nextInt(4) == 0 ? word : seen.name(), seen.place(), items);
    if (random.nextBoolean()) {
      old.updateOne(seen, changed);
    } else {
      old.replaceOne(changed);
    }
    assertThat(hers()).isEqualTo(changed);
  }

  private void writeYoung(
      Random random, String word, Map<String, String> notes, List<String> tags) {
    Job seen = his();
    List<Item> parts = new ArrayList<>(seen.parts());
    int at = random.nextInt(parts.size());
    parts.set(at, new Item(parts.get(at).id(), parts.get(at).count(), word));
    notes.put(parts.get(at).id(), word);
    if (random.nextBoolean()) {
      parts.add(random.nextInt(parts.size() + 1), new Item(word, 0, null));
    }
    tags.add(word);
    String title = random.nextInt(4) == 0 ? word : seen.title();
    Job changed = new Job("j", title, seen.house(), word, with(seen.tags(), word), parts);
    young.updateOne(seen, changed);
    assertThat(his()).isEqualTo(changed);
  }
}
