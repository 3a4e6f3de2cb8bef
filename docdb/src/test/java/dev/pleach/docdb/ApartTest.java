package dev.pleach.docdb;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.mapping.Values;
import dev.pleach.docdb.internal.write.Writer;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests how concurrent edits of one list are merged. */
class ApartTest {
  private final Pair pair = new Pair();
  private final Collection hers = pair.hers();
  private final Collection his = pair.his();

  @AfterEach
  void close() {
    pair.close();
  }

  private static void update(Collection collection, String update) {
    assertThat(collection.updateOne(json("{'_id':1}"), json(update)).modifiedCount()).isEqualTo(1);
  }

  private static Value list(Object... values) {
    return Values.of(List.of(values));
  }

  private Value field(String name) {
    return hers.findById(1).orElseThrow().get(name).orElseThrow();
  }

  /**
   * Several devices insert the same document concurrently, and Dora continues to edit one of these
   * versions. From Dora's point of view, another version is deleted. That version is revived by a
   * third insert, which none of the devices that deleted the document had seen.
   */
  @Test
  void arrayThatWasDeletedForWhoeverWentOn_isNotJoinedToHers() {
    Random random = new Random(1);
    Copy ann = new Copy(1);
    Copy ben = new Copy(2);
    Copy cem = new Copy(3);
    Copy dora = new Copy(4);
    ben.write(json("{'l':['b']}"), Writer.DELETION);
    cem.takeAll(ben.blocks(), random);
    write(dora, "{'l':['d1']}", "{}");
    cem.write(json("{}"), Writer.DELETION);
    write(dora, "{'l':['d2']}");
    ann.write(json("{'l':['a']}"), Writer.DELETION);
    cem.write(json("{'l':['c']}"), Writer.DELETION);
    dora.write(json("{}"), Writer.DELETION);
    dora.takeAll(cem.blocks(), random);
    dora.write(json("{}"), Update.push("l", "more")::apply);
    Value gone = dora.shown().get("l").orElseThrow();
    dora.takeAll(ann.blocks(), random);
    assertThat(dora.shown().get("l")).hasValue(gone);
  }

  /**
   * Makes one write for each argument. The write inserts the argument if the document does not
   * exist, and deletes the document otherwise.
   */
  private static void write(Copy who, String... documents) {
    for (String one : documents) {
      who.write(json(one), Writer.DELETION);
    }
  }

  @Test
  void setOfOneArray_showsOneAndKeepsTheOther() {
    hers.insertOne(json("{'_id':1,'place':[0,0]}"));
    pair.meet();
    update(hers, "{'$set':{'place':[48.2,16.2]}}");
    update(his, "{'$set':{'place':[48.3,16.3]}}");
    pair.meet();
    assertThat(field("place")).isIn(list(48.2, 16.2), list(48.3, 16.3));
    assertThat(hers.conflicts(1, "place"))
        .isEqualTo(his.conflicts(1, "place"))
        .startsWith(field("place"))
        .containsExactlyInAnyOrder(list(48.2, 16.2), list(48.3, 16.3));
    Value shown = field("place");
    update(hers, "{'$set':{'place':" + Json.write(shown) + "}}");
    pair.meet();
    assertThat(his.conflicts(1, "place")).containsExactly(shown);
  }

  @Test
  void sameDocumentInsertedOnBoth_isThereOnce() {
    String settings = "{'_id':1,'lists':['Home','Work'],'map':{'zoom':[1,[2,{'x':[3]}]]}}";
    hers.insertOne(json(settings));
    his.insertOne(json(settings));
    pair.meet();
    assertThat(his.findById(1)).hasValue(json(settings));
    assertThat(his.conflicts(1, "lists")).containsExactly(list("Home", "Work"));
    String replaced = "{'lists':['Home','Garden'],'more':[1,2]}";
    for (Collection collection : List.of(hers, his)) {
      collection.replaceOne(Filter.eq("_id", 1), json(replaced), UpdateOptions.defaults());
    }
    pair.meet();
    assertThat(his.findById(1)).hasValue(json(replaced).with("_id", 1));
  }

  @Test
  void pushBesideSet_isInTheNewArray() {
    hers.insertOne(json("{'_id':1,'tags':['old','older']}"));
    pair.meet();
    update(hers, "{'$push':{'tags':'pushed'}}");
    update(his, "{'$set':{'tags':['new','newer']}}");
    pair.meet();
    assertThat(field("tags")).isEqualTo(list("new", "newer", "pushed"));
  }

  /** No device has set the field to an array, so there is no array that could lose a conflict. */
  @Test
  void firstPushes_areAllThere() {
    hers.insertOne(json("{'_id':1}"));
    pair.meet();
    update(hers, "{'$push':{'tags':'a','log':{'$each':['b','c'],'$position':0}}}");
    update(his, "{'$push':{'tags':'d','log':{'$each':['e'],'$position':0}}}");
    pair.meet();
    assertThat(((Value.ListValue) field("tags")).values())
        .containsExactlyInAnyOrder(Value.of("a"), Value.of("d"));
    assertThat(((Value.ListValue) field("log")).values()).hasSize(3);
  }

  @Test
  void listWithAConflict_isEditedAsItShows_andThatDecides() {
    hers.insertOne(json("{'_id':1,'n':[1,2,3]}"));
    his.insertOne(json("{'_id':1,'n':[4,5,6]}"));
    pair.meet();
    List<Value> shown = ((Value.ListValue) field("n")).values();
    assertThat(hers.conflicts(1, "n")).hasSize(2);
    update(hers, "{'$push':{'n':{'$each':['x'],'$position':1}}}");
    assertThat(hers.conflicts(1, "n")).hasSize(1);
    update(his, "{'$set':{'n.2':'y'}}");
    pair.meet();
    assertThat(field("n")).isEqualTo(list(shown.get(0), "x", shown.get(1), "y"));
    update(his, "{'$pull':{'n':{'$in':['x','y'," + Json.write(shown.get(0)) + "]}}}");
    update(his, "{'$pop':{'n':1}}");
    pair.meet();
    assertThat(hers.conflicts(1, "n")).containsExactly(list());
  }

  @Test
  void addToSetOfOneValue_addsItOnce() {
    hers.insertOne(json("{'_id':1,'tags':['blue']}"));
    pair.meet();
    update(hers, "{'$addToSet':{'tags':'red','first':{'x':1}}}");
    update(his, "{'$addToSet':{'tags':{'$each':['red','green']},'first':{'x':1}}}");
    pair.meet();
    assertThat(((Value.ListValue) field("tags")).values())
        .containsExactlyInAnyOrder(Value.of("blue"), Value.of("red"), Value.of("green"));
    assertThat(field("first")).isEqualTo(Values.of(List.of(json("{'x':1}").toValue())));
    update(his, "{'$pull':{'tags':'red'}}");
    update(hers, "{'$set':{'first.0.x':2}}");
    pair.meet();
    assertThat(((Value.ListValue) field("tags")).values())
        .containsExactlyInAnyOrder(Value.of("blue"), Value.of("green"));
    assertThat(field("first")).isEqualTo(Values.of(List.of(json("{'x':2}").toValue())));
  }

  @Test
  void addToSetBesideAnArrayThatHasTheValue_addsNothing() {
    hers.insertOne(json("{'_id':1}"));
    pair.meet();
    update(hers, "{'$set':{'tags':['red','blue']}}");
    update(his, "{'$addToSet':{'tags':'red'}}");
    pair.meet();
    assertThat(field("tags")).isEqualTo(list("red", "blue"));
  }

  @Test
  void moveOfOneElement_leavesItThereOnce_withWhatOthersWriteToIt() {
    hers.insertOne(json("{'_id':1,'todo':[{'t':'a'},{'t':'b'},{'t':'c'},{'t':'d'}]}"));
    pair.meet();
    update(hers, "{'$move':{'todo':{'$from':0,'$to':2}}}");
    update(hers, "{'$push':{'todo':{'t':'e'}}}");
    his.updateOne(Filter.eq("todo.0.t", "a"), Update.move("todo", 0, -1));
    update(his, "{'$set':{'todo.3.done':true}}");
    pair.meet();
    String moved = "{'t':'a','done':true}";
    assertThat(hers.findById(1).orElseThrow().toJson())
        .isIn(
            json("{'_id':1,'todo':[{'t':'b'},{'t':'c'}," + moved + ",{'t':'d'},{'t':'e'}]}")
                .toJson(),
            json("{'_id':1,'todo':[{'t':'b'},{'t':'c'},{'t':'d'}," + moved + ",{'t':'e'}]}")
                .toJson(),
            json("{'_id':1,'todo':[{'t':'b'},{'t':'c'},{'t':'d'},{'t':'e'}," + moved + "]}")
                .toJson());
    update(his, "{'$move':{'todo':{'$from':4,'$to':0}}}");
    pair.meet();
    assertThat(hers.findById(1)).isEqualTo(his.findById(1));
    assertThat(((Value.ListValue) field("todo")).values()).hasSize(5);
  }

  /**
   * Each device inserts a score at its sorted position. The two scores are inserted between
   * different pairs of elements.
   */
  @Test
  void pushIntoASortedList_apart_staysSorted() {
    hers.insertOne(json("{'_id':1,'best':[90,50,10]}"));
    pair.meet();
    update(hers, "{'$push':{'best':{'$each':[70],'$sort':-1}}}");
    update(his, "{'$push':{'best':{'$each':[30],'$sort':-1}}}");
    pair.meet();
    assertThat(field("best")).isEqualTo(list(90, 70, 50, 30, 10));
  }

  @Test
  void sortOfOneList_apart_keepsEachElementOnceWithWhatOthersWrite() {
    hers.insertOne(json("{'_id':1,'todo':[{'n':3},{'n':1},{'n':2}]}"));
    pair.meet();
    update(hers, "{'$push':{'todo':{'$each':[],'$sort':{'n':1}}}}");
    update(his, "{'$push':{'todo':{'$each':[{'n':0}],'$sort':{'n':1}}}}");
    his.updateOne(json("{'todo.n':2}"), json("{'$set':{'todo.$.done':true}}"));
    pair.meet();
    assertThat(field("todo"))
        .isEqualTo(json("{'a':[{'n':0},{'n':1},{'n':2,'done':true},{'n':3}]}").get("a").get());
  }

  /**
   * The concurrent push is ordered after the update, as if the two calls had been made one after
   * the other.
   */
  @Test
  void everyElementBesideAPush_leavesThePushedAlone() {
    hers.insertOne(json("{'_id':1,'n':[1,2]}"));
    pair.meet();
    update(hers, "{'$inc':{'n.$[]':10}}");
    update(his, "{'$push':{'n':5}}");
    pair.meet();
    assertThat(field("n")).isEqualTo(list(11, 12, 5));
  }

  @Test
  void elementFoundBesideAMove_isTheOneThatWasMeant() {
    hers.insertOne(json("{'_id':1,'todo':[{'t':'a'},{'t':'b'}]}"));
    pair.meet();
    hers.updateOne(json("{'todo.t':'a'}"), json("{'$set':{'todo.$.done':true}}"));
    his.updateOne(Filter.eq("_id", 1), Update.move("todo", 0, 1));
    pair.meet();
    assertThat(field("todo"))
        .isEqualTo(json("{'a':[{'t':'b'},{'t':'a','done':true}]}").get("a").get());
  }

  @Test
  void moveBesideADelete_isDeleted() {
    hers.insertOne(json("{'_id':1,'todo':['a','b','c']}"));
    pair.meet();
    update(hers, "{'$move':{'todo':{'$from':0,'$to':2}}}");
    update(his, "{'$pull':{'todo':'a'}}");
    pair.meet();
    assertThat(field("todo")).isEqualTo(list("b", "c"));
    update(his, "{'$push':{'todo':'d'}}");
    update(his, "{'$push':{'todo':{'$each':['e'],'$position':2}}}");
    assertThat(his.findById(1).orElseThrow().get("todo")).hasValue(list("b", "c", "e", "d"));
  }

  @Test
  void moveThatCannotBe_saysWhy() {
    hers.insertOne(json("{'_id':1,'todo':['a','b']}"));
    assertThatThrownBy(() -> hers.updateOne(Filter.eq("_id", 1), Update.move("todo", 2, 0)))
        .isInstanceOf(InvalidQueryException.class)
        .hasMessageContaining("'todo'")
        .hasMessageContaining("from 2")
        .hasMessageContaining("2 elements");
    assertThatThrownBy(() -> Update.parse(json("{'$move':{'todo':1}}")))
        .isInstanceOf(InvalidQueryException.class)
        .hasMessageContaining("$to");
  }
}
