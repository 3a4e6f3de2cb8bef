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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests typed collections whose mapping stores a nested list of objects as a tree. */
class TypedTreeTest {
  record Step(String id, boolean done, List<Step> children) {}

  record Checklist(String id, List<Step> steps) {}

  private final NodePair pair = new NodePair();
  private final Mapping<Checklist> mapping = Mapping.of(Checklist.class).withTree("steps");
  private final TypedCollection<Checklist> aliceLists = pair.aliceCollection().as(mapping);
  private final TypedCollection<Checklist> bobLists =
      new TypedCollection<>(pair.bobCollection(), Checklist.class);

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

  private static Checklist checklist(Step... steps) {
    return new Checklist("flat", List.of(steps));
  }

  private Checklist currentChecklist() {
    return aliceLists.findById("flat").orElseThrow();
  }

  @Test
  void concurrentMoveAndEdit_bothApply_andUnknownFieldsArePreserved() {
    Checklist original = checklist(open("bath", open("tap")), open("kitchen"));
    aliceLists.insertOne(original);
    assertThat(aliceLists.find(Filter.eq("steps.children.id", "tap")).count()).isOne();
    aliceLists.documents().updateOne(Filter.all(), Update.set("steps.tap.by", "Bob"));
    pair.sync();
    aliceLists.updateOne(original, checklist(open("kitchen", open("tap"))));
    bobLists.updateOne(
        original, checklist(open("bath", done("tap")), open("kitchen"), open("hall")));
    pair.sync();
    assertThat(currentChecklist().steps()).contains(open("kitchen", done("tap")), open("hall"));
    assertThat(pair.aliceCollection().findById("flat").orElseThrow().toJson())
        .containsOnlyOnce("Bob");
    aliceLists.updateOne(Filter.all(), Update.moveNode("steps", "tap", TreePlace.top()));
    assertThat(currentChecklist().steps()).contains(done("tap"));
  }

  @Test
  void firstNodes_addedConcurrently_areMerged() {
    aliceLists.insertOne(checklist());
    pair.sync();
    aliceLists.updateOne(checklist(), checklist(open("a")));
    pair.bobCollection().as(mapping).updateOne(checklist(), checklist(open("b")));
    pair.sync();
    assertThat(currentChecklist().steps()).containsExactlyInAnyOrder(open("a"), open("b"));
  }

  @Test
  void updateFromStaleCopy_keepsNodesChangedSince_andRestoresNodesItEdits() {
    Checklist original =
        checklist(open("a", open("b"), open("c")), open("d", open("e")), open("f"));
    aliceLists.insertOne(original);
    aliceLists.updateOne(original, checklist(open("a", done("b"), open("c"))));
    aliceLists.updateOne(original, checklist(open("d", done("e")), open("f")));
    assertThat(currentChecklist()).isEqualTo(checklist(open("d", done("e")), open("a", done("b"))));
  }

  @Test
  void defaultTree_firstChange_writesEntireTree() {
    aliceLists.insertOne(checklist());
    pair.aliceCollection()
        .as(mapping.withDefault("steps", List.of(open("a"), open("b"))))
        .updateOne(checklist(open("a"), open("b")), checklist(open("a"), done("b")));
    assertThat(currentChecklist()).isEqualTo(checklist(open("a"), done("b")));
  }

  @Test
  void insertOne_duplicateNodeIds_throws() {
    assertThatThrownBy(() -> aliceLists.insertOne(checklist(open("a", open("a")))))
        .hasMessageContaining("two nodes have the id 'a'");
    assertThat(pair.aliceCollection().countDocuments()).isZero();
  }

  private static Checklist randomChecklist(Random random) {
    List<String> ids = new ArrayList<>(List.of("a", "b", "c", "d", "e", "f", "g"));
    Collections.shuffle(ids, random);
    List<List<Step>> childLists = new ArrayList<>(List.of(new ArrayList<>()));
    for (String id : ids.subList(0, random.nextInt(ids.size() + 1))) {
      Step step = new Step(id, random.nextBoolean(), new ArrayList<>());
      childLists.get(random.nextInt(childLists.size())).add(step);
      childLists.add(step.children());
    }
    return new Checklist("flat", childLists.get(0));
  }

  private static List<String> ids(List<Step> steps) {
    return steps.stream()
        .flatMap(step -> Stream.concat(Stream.of(step.id()), ids(step.children()).stream()))
        .toList();
  }

  @Test
  @Tag("long")
  void updateOne_randomTrees_reachesTarget_andKeepsNodesAddedFromStaleCopy() {
    Random random = new Random(1);
    aliceLists.insertOne(randomChecklist(random));
    for (int i = 0; i < 100; i++) {
      Checklist original = currentChecklist();
      Checklist next = randomChecklist(random);
      aliceLists.updateOne(original, next);
      assertThat(currentChecklist()).isEqualTo(next);
      Checklist fromStaleCopy = randomChecklist(random);
      aliceLists.updateOne(original, fromStaleCopy);
      List<String> added = new ArrayList<>(ids(next.steps()));
      added.addAll(ids(fromStaleCopy.steps()));
      added.removeAll(ids(original.steps()));
      assertThat(ids(currentChecklist().steps())).doesNotHaveDuplicates().containsAll(added);
    }
  }
}
