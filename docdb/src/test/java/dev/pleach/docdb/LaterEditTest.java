package dev.pleach.docdb;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.internal.mapping.Values;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that the later of two concurrent writes is the visible one. */
class LaterEditTest {
  private final Pair pair = new Pair();
  private final Collection hers = pair.hers();
  private final Collection his = pair.his();

  @AfterEach
  void close() {
    pair.close();
  }

  private static void title(Collection collection, String title) {
    collection.updateOne(Filter.eq("_id", 1), Update.set("title", title));
  }

  private void assertShows(String title) {
    assertThat(hers.findById(1)).hasValue(json("{'_id':1}").with("title", title));
  }

  @Test
  void savedThreeTimesOnMonday_andOnceOnWednesday_wednesdaysShows() {
    hers.insertOne(json("{'_id':1,'title':'none'}"));
    pair.meet();
    title(hers, "Mon");
    title(hers, "Monda");
    title(hers, "Monday");
    pair.bob().setClockAheadBy(Duration.ofDays(2));
    title(his, "Wednesday");
    pair.meet();
    assertShows("Wednesday");
    Instant tomorrow = Instant.now().plus(Duration.ofDays(1));
    assertThat(hers.history(1))
        .filteredOn(revision -> revision.time().orElseThrow().isAfter(tomorrow))
        .hasSize(1);
  }

  @Test
  void aClockThatHasForgottenTheTime_losesNothing_onceItHasMetAPeer() {
    pair.bob().setClockAheadBy(Duration.ofDays(-9_000));
    hers.insertOne(json("{'_id':1,'title':'none'}"));
    pair.meet();
    title(hers, "first");
    title(hers, "First");
    pair.alice().setClockAheadBy(Duration.ofSeconds(5));
    pair.bob().setClockAheadBy(Duration.ofDays(-9_000).plusSeconds(5));
    title(his, "Second");
    pair.meet();
    assertShows("Second");
  }

  @Test
  void oneSoldBesideSoldOut_isSoldOut() {
    for (String soldOut : List.of("'sold out'", "null", "{'$numberDecimal':'5.50'}", "[]")) {
      hers.replaceOne(json("{'_id':1}"), json("{'_id':1,'stock':100}"), UpdateOptions.upsert());
      pair.meet();
      his.updateOne(json("{'_id':1}"), json("{'$set':{'stock':" + soldOut + "}}"));
      pair.alice().setClockAheadBy(Duration.ofHours(1));
      hers.updateOne(json("{'_id':1}"), json("{'$inc':{'stock':-1}}"));
      pair.meet();
      assertThat(hers.findById(1)).hasValue(json("{'_id':1,'stock':" + soldOut + "}"));
    }
  }

  @Test
  void twoAddressesSetApart_areNeverMixed() {
    hers.insertOne(json("{'_id':1}"));
    pair.meet();
    Document vienna = json("{'street':'Lindenweg 1','town':'Wien'}");
    Document ohio = json("{'street':'Main St 2','state':'Ohio'}");
    hers.updateOne(Filter.eq("_id", 1), Update.set("address", vienna));
    pair.bob().setClockAheadBy(Duration.ofSeconds(5));
    his.updateOne(Filter.eq("_id", 1), Update.set("address", ohio));
    pair.meet();
    assertThat(hers.findById(1)).hasValue(json("{'_id':1}").with("address", ohio));
    assertThat(hers.conflicts(1, "address")).containsExactly(ohio.toValue(), vienna.toValue());
  }

  @Test
  void replacementsThatChangeDifferentFields_join_withinObjectsToo() {
    hers.insertOne(json("{'_id':1,'a':{'x':1,'y':1},'tags':['red'],'n':1}"));
    pair.meet();
    hers.replaceOne(Filter.eq("_id", 1), json("{'a':{'x':2,'y':1},'tags':['red','blue'],'n':1}"));
    his.replaceOne(Filter.eq("_id", 1), json("{'a':{'x':1,'y':2},'tags':['red','green'],'n':2}"));
    pair.meet();
    Document both = hers.findById(1).orElseThrow();
    assertThat(both.without("tags")).isEqualTo(json("{'_id':1,'a':{'x':2,'y':2},'n':2}"));
    assertThat(hers.conflicts(1, "tags"))
        .containsExactlyInAnyOrder(
            Values.of(List.of("red", "blue")), Values.of(List.of("red", "green")));
  }
}
