package dev.pleach.docdb.internal.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.BulkWriteException;
import dev.pleach.docdb.BulkWriteOptions;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.DuplicateIdException;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.QueryMemoryException;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.WriteModel;
import dev.pleach.port.StoreException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that {@link BulkWrite} repeats no write that may have taken effect. */
class BulkWriteTest {
  private final Node node = Node.isolated();
  private final Database database = ApiBridge.createDatabase(node.pleach());
  private final Collection items = database.createCollection("items");

  @AfterEach
  void close() {
    node.close();
  }

  private void failAfterNextCommit() {
    node.beforeEachCommit(
        batch -> {
          if (!batch.indexRows().isEmpty()) {
            node.beforeEachCommit(later -> {});
            node.store().commit(batch);
            throw new StoreException("the connection was lost");
          }
        });
  }

  private static WriteModel increment(int id) {
    return WriteModel.updateOne(Filter.eq("_id", id), Update.inc("n", 1));
  }

  @Test
  void orderedUpdates_commitInDoubt_areNotRepeated() {
    items.insertMany(List.of(Document.of("_id", 1), Document.of("_id", 2)));
    failAfterNextCommit();

    assertThatThrownBy(() -> items.bulkWrite(List.of(increment(1), increment(2))))
        .isInstanceOf(BulkWriteException.class)
        .hasCauseInstanceOf(StoreException.class);
    assertThat(items.countDocuments(Filter.eq("n", 1))).isEqualTo(2);
  }

  @Test
  void unorderedInserts_commitInDoubt_areNotRepeated() {
    WriteModel insert = WriteModel.insertOne(Document.EMPTY);
    items.insertOne(Document.EMPTY);
    failAfterNextCommit();

    BulkWriteException thrown =
        catchThrowableOfType(
            BulkWriteException.class,
            () -> items.bulkWrite(List.of(insert, insert), BulkWriteOptions.unordered()));

    assertThat(items.find().toList()).hasSize(3);
    assertThat(thrown.failures()).containsOnlyKeys(0, 1);
  }

  @Test
  @Tag("long")
  void sharedInsert_failsInTransactionAfterFirstBatch_leavesNothingToDouble() {
    int bytes = 250_000;
    List<Document> documents =
        new ArrayList<>(
            Collections.nCopies(
                (int) (InsertBatches.BYTES_MAX / bytes) + 1, Document.of("data", new byte[bytes])));
    documents.add(Document.of("_id", 1));
    items.insertOne(Document.of("_id", 1));

    database.runInTransaction(
        tx ->
            assertThatThrownBy(() -> tx.collection("items").insertMany(documents))
                .isInstanceOfAny(DuplicateIdException.class, QueryMemoryException.class));

    assertThat(items.countDocuments()).isOne();
  }
}
