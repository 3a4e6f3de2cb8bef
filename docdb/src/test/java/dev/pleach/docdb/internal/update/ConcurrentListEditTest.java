package dev.pleach.docdb.internal.update;

import static dev.pleach.docdb.FilterTest.json;
import static dev.pleach.docdb.PackageAccess.changeOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.Json;
import dev.pleach.docdb.NodePair;
import dev.pleach.docdb.SimulatedReplica;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.docdb.internal.mapping.ValueConverter;
import dev.pleach.docdb.internal.write.CollectionWriter;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how concurrent edits of one list are merged. */
@Tag("long")
class ConcurrentListEditTest {
  private final NodePair pair = new NodePair();
  private final Collection aliceCollection = pair.aliceCollection();
  private final Collection bobCollection = pair.bobCollection();

  @AfterEach
  void close() {
    pair.close();
  }

  private static void update(Collection collection, String update) {
    assertThat(collection.updateOne(json("{'_id':1}"), json(update)).modifiedCount()).isEqualTo(1);
  }

  private static Value list(Object... values) {
    return ValueConverter.of(List.of(values));
  }

  private Value field(String name) {
    return aliceCollection.findById(1).orElseThrow().get(name).orElseThrow();
  }

  /**
   * Several devices insert the same document concurrently, and Dora continues to edit one of these
   * versions. From Dora's point of view, another version is deleted. That version is revived by a
   * third insert, which none of the devices that deleted the document had seen.
   */
  @Test
  void arrayThatTheWriterSawAsDeleted_isNotMergedIntoTheWritersArray() {
    Random random = new Random(1);
    SimulatedReplica ann = new SimulatedReplica(1);
    SimulatedReplica ben = new SimulatedReplica(2);
    SimulatedReplica cem = new SimulatedReplica(3);
    SimulatedReplica dora = new SimulatedReplica(4);
    ben.write(json("{'l':['b']}"), CollectionWriter.DELETION);
    cem.receiveAll(ben.blocks(), random);
    insertOrDelete(dora, "{'l':['d1']}", "{}");
    cem.write(json("{}"), CollectionWriter.DELETION);
    insertOrDelete(dora, "{'l':['d2']}");
    ann.write(json("{'l':['a']}"), CollectionWriter.DELETION);
    cem.write(json("{'l':['c']}"), CollectionWriter.DELETION);
    dora.write(json("{}"), CollectionWriter.DELETION);
    dora.receiveAll(cem.blocks(), random);
    dora.write(json("{}"), changeOf(Update.push("l", "more")));
    Value beforeMerge = dora.document().get("l").orElseThrow();
    dora.receiveAll(ann.blocks(), random);
    assertThat(dora.document().get("l")).hasValue(beforeMerge);
  }

  /**
   * Makes one write for each argument. The write inserts the argument if the document does not
   * exist, and deletes the document otherwise.
   */
  private static void insertOrDelete(SimulatedReplica device, String... documents) {
    for (String one : documents) {
      device.write(json(one), CollectionWriter.DELETION);
    }
  }

  @Test
  void set_sameArrayConcurrently_oneWinsAndTheOtherIsAConflict() {
    aliceCollection.insertOne(json("{'_id':1,'place':[0,0]}"));
    pair.sync();
    update(aliceCollection, "{'$set':{'place':[48.2,16.2]}}");
    update(bobCollection, "{'$set':{'place':[48.3,16.3]}}");
    pair.sync();
    assertThat(field("place")).isIn(list(48.2, 16.2), list(48.3, 16.3));
    assertThat(aliceCollection.conflicts(1, "place"))
        .isEqualTo(bobCollection.conflicts(1, "place"))
        .startsWith(field("place"))
        .containsExactlyInAnyOrder(list(48.2, 16.2), list(48.3, 16.3));
    Value visible = field("place");
    update(aliceCollection, "{'$set':{'place':" + Json.write(visible) + "}}");
    pair.sync();
    assertThat(bobCollection.conflicts(1, "place")).containsExactly(visible);
  }

  @Test
  void insert_sameDocumentConcurrently_doesNotDuplicateElements() {
    String settings = "{'_id':1,'lists':['Home','Work'],'map':{'zoom':[1,[2,{'x':[3]}]]}}";
    aliceCollection.insertOne(json(settings));
    bobCollection.insertOne(json(settings));
    pair.sync();
    assertThat(bobCollection.findById(1)).hasValue(json(settings));
    assertThat(bobCollection.conflicts(1, "lists")).containsExactly(list("Home", "Work"));
    String replaced = "{'lists':['Home','Garden'],'more':[1,2]}";
    for (Collection collection : List.of(aliceCollection, bobCollection)) {
      collection.replaceOne(Filter.eq("_id", 1), json(replaced), UpdateOptions.defaults());
    }
    pair.sync();
    assertThat(bobCollection.findById(1)).hasValue(json(replaced).with("_id", 1));
  }

  @Test
  void push_concurrentWithSet_appendsToTheNewArray() {
    aliceCollection.insertOne(json("{'_id':1,'tags':['old','older']}"));
    pair.sync();
    update(aliceCollection, "{'$push':{'tags':'pushed'}}");
    update(bobCollection, "{'$set':{'tags':['new','newer']}}");
    pair.sync();
    assertThat(field("tags")).isEqualTo(list("new", "newer", "pushed"));
  }

  /** No device has set the field to an array, so there is no array that could lose a conflict. */
  @Test
  void push_concurrentlyToAMissingField_keepsAllElements() {
    aliceCollection.insertOne(json("{'_id':1}"));
    pair.sync();
    update(aliceCollection, "{'$push':{'tags':'a','log':{'$each':['b','c'],'$position':0}}}");
    update(bobCollection, "{'$push':{'tags':'d','log':{'$each':['e'],'$position':0}}}");
    pair.sync();
    assertThat(((Value.ListValue) field("tags")).values())
        .containsExactlyInAnyOrder(Value.of("a"), Value.of("d"));
    assertThat(((Value.ListValue) field("log")).values()).hasSize(3);
  }

  @Test
  void listWithAConflict_editAppliesToTheWinnerAndResolvesTheConflict() {
    aliceCollection.insertOne(json("{'_id':1,'n':[1,2,3]}"));
    bobCollection.insertOne(json("{'_id':1,'n':[4,5,6]}"));
    pair.sync();
    List<Value> visible = ((Value.ListValue) field("n")).values();
    assertThat(aliceCollection.conflicts(1, "n")).hasSize(2);
    update(aliceCollection, "{'$push':{'n':{'$each':['x'],'$position':1}}}");
    assertThat(aliceCollection.conflicts(1, "n")).hasSize(1);
    update(bobCollection, "{'$set':{'n.2':'y'}}");
    pair.sync();
    assertThat(field("n")).isEqualTo(list(visible.get(0), "x", visible.get(1), "y"));
    update(bobCollection, "{'$pull':{'n':{'$in':['x','y'," + Json.write(visible.get(0)) + "]}}}");
    update(bobCollection, "{'$pop':{'n':1}}");
    pair.sync();
    assertThat(aliceCollection.conflicts(1, "n")).containsExactly(list());
  }

  @Test
  void addToSet_sameValueConcurrently_addsTheValueOnce() {
    aliceCollection.insertOne(json("{'_id':1,'tags':['blue']}"));
    pair.sync();
    update(aliceCollection, "{'$addToSet':{'tags':'red','first':{'x':1}}}");
    update(bobCollection, "{'$addToSet':{'tags':{'$each':['red','green']},'first':{'x':1}}}");
    pair.sync();
    assertThat(((Value.ListValue) field("tags")).values())
        .containsExactlyInAnyOrder(Value.of("blue"), Value.of("red"), Value.of("green"));
    assertThat(field("first")).isEqualTo(ValueConverter.of(List.of(json("{'x':1}").toValue())));
    update(bobCollection, "{'$pull':{'tags':'red'}}");
    update(aliceCollection, "{'$set':{'first.0.x':2}}");
    pair.sync();
    assertThat(((Value.ListValue) field("tags")).values())
        .containsExactlyInAnyOrder(Value.of("blue"), Value.of("green"));
    assertThat(field("first")).isEqualTo(ValueConverter.of(List.of(json("{'x':2}").toValue())));
  }

  @Test
  void addToSet_concurrentWithSetOfAnArrayContainingTheValue_addsNothing() {
    aliceCollection.insertOne(json("{'_id':1}"));
    pair.sync();
    update(aliceCollection, "{'$set':{'tags':['red','blue']}}");
    update(bobCollection, "{'$addToSet':{'tags':'red'}}");
    pair.sync();
    assertThat(field("tags")).isEqualTo(list("red", "blue"));
  }

  @Test
  void move_sameElementConcurrently_keepsOneCopyWithConcurrentEdits() {
    aliceCollection.insertOne(json("{'_id':1,'todo':[{'t':'a'},{'t':'b'},{'t':'c'},{'t':'d'}]}"));
    pair.sync();
    update(aliceCollection, "{'$move':{'todo':{'$from':0,'$to':2}}}");
    update(aliceCollection, "{'$push':{'todo':{'t':'e'}}}");
    bobCollection.updateOne(Filter.eq("todo.0.t", "a"), Update.move("todo", 0, -1));
    update(bobCollection, "{'$set':{'todo.3.done':true}}");
    pair.sync();
    String moved = "{'t':'a','done':true}";
    assertThat(aliceCollection.findById(1).orElseThrow().toJson())
        .isIn(
            json("{'_id':1,'todo':[{'t':'b'},{'t':'c'}," + moved + ",{'t':'d'},{'t':'e'}]}")
                .toJson(),
            json("{'_id':1,'todo':[{'t':'b'},{'t':'c'},{'t':'d'}," + moved + ",{'t':'e'}]}")
                .toJson(),
            json("{'_id':1,'todo':[{'t':'b'},{'t':'c'},{'t':'d'},{'t':'e'}," + moved + "]}")
                .toJson());
    update(bobCollection, "{'$move':{'todo':{'$from':4,'$to':0}}}");
    pair.sync();
    assertThat(aliceCollection.findById(1)).isEqualTo(bobCollection.findById(1));
    assertThat(((Value.ListValue) field("todo")).values()).hasSize(5);
  }

  /**
   * Each device inserts a score at its sorted position. The two scores are inserted between
   * different pairs of elements.
   */
  @Test
  void push_concurrentlyIntoASortedList_keepsTheListSorted() {
    aliceCollection.insertOne(json("{'_id':1,'best':[90,50,10]}"));
    pair.sync();
    update(aliceCollection, "{'$push':{'best':{'$each':[70],'$sort':-1}}}");
    update(bobCollection, "{'$push':{'best':{'$each':[30],'$sort':-1}}}");
    pair.sync();
    assertThat(field("best")).isEqualTo(list(90, 70, 50, 30, 10));
  }

  @Test
  void sort_sameListConcurrently_keepsEachElementOnceWithConcurrentEdits() {
    aliceCollection.insertOne(json("{'_id':1,'todo':[{'n':3},{'n':1},{'n':2}]}"));
    pair.sync();
    update(aliceCollection, "{'$push':{'todo':{'$each':[],'$sort':{'n':1}}}}");
    update(bobCollection, "{'$push':{'todo':{'$each':[{'n':0}],'$sort':{'n':1}}}}");
    bobCollection.updateOne(json("{'todo.n':2}"), json("{'$set':{'todo.$.done':true}}"));
    pair.sync();
    assertThat(field("todo"))
        .isEqualTo(json("{'a':[{'n':0},{'n':1},{'n':2,'done':true},{'n':3}]}").get("a").get());
  }

  /**
   * The concurrent push is ordered after the update, as if the two calls had been made one after
   * the other.
   */
  @Test
  void updateOfAllElements_concurrentWithPush_skipsThePushedElement() {
    aliceCollection.insertOne(json("{'_id':1,'n':[1,2]}"));
    pair.sync();
    update(aliceCollection, "{'$inc':{'n.$[]':10}}");
    update(bobCollection, "{'$push':{'n':5}}");
    pair.sync();
    assertThat(field("n")).isEqualTo(list(11, 12, 5));
  }

  @Test
  void positionalUpdate_concurrentWithMove_changesTheMatchedElement() {
    aliceCollection.insertOne(json("{'_id':1,'todo':[{'t':'a'},{'t':'b'}]}"));
    pair.sync();
    aliceCollection.updateOne(json("{'todo.t':'a'}"), json("{'$set':{'todo.$.done':true}}"));
    bobCollection.updateOne(Filter.eq("_id", 1), Update.move("todo", 0, 1));
    pair.sync();
    assertThat(field("todo"))
        .isEqualTo(json("{'a':[{'t':'b'},{'t':'a','done':true}]}").get("a").get());
  }

  @Test
  void move_concurrentWithRemoval_leavesTheElementRemoved() {
    aliceCollection.insertOne(json("{'_id':1,'todo':['a','b','c']}"));
    pair.sync();
    update(aliceCollection, "{'$move':{'todo':{'$from':0,'$to':2}}}");
    update(bobCollection, "{'$pull':{'todo':'a'}}");
    pair.sync();
    assertThat(field("todo")).isEqualTo(list("b", "c"));
    update(bobCollection, "{'$push':{'todo':'d'}}");
    update(bobCollection, "{'$push':{'todo':{'$each':['e'],'$position':2}}}");
    assertThat(bobCollection.findById(1).orElseThrow().get("todo"))
        .hasValue(list("b", "c", "e", "d"));
  }

  @Test
  void move_invalidArguments_throwsWithTheReason() {
    aliceCollection.insertOne(json("{'_id':1,'todo':['a','b']}"));
    assertThatThrownBy(
            () -> aliceCollection.updateOne(Filter.eq("_id", 1), Update.move("todo", 2, 0)))
        .isInstanceOf(InvalidQueryException.class)
        .hasMessageContaining("'todo'")
        .hasMessageContaining("from 2")
        .hasMessageContaining("2 elements");
    assertThatThrownBy(() -> Update.parse(json("{'$move':{'todo':1}}")))
        .isInstanceOf(InvalidQueryException.class)
        .hasMessageContaining("$to");
  }
}
