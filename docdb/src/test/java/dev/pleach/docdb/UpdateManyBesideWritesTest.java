package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class UpdateManyBesideWritesTest {
  @Test
  void updateMany_documentsMoveAheadOfTheIndexScan_changesEachOnce() {
    try (Node node = Node.isolated()) {
      Collection accounts = node.pleach().database("bank").createCollection("accounts");
      accounts.insertMany(
          IntStream.range(0, 500)
              .mapToObj(id -> Document.of("_id", id, "status", id < 50 ? "active" : "closed"))
              .toList());
      accounts.createIndex(Index.ascending("status"));
      Thread caller = Thread.currentThread();
      AtomicInteger moved = new AtomicInteger();
      node.beforeEachScan(
          () -> {
            if (Thread.currentThread().equals(caller)) {
              accounts.updateOne(
                  Filter.eq("_id", moved.getAndIncrement()), Update.set("status", "overdue"));
            }
          });

      accounts.updateMany(Filter.ne("status", "closed"), Update.inc("fee", 1));

      node.beforeEachScan(() -> {});
      assertThat(moved).hasValueBetween(2, 50);
      assertThat(accounts.countDocuments(Filter.eq("fee", 1))).isEqualTo(50);
    }
  }
}
