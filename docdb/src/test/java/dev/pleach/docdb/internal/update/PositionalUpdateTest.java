package dev.pleach.docdb.internal.update;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.FilterLike;
import dev.pleach.docdb.FilterTest;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.docdb.UpdateResult;
import dev.pleach.docdb.internal.mapping.ValueConverter;
import java.util.Arrays;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the positional update operators, which select the list element that the filter matched, all
 * elements, or the elements that match an array filter.
 */
class PositionalUpdateTest {
  private static final Node NODE = Node.isolated();
  private static final Database DATABASE = ApiBridge.createDatabase(NODE.pleach());
  private static int collectionCount;

  private Collection todos;

  @BeforeEach
  void createCollection() {
    todos = DATABASE.createCollection("todos " + collectionCount++);
  }

  @AfterAll
  static void close() {
    NODE.close();
  }

  private UpdateResult update(String filter, String update, String arrayFilters) {
    FilterLike[] named =
        arrayFilters == null
            ? new FilterLike[0]
            : Arrays.stream(arrayFilters.split(";"))
                .map(FilterTest::json)
                .toArray(FilterLike[]::new);
    return todos.updateOne(
        json(filter), json(update), UpdateOptions.defaults().withArrayFilters(named));
  }

  @ParameterizedTest(name = "{0}, {1} on {2} gives {3}")
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '\u0000',
      value = {
        "{'a':80} | {'$set':{'a.$':82}} | {'a':[85,80,80]} | {'a':[85,82,80]}",
        "{'a':{'$gt':80}} | {'$inc':{'a.$':1}} | {'a':[80,85,90]} | {'a':[80,86,90]}",
        "{'a':{'$gt':80,'$lt':90}} | {'$inc':{'a.$':1}} | {'a':[95,85]} | {'a':[95,86]}",
        "{'a.n':2} | {'$set':{'a.$.x':1}} | {'a':[{'n':1},{'n':2}]} | {'a':[{'n':1},{'n':2,'x':1}]}",
        "{'a.n':2,'b':7} | {'$set':{'a.$.x':1}} | {'a':[{'n':2}],'b':[1,7]} | {'a':[{'n':2,'x':1}],'b':[1,7]}",
        "{'a.n':2,'b':7} | {'$set':{'b.$':1}} | {'a':[{'n':2}],'b':[1,7]} | {'a':[{'n':2}],'b':[1,1]}",
        "{'a':{'$elemMatch':{'n':2,'m':{'$ne':1}}}} | {'$set':{'a.$.x':1}}"
            + " | {'a':[{'n':2,'m':1},{'n':2}]} | {'a':[{'n':2,'m':1},{'n':2,'x':1}]}",
        "{'a':{'$in':[3,4]}} | {'$unset':{'a.$':''}} | {'a':[1,4]} | {'a':[1,null]}",
        "{'a':{'$regex':'^b'}} | {'$set':{'a.$':'x'}} | {'a':['ab','b']} | {'a':['ab','x']}",
        "{'m.a':5} | {'$set':{'m.a.$':6}} | {'m':{'a':[4,5]}} | {'m':{'a':[4,6]}}",
        "{'a.n':2} | {'$push':{'a.$.l':1}} | {'a':[{'n':2}]} | {'a':[{'n':2,'l':[1]}]}",
        "{} | {'$inc':{'a.$[]':10}} | {'a':[1,2]} | {'a':[11,12]}",
        "{} | {'$set':{'a.$[].x':1}} | {'a':[{},{'x':2}]} | {'a':[{'x':1},{'x':1}]}",
        "{} | {'$inc':{'a.$[].b.$[]':1}} | {'a':[{'b':[1]},{'b':[2,3]}]} | {'a':[{'b':[2]},{'b':[3,4]}]}",
        "{'a.n':2} | {'$inc':{'a.$.b.$[]':1}} | {'a':[{'b':[1]},{'n':2,'b':[2,3]}]}"
            + " | {'a':[{'b':[1]},{'n':2,'b':[3,4]}]}",
      })
  void updateOne_positionalOperator_updatesMatchedElementOrAllElements(
      String filter, String update, String before, String after) {
    todos.insertOne(json(before).with("_id", 1));
    assertThat(update(filter, update, null).modifiedCount()).isEqualTo(1);
    assertThat(todos.findById(1)).hasValue(json(after).with("_id", 1));
  }

  @ParameterizedTest(name = "{0} where {1} on {2} gives {3}")
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '\u0000',
      value = {
        "{'$set':{'a.$[e]':100}} | {'e':{'$gte':100}} | {'a':[95,102,100]} | {'a':[95,100,100]}",
        "{'$set':{'a.$[e].m':1}} | {'e.n':{'$gt':1},'e.x':2}"
            + " | {'a':[{'n':2,'x':2},{'n':2}]} | {'a':[{'n':2,'x':2,'m':1},{'n':2}]}",
        "{'$inc':{'a.$[e].b.$[f]':1}} | {'e.n':1};{'f':{'$gt':4}}"
            + " | {'a':[{'n':1,'b':[4,5]},{'n':2,'b':[5]}]} | {'a':[{'n':1,'b':[4,6]},{'n':2,'b':[5]}]}",
        "{'$set':{'a.$[e].x':1,'a.$[f].x':2}} | {'e.n':1};{'$or':[{'f.n':2},{'f.n':3}]}"
            + " | {'a':[{'n':1},{'n':3}]} | {'a':[{'n':1,'x':1},{'n':3,'x':2}]}",
      })
  void updateOne_arrayFilters_updatesMatchingElements(
      String update, String arrayFilters, String before, String after) {
    todos.insertOne(json(before).with("_id", 1));
    assertThat(update("{}", update, arrayFilters).modifiedCount()).isEqualTo(1);
    assertThat(todos.findById(1)).hasValue(json(after).with("_id", 1));
  }

  @ParameterizedTest(name = "{0}, {1}, {2}")
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '\u0000',
      nullValues = "-",
      value = {
        "{} | {'$set':{'a.$':1}} | - | the filter matched",
        "{'a':{'$ne':7}} | {'$set':{'a.$':1}} | - | the filter matched",
        "{'a':{'$gt':1,'$lt':1}} | {'$set':{'a.$':1}} | - | $elemMatch",
        "{'a':2,'b':null} | {'$set':{'b.$':1}} | - | 'b' must be a list, found nothing",
        "{} | {'$set':{'s.$[]':1}} | - | 's' must be a list, found 5",
        "{} | {'$set':{'a.$[e]':1}} | - | withArrayFilters",
        "{} | {'$set':{'a.$[e]':1}} | {'f':1} | $[f]",
        "{} | {'$set':{'a.$[e]':1}} | {'e':1};{'e':2} | two array filters",
        "{} | {'$set':{'a.$[e]':1}} | {'e':1,'f':2} | one name",
        "{} | {'$set':{'a.$[]':1,'a.0':2}} | - | two updates",
      })
  void updateOne_elementsCannotBeDetermined_throws(
      String filter, String update, String arrayFilters, String named) {
    todos.insertOne(json("{'_id':1,'a':[0,2],'s':5}"));
    assertThatThrownBy(() -> update(filter, update, arrayFilters))
        .isInstanceOf(InvalidQueryException.class)
        .hasMessageContaining(named);
    assertThat(todos.history(1)).hasSize(1);
  }

  @Test
  void updateMany_positionalOperator_isResolvedPerDocument() {
    todos.insertOne(json("{'_id':1,'a':[1,2]}"));
    todos.insertOne(json("{'_id':2,'a':[2,1]}"));
    assertThat(todos.updateMany(json("{'a':2}"), json("{'$set':{'a.$':9}}")).modifiedCount())
        .isEqualTo(2);
    assertThat(todos.find().toList())
        .containsExactly(json("{'_id':1,'a':[1,9]}"), json("{'_id':2,'a':[9,1]}"));
  }

  @Test
  void upsert_listFromEqualityFilter_updatesMatchingElements() {
    todos.updateOne(
        Filter.eq("a", java.util.List.of(0, 1)),
        json("{'$set':{'a.$[e]':2}}"),
        UpdateOptions.upsert().withArrayFilters(Filter.eq("e", 0)));
    assertThat(todos.findOne(Filter.all()).orElseThrow().get("a"))
        .hasValue(ValueConverter.of(java.util.List.of(2, 1)));
  }

  /** A tree is read as a list, but its nodes are addressed by their ids. */
  @Test
  void updateOne_allElementsOperatorOnTree_throws() {
    todos.insertOne(json("{'_id':1}"));
    todos.updateOne(json("{}"), json("{'$addNode':{'t':{'$node':{'_id':'n'}}}}"));
    assertThatThrownBy(() -> update("{}", "{'$set':{'t.$[].x':1}}", null))
        .isInstanceOf(InvalidQueryException.class)
        .hasMessageContaining("a tree");
  }
}
