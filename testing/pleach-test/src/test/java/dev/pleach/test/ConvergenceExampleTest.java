package dev.pleach.test;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Update;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the first example of docs/how-to/testing.md. */
@Tag("long")
class ConvergenceExampleTest {
  @Test
  void updateOne_duringPartition_converges() {
    TestNetwork.run(
        42,
        network -> {
          TestDevice ann = network.device("ann");
          TestDevice bob = network.device("bob");
          stock(ann).insertOne(Document.of("_id", "spade", "count", 10));
          bob.pleach().join(ann.pleach().publicDatabase("shop").invite()).setName("shop");
          network.settle();

          network.partition(ann);
          stock(ann).updateOne(Filter.eq("_id", "spade"), Update.inc("count", -3));
          stock(bob).updateOne(Filter.eq("_id", "spade"), Update.inc("count", -4));
          ann.restart();
          network.heal();

          network.assertConverged();
          assertEquals(1, stock(bob).countDocuments(Filter.eq("count", 3)));
        });
  }

  private static Collection stock(TestDevice device) {
    return device.pleach().publicDatabase("shop").createCollection("stock");
  }
}
