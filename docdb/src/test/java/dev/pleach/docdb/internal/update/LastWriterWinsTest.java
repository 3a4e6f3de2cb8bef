package dev.pleach.docdb.internal.update;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.NodePair;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.docdb.internal.mapping.ValueConverter;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that the later of two concurrent writes is the visible one. */
class LastWriterWinsTest {
  private final NodePair pair = new NodePair();
  private final Collection aliceCollection = pair.aliceCollection();
  private final Collection bobCollection = pair.bobCollection();

  @AfterEach
  void close() {
    pair.close();
  }

  private static void setTitle(Collection collection, String title) {
    collection.updateOne(Filter.eq("_id", 1), Update.set("title", title));
  }

  private void assertTitle(String title) {
    assertThat(aliceCollection.findById(1)).hasValue(json("{'_id':1}").with("title", title));
  }

  @Test
  void set_threeEarlierWritesAndOneLaterWrite_laterWriteWins() {
    aliceCollection.insertOne(json("{'_id':1,'title':'none'}"));
    pair.sync();
    setTitle(aliceCollection, "Mon");
    setTitle(aliceCollection, "Monda");
    setTitle(aliceCollection, "Monday");
    pair.bob().setClockAheadBy(Duration.ofDays(2));
    setTitle(bobCollection, "Wednesday");
    pair.sync();
    assertTitle("Wednesday");
    Instant tomorrow = Instant.now().plus(Duration.ofDays(1));
    assertThat(aliceCollection.history(1))
        .filteredOn(revision -> revision.time().orElseThrow().isAfter(tomorrow))
        .hasSize(1);
  }

  @Test
  void set_clockYearsBehindAfterSyncWithPeer_laterWriteStillWins() {
    pair.bob().setClockAheadBy(Duration.ofDays(-9_000));
    aliceCollection.insertOne(json("{'_id':1,'title':'none'}"));
    pair.sync();
    setTitle(aliceCollection, "first");
    setTitle(aliceCollection, "First");
    pair.alice().setClockAheadBy(Duration.ofSeconds(5));
    pair.bob().setClockAheadBy(Duration.ofDays(-9_000).plusSeconds(5));
    setTitle(bobCollection, "Second");
    pair.sync();
    assertTitle("Second");
  }

  @Test
  void inc_concurrentWithSetToADecimal_isAddedToTheDecimal() {
    aliceCollection.replaceOne(
        json("{'_id':1}"), json("{'_id':1,'stock':100}"), UpdateOptions.upsert());
    pair.sync();
    bobCollection.updateOne(
        json("{'_id':1}"), json("{'$set':{'stock':{'$numberDecimal':'5.50'}}}"));
    aliceCollection.updateOne(json("{'_id':1}"), json("{'$inc':{'stock':-1}}"));
    pair.sync();
    assertThat(aliceCollection.findById(1))
        .hasValue(json("{'_id':1,'stock':{'$numberDecimal':'4.50'}}"));
  }

  @Test
  void inc_concurrentWithSetToAnotherType_setWins() {
    for (String soldOut : List.of("'sold out'", "null", "[]")) {
      aliceCollection.replaceOne(
          json("{'_id':1}"), json("{'_id':1,'stock':100}"), UpdateOptions.upsert());
      pair.sync();
      bobCollection.updateOne(json("{'_id':1}"), json("{'$set':{'stock':" + soldOut + "}}"));
      pair.alice().setClockAheadBy(Duration.ofHours(1));
      aliceCollection.updateOne(json("{'_id':1}"), json("{'$inc':{'stock':-1}}"));
      pair.sync();
      assertThat(aliceCollection.findById(1)).hasValue(json("{'_id':1,'stock':" + soldOut + "}"));
    }
  }

  @Test
  void set_twoObjectsConcurrently_neverMixesTheirFields() {
    aliceCollection.insertOne(json("{'_id':1}"));
    pair.sync();
    Document vienna = json("{'street':'Lindenweg 1','town':'Wien'}");
    Document ohio = json("{'street':'Main St 2','state':'Ohio'}");
    aliceCollection.updateOne(Filter.eq("_id", 1), Update.set("address", vienna));
    pair.bob().setClockAheadBy(Duration.ofSeconds(5));
    bobCollection.updateOne(Filter.eq("_id", 1), Update.set("address", ohio));
    pair.sync();
    assertThat(aliceCollection.findById(1)).hasValue(json("{'_id':1}").with("address", ohio));
    assertThat(aliceCollection.conflicts(1, "address"))
        .containsExactly(ohio.toValue(), vienna.toValue());
  }

  @Test
  void replaceOne_concurrentChangesOfDifferentFields_mergeAtAnyDepth() {
    aliceCollection.insertOne(json("{'_id':1,'a':{'x':1,'y':1},'tags':['red'],'n':1}"));
    pair.sync();
    aliceCollection.replaceOne(
        Filter.eq("_id", 1), json("{'a':{'x':2,'y':1},'tags':['red','blue'],'n':1}"));
    bobCollection.replaceOne(
        Filter.eq("_id", 1), json("{'a':{'x':1,'y':2},'tags':['red','green'],'n':2}"));
    pair.sync();
    Document merged = aliceCollection.findById(1).orElseThrow();
    assertThat(merged.without("tags")).isEqualTo(json("{'_id':1,'a':{'x':2,'y':2},'n':2}"));
    assertThat(aliceCollection.conflicts(1, "tags"))
        .containsExactlyInAnyOrder(
            ValueConverter.of(List.of("red", "blue")), ValueConverter.of(List.of("red", "green")));
  }
}
