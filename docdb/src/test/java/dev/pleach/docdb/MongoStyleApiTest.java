package dev.pleach.docdb;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.value.TypedValue;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the collection methods that mirror the MongoDB driver, including their short overloads and
 * the arguments that they reject.
 */
@Tag("long")
class MongoStyleApiTest {
  private Node node;
  private Collection todos;

  @BeforeEach
  void open() {
    node = Node.isolated();
    todos = node.pleach().createDatabase().createCollection("todos");
  }

  @AfterEach
  void close() {
    node.close();
  }

  private void insert(String... documents) {
    todos.insertMany(List.of(documents).stream().map(FilterTest::json).toList());
  }

  @Test
  void updateFactoryMethods_matchTheirOperators() {
    List<Update> updates =
        List.of(
            Update.mul("n", 3),
            Update.max("n", 5),
            Update.min("n", 1),
            Update.rename("n", "m"),
            Update.addToSet("a", 4),
            Update.pull("a", 1));
    List<String> operators =
        List.of(
            "{'$mul':{'n':3}}",
            "{'$max':{'n':5}}",
            "{'$min':{'n':1}}",
            "{'$rename':{'n':'m'}}",
            "{'$addToSet':{'a':4}}",
            "{'$pull':{'a':1}}");
    for (int i = 0; i < updates.size(); i++) {
      todos.insertMany(
          List.of(json("{'_id':'x','n':2,'a':[1,2]}"), json("{'_id':'y','n':2,'a':[1,2]}")));
      todos.updateOne(Filter.eq("_id", "x"), updates.get(i));
      todos.updateOne(Filter.eq("_id", "y"), Update.parse(json(operators.get(i))));
      assertThat(todos.findById("x").orElseThrow().without("_id"))
          .isEqualTo(todos.findById("y").orElseThrow().without("_id"))
          .isNotEqualTo(json("{'n':2,'a':[1,2]}"));
      todos.deleteMany(Filter.in("_id", "x", "y"));
    }
  }

  @Test
  void findOneAnd_shortOverloads_returnTheDocumentBeforeTheChange() {
    insert("{'_id':1,'n':1}", "{'_id':2,'n':1}");
    assertThat(todos.findOneAndUpdate(json("{'n':1}"), Update.inc("n", 1)))
        .hasValue(json("{'_id':1,'n':1}"));
    assertThat(todos.findOneAndUpdate(Filter.eq("_id", 1), json("{'$inc':{'n':1}}")))
        .hasValue(json("{'_id':1,'n':2}"));
    assertThat(todos.findOneAndReplace(json("{'_id':1}"), json("{'x':1}")))
        .hasValue(json("{'_id':1,'n':3}"));
    assertThat(todos.findOneAndDelete(json("{'x':1}"))).hasValue(json("{'_id':1,'x':1}"));
    assertThat(todos.findOneAndDelete(Filter.eq("x", 1))).isEmpty();
    assertThat(todos.find().toList()).containsExactly(json("{'_id':2,'n':1}"));
  }

  @Test
  void overloads_acceptAnyMixOfDocumentsAndBuilders() {
    insert("{'_id':1,'a':[1,2]}");
    UpdateOptions matchingTwo = UpdateOptions.defaults().withArrayFilters(json("{'e':2}"));
    todos.updateOne(Filter.eq("_id", 1), json("{'$set':{'a.$[e]':3}}"), matchingTwo);
    todos.updateMany(json("{'_id':1}"), Update.push("a", 4));
    assertThat(todos.distinct("a", json("{'_id':1}"))).hasSize(3).isEqualTo(todos.distinct("a"));
    Sort sort = Sort.ascending("a");
    UpdateOptions options = UpdateOptions.defaults();
    assertThat(
            todos.findOneAndUpdate(
                json("{}"), sort, json("{'$unset':{'a':1}}"), options, Returned.AFTER))
        .hasValue(json("{'_id':1}"));
    assertThat(todos.findOneAndReplace(json("{}"), sort, json("{'b':1}"), options, Returned.AFTER))
        .hasValue(json("{'_id':1,'b':1}"));
    assertThat(todos.findOneAndDelete(json("{}"), sort)).hasValue(json("{'_id':1,'b':1}"));
  }

  @Test
  void countMethods_excludeDeletedDocuments() {
    insert("{'_id':1}", "{'_id':2}", "{'_id':3}");
    todos.deleteOne(json("{'_id':2}"));
    assertThat(todos.countDocuments()).isEqualTo(2);
    assertThat(todos.estimatedDocumentCount()).isEqualTo(2);
  }

  @ParameterizedTest(name = "{0} gives {1}")
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '\u0000',
      value = {
        "{} | {'_id':1,'a':1,'b':{'c':2,'d':3},'l':[{'x':1,'y':2},5]}",
        "{'a':0,'b.c':0,'l.x':0} | {'_id':1,'b':{'d':3},'l':[{'y':2},5]}",
        "{'b':false,'l':0,'_id':0} | {'a':1}",
        "{'b':0,'l':0,'_id':1} | {'_id':1,'a':1}",
        "{'a':1,'l.x':true} | {'_id':1,'a':1,'l':[{'x':1}]}",
        "{'a':1,'_id':0} | {'a':1}",
        "{'_id':0} | {'a':1,'b':{'c':2,'d':3},'l':[{'x':1,'y':2},5]}",
        "{'_id':1} | {'_id':1}",
      })
  void projection_documentForm_returnsTheSelectedFields(String projection, String expected) {
    insert("{'_id':1,'a':1,'b':{'c':2,'d':3},'l':[{'x':1,'y':2},5]}");
    assertThat(todos.find().projection(json(projection)).toList()).containsExactly(json(expected));
  }

  @Test
  void projection_mixingInclusionAndExclusion_throws() {
    assertThatThrownBy(() -> todos.find().projection(json("{'a':1,'b':0}")))
        .isInstanceOf(InvalidQueryException.class)
        .hasMessageContaining("[a]")
        .hasMessageContaining("[b]");
    assertThatThrownBy(() -> todos.find().projection(json("{'a':{'$slice':[1]}}")))
        .isInstanceOf(InvalidQueryException.class)
        .hasMessageContaining("a start and a count");
  }

  @Test
  void without_omitsPathsAndCanBeCombinedWithOnly() {
    insert("{'_id':1,'a':1,'b':{'c':2,'d':3}}");
    assertThat(todos.find().without("a", "b.c").first()).hasValue(json("{'_id':1,'b':{'d':3}}"));
    assertThat(todos.find().only("a", "b").without("_id", "b.d").first())
        .hasValue(json("{'a':1,'b':{'c':2}}"));
  }

  @Test
  void sort_documentForm_needsAKnownOrderOfPaths() {
    insert("{'_id':1,'n':1}", "{'_id':2,'n':2}");
    assertThat(todos.find().sort(Sort.parse(Document.of("absent", 1, "n", -1, "_id", 1))).first())
        .hasValue(json("{'_id':2,'n':2}"));
    assertThatThrownBy(() -> Sort.parse(Document.of(Map.of("n", -1, "m", 1))))
        .isInstanceOf(InvalidQueryException.class);
  }

  @Test
  void limit_zero_isNoLimit() {
    insert("{'_id':1}", "{'_id':2}");
    assertThat(todos.find().limit(0).toList()).hasSize(2);
    assertThat(todos.find().limit(1).limit(0).first()).hasValue(json("{'_id':1}"));
    assertThatThrownBy(() -> todos.find().limit(-1)).isInstanceOf(InvalidQueryException.class);
  }

  @Test
  void currentDate_anyPreviousValue_writesTheTimeOfTheNodeClock() {
    insert("{'_id':1,'a':5,'c':[1],'d':{'x':1}}");
    Instant before = Instant.now().minusMillis(1);
    todos.updateOne(json("{'_id':1}"), Update.currentDate("a"));
    todos.updateOne(
        json("{'_id':1}"), json("{'$currentDate':{'b':{'$type':'date'},'c':true,'d':true}}"));
    Document found = todos.findById(1).orElseThrow();
    for (String field : List.of("a", "b", "c", "d")) {
      Value date = found.get(field).orElseThrow();
      assertThat(TypedValue.isTyped(date)).isTrue();
      assertThat(Filter.gte("x", TypedValue.date(before)).matches(Document.of("x", date))).isTrue();
    }
  }

  @Test
  void replaceOne_withAnotherId_throws() {
    insert("{'_id':1,'a':1}");
    assertThat(todos.replaceOne(json("{'a':1}"), json("{'_id':1,'b':1}")).modifiedCount())
        .isEqualTo(1);
    assertThatThrownBy(() -> todos.replaceOne(json("{'b':1}"), json("{'_id':2,'b':1}")))
        .isInstanceOf(InvalidQueryException.class)
        .hasMessageContaining("1 cannot be replaced by one with _id 2");
    assertThat(todos.find().toList()).containsExactly(json("{'_id':1,'b':1}"));
  }

  @Test
  void replaceOne_upsert_insertsOnlyTheReplacement() {
    UpdateOptions upsert = UpdateOptions.upsert();
    todos.replaceOne(json("{'a':1,'_id':1}"), json("{'b':1}"), upsert);
    todos.replaceOne(json("{'a':1}"), json("{'_id':2,'b':2}"), upsert);
    assertThat(todos.find().toList())
        .containsExactly(json("{'_id':1,'b':1}"), json("{'_id':2,'b':2}"));
    assertThatThrownBy(() -> todos.replaceOne(json("{'_id':3}"), json("{'_id':4}"), upsert))
        .isInstanceOf(InvalidQueryException.class)
        .hasMessageContaining("_id 3")
        .hasMessageContaining("_id 4");
  }

  @ParameterizedTest(name = "{0}, {1}")
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '\u0000',
      value = {
        "{'_id':{'$gt':5}} | {'$set':{'a':1}} | write {\"_id\": value}",
        "{'_id':{'$in':[5]}} | {'$set':{'a':1}} | write {\"_id\": value}",
        "{'_id':{'$eq':[5]}} | {'$set':{'a':1}} | an _id must be a string",
        "{'_id.a':5} | {'$set':{'a':1}} | write {\"_id\": value}",
        "{'a':5,'a.b':1} | {'$set':{'c':1}} | both 'a' and 'a.b'",
        "{'a':{'x':1},'a.b':1} | {'$set':{'c':1}} | both 'a' and 'a.b'",
        "{'a':5} | {'$set':{'a.b':1}} | at 'a.b'",
        "{'a':[5]} | {'$set':{'a.b':1}} | at 'a.b'",
        "{'a':5} | {'$push':{'a':1}} | at 'a'",
      })
  void upsert_invalidFilterOrUpdate_throws(String filter, String update, String expectedMessage) {
    for (boolean isMany : List.of(true, false)) {
      assertThatThrownBy(
              () -> {
                if (isMany) {
                  todos.updateMany(json(filter), json(update), UpdateOptions.upsert());
                } else {
                  todos.updateOne(json(filter), json(update), UpdateOptions.upsert());
                }
              })
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining(expectedMessage);
    }
    assertThat(todos.countDocuments()).isZero();
  }

  /**
   * Each upsert starts while the document does not exist. This happens when two threads upsert at
   * the same time, or when the document arrives from a peer.
   */
  @Test
  void upsert_sameIdConcurrently_insertsOnceAndThenUpdates() {
    Document room = json("{'_id':'room'}");
    UpdateOptions upsert = UpdateOptions.upsert();
    List<CompletionStage<UpdateResult>> all = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      all.add(todos.updateOneAsync(Filter.parse(room), Update.inc("n", 1), upsert));
      all.add(todos.updateManyAsync(Filter.parse(room), Update.inc("n", 1), upsert));
      all.add(todos.replaceOneAsync(Filter.parse(room), json("{'n':100}"), upsert));
    }
    long inserted =
        all.stream()
            .map(one -> one.toCompletableFuture().join())
            .filter(result -> result.upsertedId().isPresent())
            .count();
    assertThat(inserted).isEqualTo(1);
    assertThat(todos.find().toList()).containsExactly(json("{'_id':'room','n':100}"));
  }

  @Test
  void upsert_idUsedByANonMatchingDocument_throws() {
    todos.insertOne(json("{'_id':'room','open':false}"));
    assertThatThrownBy(
            () ->
                todos.updateOne(
                    json("{'_id':'room','open':true}"), Update.inc("n", 1), UpdateOptions.upsert()))
        .isInstanceOf(DuplicateIdException.class);
    assertThat(todos.find().toList()).containsExactly(json("{'_id':'room','open':false}"));
  }

  @Test
  void updateMany_upsert_insertsOne() {
    UpdateResult result =
        todos.updateMany(json("{'a':1}"), Update.inc("n", 1), UpdateOptions.upsert());
    assertThat(result.upsertedId()).isPresent();
    assertThat(todos.updateMany(json("{'a':1}"), Update.inc("n", 1), UpdateOptions.upsert()))
        .extracting(UpdateResult::modifiedCount)
        .isEqualTo(1L);
    assertThat(todos.countDocuments(json("{'a':1,'n':2}"))).isEqualTo(1);
  }

  private static final List<WriteModel> WRITES =
      List.of(
          WriteModel.insertOne(json("{'_id':1,'n':1}")),
          WriteModel.insertOne(json("{'_id':2,'n':1}")),
          WriteModel.updateOne(json("{'_id':1}"), json("{'$inc':{'n':1}}")),
          WriteModel.updateMany(json("{}"), Update.inc("n", 1)),
          WriteModel.updateOne(Filter.eq("_id", 3), Update.set("n", 9), UpdateOptions.upsert()),
          WriteModel.replaceOne(json("{'_id':2}"), json("{'x':1}")),
          WriteModel.deleteOne(json("{'_id':1}")),
          WriteModel.insertOne(json("{'_id':1}")),
          WriteModel.deleteMany(json("{'x':1}")));

  @Test
  void bulkWrite_everyKindOfWrite_executesInOrder() {
    BulkWriteResult result = todos.bulkWrite(WRITES);
    assertThat(todos.find().toList()).containsExactly(json("{'_id':1}"), json("{'_id':3,'n':9}"));
    assertThat(result.insertedIds())
        .isEqualTo(Map.of(0, Value.of(1L), 1, Value.of(2L), 7, Value.of(1L)));
    assertThat(result.insertedCount()).isEqualTo(3);
    assertThat(result.upsertedIds()).isEqualTo(Map.of(4, Value.of(3L)));
    assertThat(result.matchedCount()).isEqualTo(4);
    assertThat(result.modifiedCount()).isEqualTo(4);
    assertThat(result.deletedCount()).isEqualTo(2);
    assertThat(todos.bulkWrite(List.of()).commits()).isEmpty();
  }

  @Test
  void bulkWrite_oneWriteFails_stopsIfOrderedAndContinuesIfUnordered() {
    List<WriteModel> writes =
        List.of(
            WriteModel.insertOne(json("{'_id':1}")),
            WriteModel.insertOne(json("{'_id':1}")),
            WriteModel.insertOne(json("{'_id':2}")),
            WriteModel.deleteOne(json("{'_id':7}")));
    assertThatThrownBy(() -> todos.bulkWrite(writes))
        .isInstanceOfSatisfying(
            BulkWriteException.class,
            e -> {
              assertThat(e).hasMessageStartingWith("write 1,").hasMessageContaining("_id 1");
              assertThat(e.result().insertedIds()).containsOnlyKeys(0);
              assertThat(e.failures()).containsOnlyKeys(1);
              assertThat(e.failures().get(1)).isInstanceOf(DuplicateIdException.class);
            });
    assertThat(todos.countDocuments()).isEqualTo(1);
    assertThatThrownBy(() -> todos.bulkWrite(writes, BulkWriteOptions.unordered()))
        .isInstanceOfSatisfying(
            BulkWriteException.class,
            e -> {
              assertThat(e.result().insertedIds()).containsOnlyKeys(2);
              assertThat(e.failures()).containsOnlyKeys(0, 1);
            });
    assertThat(todos.countDocuments()).isEqualTo(2);
  }

  /**
   * There are more writes than are executed at one time, and enough writes to overflow the stack if
   * the stack grew with each write.
   */
  @Test
  @Tag("extended")
  void bulkWrite_veryManyWrites_executesAllWrites() {
    insert("{'_id':1,'n':0}");
    List<WriteModel> writes =
        IntStream.range(0, 20_000)
            .mapToObj(
                i ->
                    i % 40 == 0
                        ? WriteModel.updateOne(json("{'_id':1}"), Update.inc("n", 1))
                        : WriteModel.deleteOne(json("{'_id':2}")))
            .toList();
    assertThat(todos.bulkWrite(writes).modifiedCount()).isEqualTo(500);
    assertThat(todos.bulkWrite(writes, BulkWriteOptions.unordered()).modifiedCount())
        .isEqualTo(500);
    assertThat(todos.findById(1)).hasValue(json("{'_id':1,'n':1000}"));
  }

  /** The documents total 80 MB, which exceeds the size limit of one commit. */
  @Test
  @Tag("long")
  void insertMany_largerThanOneCommit_insertsAllOrThrowsBeforeWriting() {
    String text = "x".repeat(200_000);
    List<Document> many =
        IntStream.range(0, 400).mapToObj(i -> Document.of("_id", i).with("text", text)).toList();
    todos.insertOne(json("{'_id':399}"));
    assertThatThrownBy(() -> todos.insertMany(many)).isInstanceOf(DuplicateIdException.class);
    assertThat(todos.countDocuments()).isEqualTo(1);
    todos.deleteOne(json("{'_id':399}"));
    InsertManyResult result = todos.insertMany(many);
    assertThat(result.insertedIds()).hasSize(400).endsWith(Value.of(399L));
    assertThat(result.commits()).hasSize(400);
    assertThat(todos.countDocuments()).isEqualTo(400);
  }
}
