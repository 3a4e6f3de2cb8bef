package dev.pleach.docdb.internal.update;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.NodePair;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.docdb.UpdateResult;
import dev.pleach.docdb.internal.executor.Tasks;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that two disconnected nodes converge after they concurrently apply any pair of update
 * operators to one field.
 */
class OperatorPairsTest {
  private static final List<String> INITIAL_DOCUMENTS =
      List.of(
          "{}", "{'f':5}", "{'f':'t'}", "{'f':''}", "{'f':[1,2]}", "{'f':{'x':1}}", "{'f':null}");
  private static final List<String> OPERATORS =
      List.of(
          "{'$set':{'f':7}}",
          "{'$set':{'f':'s'}}",
          "{'$set':{'f':[9]}}",
          "{'$set':{'f':{'y':2}}}",
          "{'$set':{'f.z':3}}",
          "{'$setOnInsert':{'f':8}}",
          "{'$unset':{'f':''}}",
          "{'$inc':{'f':2}}",
          "{'$inc':{'f':0.5}}",
          "{'$mul':{'f':3}}",
          "{'$min':{'f':1}}",
          "{'$max':{'f':99}}",
          "{'$rename':{'f':'g'}}",
          "{'$editText':{'f':'text'}}",
          "{'$editText':{'f':{'$at':1,'$insert':'ab'}}}",
          "{'$push':{'f':3}}",
          "{'$push':{'f':{'$each':[4,{'k':1}],'$position':0,'$slice':3}}}",
          "{'$push':{'f':{'$each':[4,0],'$sort':-1}}}",
          "{'$push':{'f':{'$each':[],'$sort':1,'$slice':-1}}}",
          "{'$addToSet':{'f':{'$each':[1,6]}}}",
          "{'$inc':{'f.$[]':1}}",
          "{'$set':{'f.$[e]':8}}",
          "{'$currentDate':{'f':true}}",
          "{'$move':{'f':{'$from':0,'$to':1}}}",
          "{'$addNode':{'f':{'$node':{'_id':'n','x':1}}}}",
          "{'$addNode':{'f':{'$node':{'_id':'n','y':1,'children':[{'_id':'m'}]}}}}",
          "{'$moveNode':{'f':{'$node':'n'}}}",
          "{'$pop':{'f':1}}",
          "{'$pull':{'f':{'$gte':2}}}",
          "{'$pullAll':{'f':[1]}}");

  private final NodePair pair = new NodePair();

  @AfterEach
  void close() {
    pair.close();
  }

  private static CompletableFuture<Void> apply(Collection collection, String id, String update) {
    UpdateOptions options =
        update.contains("$[e]")
            ? UpdateOptions.defaults().withArrayFilters(Filter.gt("e", 1))
            : UpdateOptions.defaults();
    return collection
        .updateOneAsync(Filter.eq("_id", id), Update.parse(json(update)), options)
        .<Void>handle(OperatorPairsTest::ignoreRejection)
        .toCompletableFuture();
  }

  /**
   * Ignores an update that was rejected for this type of field, because such an update leaves
   * nothing to converge.
   */
  private static Void ignoreRejection(UpdateResult result, Throwable failure) {
    if (failure != null) {
      assertThat(Tasks.unwrapped(failure))
          .isInstanceOf(InvalidQueryException.class)
          .hasMessageContaining("'f");
    }
    return null;
  }

  @Tag("long")
  @Test
  @Tag("extended")
  void everyOperatorPair_onEveryFieldType_converges() {
    List<Document> documents = new ArrayList<>();
    forEveryPair((base, i, j) -> documents.add(json(base).with("_id", base + i + "-" + j)));
    pair.aliceCollection().insertMany(documents);
    pair.sync();
    assertThat(pair.bobCollection().countDocuments(Filter.all())).isEqualTo(documents.size());
    List<CompletableFuture<Void>> updates = new ArrayList<>();
    forEveryPair(
        (base, i, j) -> {
          String id = base + i + "-" + j;
          updates.add(apply(pair.aliceCollection(), id, OPERATORS.get(i)));
          updates.add(apply(pair.bobCollection(), id, OPERATORS.get(j)));
        });
    updates.forEach(CompletableFuture::join);
    pair.sync();
  }

  private interface OperatorPairVisitor {
    void visit(String base, int first, int second);
  }

  private static void forEveryPair(OperatorPairVisitor visitor) {
    for (String base : INITIAL_DOCUMENTS) {
      for (int i = 0; i < OPERATORS.size(); i++) {
        for (int j = 0; j < OPERATORS.size(); j++) {
          visitor.visit(base, i, j);
        }
      }
    }
  }
}
