package dev.pleach.docdb.internal.update;

import static dev.pleach.docdb.FilterTest.json;
import static dev.pleach.docdb.PackageAccess.changeOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.NodePair;
import dev.pleach.docdb.SimulatedReplica;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that a typed value, such as a date or a decimal, stays atomic under all updates, including
 * concurrent updates.
 */
class TypedValueMergeTest {
  private static final String JANUARY = "{'$date':'2026-01-01T00:00:00Z'}";
  private static final String MARCH = "{'$date':'2026-03-01T00:00:00Z'}";
  private static final String MAY = "{'$date':'2026-05-01T00:00:00Z'}";

  private final Random random = new Random(1);
  private final SimulatedReplica alice = new SimulatedReplica(1);
  private final SimulatedReplica bob = new SimulatedReplica(2);

  private static void update(SimulatedReplica replica, String update) {
    replica.write(json("{}"), changeOf(Update.parse(json(update))));
  }

  private void exchangeBlocks() {
    alice.receiveAll(bob.blocks(), random);
    bob.receiveAll(alice.blocks(), random);
    assertThat(alice.document()).isEqualTo(bob.document());
    assertThat(alice.replay().canonicalBytes()).isEqualTo(bob.snapshot().canonicalBytes());
  }

  private static Value parseValue(String json) {
    return json("{'x':" + json + "}").get("x").orElseThrow();
  }

  private static String expandDates(String text) {
    return text.replace("JAN", JANUARY).replace("MAR", MARCH).replace("MAY", MAY);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "{'f':JAN}   | {'$max':{'f':MAY}}      | {'$max':{'f':MAR}}      | MAY",
        "{'f':JAN}   | {'$max':{'f':MAR}}      | {'$max':{'f':MAY}}      | MAY",
        "{'f':MAY}   | {'$min':{'f':MAR}}      | {'$min':{'f':JAN}}      | JAN",
        "{}          | {'$max':{'f':MAR}}      | {'$max':{'f':MAY}}      | MAY",
        "{'f':{'$numberDecimal':'9.5'}} | {'$max':{'f':{'$numberDecimal':'10'}}}"
            + " | {'$max':{'f':{'$numberDecimal':'9.75'}}} | {'$numberDecimal':'10'}",
        "{'f':{'$numberDecimal':'-1'}} | {'$min':{'f':{'$numberDecimal':'-9.5'}}}"
            + " | {'$min':{'f':{'$numberDecimal':'-10'}}} | {'$numberDecimal':'-10'}",
        "{'f':[JAN]} | {'$addToSet':{'f':MAY}} | {'$addToSet':{'f':MAY}} | [JAN,MAY]",
        "{'f':[JAN]} | {'$push':{'f':MAR}}     | {'$pull':{'f':JAN}}     | [MAR]",
        "{'f':[JAN,MAY]} | {'$pull':{'f':{'$lt':MAR}}} | {'$set':{'f.1':MAR}} | [MAR]",
        "{'f':[JAN]} | {'$set':{'f.0':MAR}}    | {'$push':{'f':MAY}}     | [MAR,MAY]",
        "{'f':{'a':JAN}} | {'$set':{'f.a':MAR}} | {'$set':{'f.b':MAY}}   | {'a':MAR,'b':MAY}",
        "{'f':JAN}   | {'$set':{'f':MAR}}      | {'$unset':{'f':''}}     | MAR",
        "{'g':{'a':[JAN]}} | {'$rename':{'g':'f'}} | {'$set':{'h':1}}    | {'a':[JAN]}",
        "{} | {'$addNode':{'f':{'$node':{'_id':'n','x':JAN}}}} | {'$set':{'h':1}}"
            + " | [{'_id':'n','x':JAN,'children':[]}]",
      })
  void twoConcurrentUpdates_mergeToExpectedValue(
      String before, String one, String other, String after) {
    alice.write(json(expandDates(before)), (editor, now, seen) -> {});
    exchangeBlocks();
    update(alice, expandDates(one));
    update(bob, expandDates(other));
    exchangeBlocks();
    assertThat(alice.document().get("f")).hasValue(parseValue(expandDates(after)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "$max | true | JAN | JAN",
        "$max | JAN | true | JAN",
        "$min | JAN | {'$numberDecimal':'1.5'} | {'$numberDecimal':'1.5'}",
        "$max | 5 | {'$numberDecimal':'5.5'} | {'$numberDecimal':'5.5'}",
        "$min | 5 | {'$numberDecimal':'4.5'} | {'$numberDecimal':'4.5'}",
        "$min | {'$numberDecimal':'4.5'} | 4 | 4",
        "$max | {'$numberDecimal':'4.5'} | 4 | {'$numberDecimal':'4.5'}",
      })
  void minAndMax_operandOfAnotherType_useComparisonOrderOfFilters(
      String operator, String before, String bound, String after) {
    alice.write(json("{'f':" + expandDates(before) + "}"), (editor, now, seen) -> {});
    update(alice, "{'" + operator + "':{'f':" + expandDates(bound) + "}}");
    assertThat(alice.document().get("f")).hasValue(parseValue(expandDates(after)));
  }

  @Test
  void concurrentSet_oneDateWinsIntactAndOtherIsConflict() {
    try (NodePair pair = new NodePair()) {
      pair.aliceCollection().insertOne(json("{'_id':1,'f':" + JANUARY + "}"));
      pair.sync();
      pair.aliceCollection().updateOne(json("{'_id':1}"), json("{'$set':{'f':" + MARCH + "}}"));
      pair.bobCollection()
          .replaceOne(Filter.eq("_id", 1), json("{'f':" + MAY + "}"), UpdateOptions.defaults());
      pair.sync();
      assertThat(pair.aliceCollection().conflicts(1, "f"))
          .containsExactlyInAnyOrder(parseValue(MARCH), parseValue(MAY))
          .first()
          .isEqualTo(pair.bobCollection().findById(1).flatMap(one -> one.get("f")).orElseThrow());
    }
  }

  @Test
  void typedValuesAndIds_afterRestart_areFoundByFilters() {
    try (Node node = Node.isolated()) {
      Database database = ApiBridge.createDatabase(node.pleach());
      Document document =
          json(
              "{'_id':{'$oid':'5d505646cf6d4fe581014ab2'},'at':"
                  + MARCH
                  + ",'sum':{'$numberDecimal':'12.50'}}");
      database.createCollection("c").insertOne(document);
      Collection reopened = node.restart().database(database.id()).collection("c");
      assertThat(reopened.findOne(json("{'_id':{'$oid':'5d505646cf6d4fe581014ab2'}}")))
          .hasValue(document);
      assertThat(reopened.findOne(json("{'at':{'$gte':" + JANUARY + ",'$lt':" + MAY + "}}")))
          .hasValue(document);
      assertThat(reopened.findOne(json("{'at':" + MARCH + "}"))).hasValue(document);
      assertThat(reopened.findOne(json("{'at':{'$gt':0}}"))).isEqualTo(Optional.empty());
      assertThat(reopened.findOne(json("{'sum':12.5}"))).hasValue(document);
      assertThat(reopened.findOne(json("{'sum':{'$gt':12,'$lt':{'$numberDecimal':'12.51'}}}")))
          .hasValue(document);
    }
  }
}
