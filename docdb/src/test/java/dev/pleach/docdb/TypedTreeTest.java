package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.crdt.TreePlace;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests typed collections whose mapping stores a nested list of objects as a tree. */
class TypedTreeTest {
  record Step(String id, boolean done, List<Step> children) {}

  record Checklist(String id, List<Step> steps) {}

  private final Pair pair = new Pair();
  private final Mapping<Checklist> mapping = Mapping.of(Checklist.class).withTree("steps");
  private final TypedCollection<Checklist> hers = pair.hers().as(mapping);
  private final TypedCollection<Checklist> his = new TypedCollection<>(pair.his(), Checklist.class);

  @AfterEach
  void close() {
    pair.close();
  }

  private static Step open(String id, Step... children) {
    return new Step(id, false, List.of(children));
  }

  private static Step done(String id, Step... children) {
    return new Step(id, true, List.of(children));
  }

  private static Checklist list(Step... steps) {
    return new Checklist("flat", List.of(steps));
  }

  private Checklist now() {
    return hers.findById("flat").orElseThrow();
  }

  @Test
  void nodeMovedHereAndTickedThere_isBoth_withFieldsThatTheClassLacks() {
    Checklist seen = list(open("bath", open("tap")), open("kitchen"));
    hers.insertOne(seen);
    hers.updateOne(Filter.all(), Update.set("steps.tap.by", "Bob"));
    pair.meet();
    hers.updateOne(seen, list(open("kitchen", open("tap"))));
    his.updateOne(seen, list(open("bath", done("tap")), open("kitchen"), open("hall")));
    pair.meet();
    assertThat(now().steps()).contains(open("kitchen", done("tap")), open("hall"));
    assertThat(pair.hers().findById("flat").orElseThrow().toJson()).containsOnlyOnce("Bob");
    hers.updateOne(Filter.all(), Update.moveNode("steps", "tap", TreePlace.top()));
    assertThat(now().steps()).contains(done("tap"));
  }

  @Test
  void firstNodes_addedApart_join() {
    hers.insertOne(list());
    pair.meet();
    hers.updateOne(list(), list(open("a")));
    pair.his().as(mapping).updateOne(list(), list(open("b")));
    pair.meet();
    assertThat(now().steps()).containsExactlyInAnyOrder(open("a"), open("b"));
  }

  @Test
  void oldCopy_deletesNothingThatOthersChanged_andBringsBackWhatItChanges() {
    Checklist seen = list(open("a", open("b"), open("c")), open("d", open("e")), open("f"));
    hers.insertOne(seen);
    hers.updateOne(seen, list(open("a", done("b"), open("c"))));
    hers.updateOne(seen, list(open("d", done("e")), open("f")));
    assertThat(now()).isEqualTo(list(open("d", done("e")), open("a", done("b"))));
  }

  @Test
  void treeThatIsADefault_isWrittenWholeAtItsFirstChange() {
    hers.insertOne(list());
    pair.hers()
        .as(mapping.withDefault("steps", List.of(open("a"), open("b"))))
        .updateOne(list(open("a"), open("b")), list(open("a"), done("b")));
    assertThat(now()).isEqualTo(list(open("a"), done("b")));
  }

  @Test
  void nodesWithOneId_areRefused() {
    assertThatThrownBy(() -> hers.insertOne(list(open("a", open("a")))))
        .hasMessageContaining("two nodes have the id 'a'");
    assertThat(pair.hers().countDocuments()).isZero();
  }

  private static Checklist drawn(Random random) {
    List<String> ids = new ArrayList<>(List.of("a", "b", "c", "d", "e", "f", "g"));
    Collections.shuffle(ids, random);
    List<List<Step>> places = new ArrayList<>(List.of(new ArrayList<>()));
    for (String id : ids.subList(0, random.nextInt(ids.size() + 1))) {
      Step step = new Step(id, random.nextBoolean(), new ArrayList<>());
      places.get(random.nextInt(places.size())).add(step);
      places.add(step.children());
    }
    return new Checklist("flat", places.get(0));
  }

  private static List<String> ids(List<Step> steps) {
    return steps.stream()
        .flatMap(step -> Stream.concat(Stream.of(step.id()), ids(step.children()).stream()))
        .toList();
  }

  @Test
  void anyTree_becomesAnyOther_andOldCopiesKeepWhatTheyAdd() {
    Random random = new Random(1);
    hers.insertOne(drawn(random));
    for (int i = 0; i < 100; i++) {
      Checklist seen = now();
      Checklist next = drawn(random);
      hers.updateOne(seen, next);
      assertThat(now()).isEqualTo(next);
      Checklist late = drawn(random);
      hers.updateOne(seen, late);
      List<String> added = new ArrayList<>(ids(next.steps()));
      added.addAll(ids(late.steps()));
      added.removeAll(ids(seen.steps()));
      assertThat(ids(now().steps())).doesNotHaveDuplicates().containsAll(added);
    }
  }
}
