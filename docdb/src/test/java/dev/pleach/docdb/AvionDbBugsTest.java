package dev.pleach.docdb;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that Pleach does not have the bugs of AvionDB 0.2.3, with one test for each bug. */
class AvionDbBugsTest {
  private final NodePair pair = new NodePair();
  private final Collection aliceCollection = pair.aliceCollection();
  private final Collection bobCollection = pair.bobCollection();

  @AfterEach
  void close() {
    pair.close();
  }

  /** AvionDB applied replicated operations in arrival order, and the operations did not commute. */
  @Test
  void avion_orderOfArrival() {
    aliceCollection.insertOne(json("{'_id':1,'a':1}"));
    pair.sync();
    aliceCollection.updateOne(json("{}"), json("{'$set':{'a':2},'$unset':{'b':''}}"));
    bobCollection.updateOne(json("{}"), json("{'$unset':{'a':''},'$set':{'b':3}}"));
    bobCollection.deleteOne(json("{'_id':1}"));
    bobCollection.insertOne(json("{'_id':1,'c':4}"));
    pair.sync();
    assertThat(aliceCollection.findById(1)).isEqualTo(bobCollection.findById(1)).isPresent();
    assertThat(aliceCollection.findById(1).orElseThrow().int64("c")).hasValue(4);
    assertThat(aliceCollection.findById(1).orElseThrow().int64("a")).hasValue(2);
  }

  /** AvionDB removed a key called "field" and wrote "undefined". */
  @Test
  void avion_renameMovesTheField() {
    aliceCollection.insertOne(json("{'_id':1,'field':0,'old':{'x':[1]}}"));
    aliceCollection.updateOne(json("{'_id':1}"), json("{'$rename':{'old':'new'}}"));
    pair.sync();
    assertThat(bobCollection.findById(1)).hasValue(json("{'_id':1,'field':0,'new':{'x':[1]}}"));
  }

  /** In AvionDB, {@code $pullAll} changed nothing. */
  @Test
  void avion_pullAllRemoves() {
    aliceCollection.insertOne(json("{'_id':1,'a':[1,2,1,{'x':1},'s']}"));
    aliceCollection.updateOne(json("{'_id':1}"), json("{'$pullAll':{'a':[1,{'x':1}]}}"));
    pair.sync();
    assertThat(bobCollection.findById(1)).hasValue(json("{'_id':1,'a':[2,'s']}"));
  }

  /** AvionDB skipped fields that were missing or 0. */
  @Test
  void avion_incFromMissingAndZero() {
    aliceCollection.insertOne(json("{'_id':1,'zero':0}"));
    aliceCollection.updateOne(
        json("{'_id':1}"), json("{'$inc':{'zero':2,'missing':3},'$min':{'m':4},'$max':{'n':-5}}"));
    pair.sync();
    assertThat(bobCollection.findById(1))
        .hasValue(json("{'_id':1,'zero':2,'missing':3,'m':4,'n':-5}"));
    aliceCollection.updateOne(json("{'_id':1}"), json("{'$min':{'zero':0},'$max':{'n':0}}"));
    assertThat(aliceCollection.findById(1).orElseThrow().int64("zero")).hasValue(0);
    assertThat(aliceCollection.findById(1).orElseThrow().int64("n")).hasValue(0);
  }

  /**
   * With every update option except one, AvionDB changed nothing but still appended an operation.
   */
  @Test
  void avion_everyUpdateOptionWorks() {
    Filter one = Filter.eq("_id", 1);
    Update set = Update.set("a", 1);
    assertThat(aliceCollection.updateOne(one, set, UpdateOptions.defaults()))
        .isEqualTo(UpdateResult.NOTHING);
    assertThat(aliceCollection.history(1)).isEmpty();
    UpdateResult upserted = aliceCollection.updateOne(one, set, UpdateOptions.upsert());
    assertThat(upserted.upsertedId()).hasValue(Value.of(1L));
    assertThat(upserted.commits()).hasSize(1);
    UpdateResult again = aliceCollection.updateOne(one, set, UpdateOptions.upsert());
    assertThat(again).isEqualTo(new UpdateResult(1, 0, Optional.empty(), List.of()));
    assertThat(aliceCollection.history(1)).hasSize(1);
    aliceCollection.insertOne(json("{'_id':2}"));
    assertThat(aliceCollection.updateMany(Filter.all(), set).modifiedCount()).isEqualTo(1);
    pair.sync();
    assertThat(bobCollection.find().toList())
        .containsExactly(json("{'_id':1,'a':1}"), json("{'_id':2,'a':1}"));
  }

  /** AvionDB supported only strings, and omitted 0, false and "". */
  @Test
  void avion_distinctKeepsTypes() {
    aliceCollection.insertMany(
        List.of(
            json("{'a':0}"),
            json("{'a':false}"),
            json("{'a':''}"),
            json("{'a':'x'}"),
            json("{'a':'x'}"),
            json("{'a':1.5}"),
            json("{'b':7}")));
    assertThat(aliceCollection.distinct("a", Filter.exists("a", true)))
        .containsExactly(Value.of(0L), Value.of(1.5), Value.of(""), Value.of("x"), Value.of(false));
  }

  /**
   * In AvionDB, a query with a filter and a sort returned documents that did not match the filter.
   */
  @Test
  void avion_sortKeepsTheFilter() {
    List<Document> all = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      all.add(Document.of("_id", i).with("n", (i * 7) % 5));
    }
    aliceCollection.insertMany(all);
    Filter filter = Filter.gte("n", 3);
    List<Find> everyOrder =
        List.of(
            aliceCollection.find(filter).sort(Sort.descending("_id")).skip(2).limit(3),
            aliceCollection.find(filter).skip(2).sort(Sort.descending("_id")).limit(3),
            aliceCollection.find(filter).limit(3).skip(2).sort(Sort.descending("_id")),
            aliceCollection.find(filter).limit(3).sort(Sort.descending("_id")).skip(2));
    List<Document> expected =
        List.of(json("{'_id':14,'n':3}"), json("{'_id':12,'n':4}"), json("{'_id':9,'n':3}"));
    assertThat(everyOrder).allSatisfy(find -> assertThat(find.toList()).isEqualTo(expected));
  }

  /** AvionDB did not await the lookup, and therefore deleted nothing. */
  @Test
  void avion_findByIdAndDeleteDeletes() {
    aliceCollection.insertOne(json("{'_id':1,'a':1}"));
    pair.sync();
    assertThat(aliceCollection.findByIdAndDelete(1)).hasValue(json("{'_id':1,'a':1}"));
    assertThat(aliceCollection.findByIdAndDelete(1)).isEmpty();
    pair.sync();
    assertThat(aliceCollection.findById(1)).isEmpty();
    assertThat(bobCollection.findById(1)).isEmpty();
  }

  /** AvionDB returned the objects of its index, so modifying a result modified the database. */
  @Test
  void avion_resultsAreCopies() {
    byte[] bytes = {1, 2};
    List<Object> list = new ArrayList<>(List.of(1));
    Document inserted = Document.of("_id", 1).with("b", bytes).with("l", list);
    aliceCollection.insertOne(inserted);
    bytes[0] = 9;
    list.add(2);
    aliceCollection.findById(1).orElseThrow().bytes("b").orElseThrow()[1] = 9;
    Document found = aliceCollection.findById(1).orElseThrow();
    assertThat(found.bytes("b")).hasValue(new byte[] {1, 2});
    assertThat(found.list("l")).hasValue(List.of(Value.of(1L)));
    org.assertj.core.api.Assertions.assertThatThrownBy(() -> found.fields().clear())
        .isInstanceOf(UnsupportedOperationException.class);
  }

  /**
   * In AvionDB, {@code findOneAndUpdate} unpredictably returned either the old or the new document.
   */
  @Test
  void avion_beforeOrAfterIsExplicit() {
    aliceCollection.insertOne(json("{'_id':1,'n':1}"));
    aliceCollection.insertOne(json("{'_id':2,'n':5}"));
    Update inc = Update.inc("n", 1);
    Sort largestFirst = Sort.descending("n");
    UpdateOptions options = UpdateOptions.defaults();
    assertThat(
            aliceCollection.findOneAndUpdate(
                Filter.all(), largestFirst, inc, options, Returned.BEFORE))
        .hasValue(json("{'_id':2,'n':5}"));
    assertThat(
            aliceCollection.findOneAndUpdate(
                Filter.all(), largestFirst, inc, options, Returned.AFTER))
        .hasValue(json("{'_id':2,'n':7}"));
    assertThat(aliceCollection.findByIdAndUpdate(1, inc, Returned.AFTER))
        .hasValue(json("{'_id':1,'n':2}"));
    assertThat(
            aliceCollection.findOneAndReplace(
                Filter.eq("_id", 1), largestFirst, json("{'x':1}"), options, Returned.BEFORE))
        .hasValue(json("{'_id':1,'n':2}"));
    assertThat(aliceCollection.findById(1)).hasValue(json("{'_id':1,'x':1}"));
    assertThat(
            aliceCollection.findOneAndUpdate(
                Filter.eq("_id", 3), largestFirst, inc, UpdateOptions.upsert(), Returned.BEFORE))
        .isEmpty();
    assertThat(aliceCollection.findById(3)).hasValue(json("{'_id':3,'n':1}"));
  }
}
