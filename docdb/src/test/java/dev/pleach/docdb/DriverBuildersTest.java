package dev.pleach.docdb;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Value;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the forms of the builders that users of MongoDB's driver write. */
class DriverBuildersTest {
  private static void assertSelects(Filter filter, String matching, String other) {
    assertThat(filter.matches(json(matching))).as(matching).isTrue();
    assertThat(filter.matches(json(other))).as(other).isFalse();
    Filter parsed =
        Filter.parse(Document.ofMerged((Value.MapValue) FilterImpl.of(filter).toValue()));
    assertThat(parsed.matches(json(matching))).as("parsed, %s", matching).isTrue();
    assertThat(parsed.matches(json(other))).as("parsed, %s", other).isFalse();
  }

  @Test
  void in_oneArgumentWithElements_standsForTheElements() {
    List<Long> list = List.of(1L, 2L);
    Document holder = Document.of("ids", list);
    Iterable<Long> iterable = list::iterator;
    for (Object values :
        List.of(
            list,
            Set.of(1, 2),
            new int[] {1, 2},
            new Long[] {1L, 2L},
            iterable,
            holder.list("ids"),
            holder.get("ids"),
            holder.get("ids").orElseThrow())) {
      assertSelects(Filter.in("a", values), "{'a':2}", "{'a':3}");
      assertSelects(Filter.nin("a", values), "{'a':3}", "{'a':2}");
    }
    assertThat(Filter.in("a", List.of()).matches(json("{'a':[]}"))).isFalse();
  }

  @Test
  void in_otherArguments_areWholeValues() {
    assertSelects(Filter.in("a", List.of(1, 2), 3), "{'a':[1,2]}", "{'a':1}");
    assertSelects(Filter.in("a", List.of(List.of(1, 2))), "{'a':[1,2]}", "{'a':1}");
    assertSelects(Filter.in("a", (Object) new byte[] {1}), "{'a':{'$bytes':'AQ=='}}", "{'a':1}");
    assertSelects(Filter.in("a", List.of(List.of(1, 2)).toArray()), "{'a':[1,2]}", "{'a':1}");
    assertSelects(Filter.in("a", Optional.of(1)), "{'a':1}", "{'a':2}");
  }

  @Test
  void sizeAndElemMatch_testTheList() {
    assertSelects(Filter.size("a", 2), "{'a':[1,2]}", "{'a':[1]}");
    assertSelects(
        Filter.elemMatch("a", Filter.and(Filter.eq("x", 1), Filter.ne("y", 1))),
        "{'a':[{'x':1,'y':2}]}",
        "{'a':[{'x':1,'y':1},{'x':2,'y':2}]}");
    assertSelects(Filter.elemMatch("a", json("{'$gt':1,'$lt':3}")), "{'a':[2]}", "{'a':[1,3]}");
  }

  @Test
  void pattern_matchesStringsWithItsFlags() {
    Pattern pattern = Pattern.compile("^a.b", Pattern.CASE_INSENSITIVE | Pattern.DOTALL);
    for (Filter filter :
        List.of(
            Filter.regex("a", pattern),
            Filter.eq("a", pattern),
            Filter.in("a", 1, pattern),
            Filter.parse(Document.of("a", pattern)),
            Filter.parse(Document.of("a", Document.of("$all", List.of(pattern)))))) {
      assertSelects(filter, "{'a':'A\\nBc'}", "{'a':'cA-B'}");
    }
    assertSelects(
        Filter.regex("a", Pattern.compile("1+1", Pattern.LITERAL)), "{'a':'1+1'}", "{'a':'11'}");
    assertThatThrownBy(() -> Filter.gt("a", pattern)).hasMessageContaining("use Filter.regex");
    assertThatThrownBy(() -> Filter.regex("a", Pattern.compile("a", Pattern.CANON_EQ)))
        .hasMessageContaining("CANON_EQ");
  }

  @Test
  void andAndOr_takeListsWithAtLeastOneFilter() {
    List<Filter> both = List.of(Filter.eq("a", 1), Filter.eq("b", 1));
    assertSelects(Filter.and(both), "{'a':1,'b':1}", "{'a':1}");
    assertSelects(Filter.or(both), "{'a':1}", "{}");
    assertSelects(both.stream().reduce(Filter::and).orElseThrow(), "{'a':1,'b':1}", "{'a':1}");
    assertThatThrownBy(() -> Filter.and(List.of())).hasMessageContaining("empty list");
    assertThatThrownBy(() -> Filter.or(List.of())).hasMessageContaining("empty list");
    assertThatThrownBy(() -> Update.combine(List.of())).hasMessageContaining("empty list");
    assertThatThrownBy(() -> Filter.and(new Filter[0])).hasMessageContaining("empty list");
    assertThat(Filter.or(new Filter[0]).matches(Document.EMPTY)).isFalse();
    assertThatThrownBy(() -> Update.combine(new Update[0])).hasMessageContaining("empty list");
  }

  @Test
  void emptyOptional_asAnOperandThatIsComparedOrAppended_isRefused() {
    Optional<String> none = Document.EMPTY.text("key");

    assertThat(
            List.<Supplier<?>>of(
                () -> Filter.eq("a", none),
                () -> Filter.ne("a", none),
                () -> Filter.gte("a", none),
                () -> Filter.in("a", none),
                () -> Filter.nin("a", List.of("b", none)),
                () -> Update.min("a", none),
                () -> Update.pull("a", none),
                () -> Update.push("a", none),
                () -> Expression.field("a").ne(none)))
        .allSatisfy(
            call ->
                assertThatThrownBy(call::get)
                    .isInstanceOf(InvalidQueryException.class)
                    .hasMessageContainingAll("'a' is an empty Optional", "Value.NULL"));
  }

  @Test
  void set_emptyOptional_storesNull() {
    try (Node node = Node.isolated()) {
      Collection notes = node.pleach().createDatabase().createCollection("notes");
      notes.insertOne(json("{'_id':1,'a':2}"));

      notes.updateOne(Filter.all(), Update.set("a", Optional.empty()));

      assertThat(notes.find().toList()).containsExactly(json("{'_id':1,'a':null}"));
    }
  }

  @Test
  void only_withoutPaths_isRefused() {
    try (Node node = Node.isolated()) {
      Find all = node.pleach().createDatabase().createCollection("notes").find();

      assertThatThrownBy(all::only).hasMessageContaining("only received no path");
    }
  }

  @Test
  void listUpdates_changeEachValue() {
    try (Node node = Node.isolated()) {
      Collection notes = node.pleach().createDatabase().createCollection("notes");
      Filter note = Filter.eq("_id", 1);
      for (int i = 1; i <= 2; i++) {
        notes.updateOne(
            note,
            Update.combine(
                List.of(
                    Update.setOnInsert("n", i),
                    Update.pushEach("tags", List.of("a" + i, "b", "c")))),
            UpdateOptions.upsert());
      }
      Stream.of(
              Update.pullAll("tags", Set.of("b", "x")), Update.pull("tags", Pattern.compile("1$")))
          .forEach(update -> notes.updateOne(note, update));

      assertThat(notes.findOne(note)).hasValue(json("{'_id':1,'n':1,'tags':['c','a2','c']}"));
    }
  }
}
