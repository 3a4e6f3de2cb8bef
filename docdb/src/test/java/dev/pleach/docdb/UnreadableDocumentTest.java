package dev.pleach.docdb;

import static dev.pleach.docdb.Expression.number;
import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that no document vanishes from a result because the query cannot read the document. */
@Tag("long")
class UnreadableDocumentTest {
  enum Status {
    OPEN,
    PAID
  }

  record Bill(String id, Status status, int sum) {}

  private static final Bill A = new Bill("a", Status.OPEN, 1);
  private static final Bill C = new Bill("c", Status.PAID, 3);
  private static final Filter B = Filter.eq("_id", "b");
  private static final Filter POSITIVE = Filter.expr(number("sum").multiply(2).gt(0));

  private final Node node = Node.isolated();
  private final Collection documents = node.pleach().privateDatabase("app").createCollection("c");
  private final TypedCollection<Bill> bills = documents.as(Mapping.of(Bill.class));
  private final List<String> calls = new CopyOnWriteArrayList<>();

  UnreadableDocumentTest() {
    bills.insertMany(List.of(A, C));
    documents.insertOne(json("{'_id':'b','status':'OVERDUE','sum':2}"));
  }

  @AfterEach
  void close() {
    node.close();
  }

  private void onFailure(RuntimeException failure) {
    calls.add(String.valueOf(failure.getMessage()).contains("document \"b\"") ? "b fails" : "?");
  }

  private void awaitCalls(String... expected) {
    await().untilAsserted(() -> assertThat(calls).containsExactly(expected));
    calls.clear();
  }

  @Test
  void query_failsOnlyIfTheDocumentMayBelongToItsResult() {
    for (Filter filter :
        List.of(
            Filter.ne("status", Status.PAID),
            Filter.gt("status", Status.OPEN),
            Filter.not(Filter.lt("status", Status.PAID)))) {
      TypedFind<Bill> query = bills.find(filter);
      assertThatThrownBy(query::toList).hasMessageContainingAll("document \"b\"", "skipUnreadable");
      assertThatThrownBy(query::count).isInstanceOf(InvalidDocumentException.class);
      assertThatThrownBy(() -> query.stream().toList())
          .isInstanceOf(InvalidDocumentException.class);
    }
    assertThat(bills.find(Filter.eq("status", Status.OPEN)).toList()).containsExactly(A);
    assertThat(bills.find().limit(1).toList()).containsExactly(A);
    assertThat(bills.find().skipUnreadable().skip(1).limit(1).toList()).containsExactly(C);
    assertThat(bills.find().skipUnreadable().count()).isEqualTo(2);
  }

  @Test
  void delete_byARangeThatTheUnknownConstantMayLieIn_keepsTheDocument() {
    bills.deleteMany(Filter.lt("status", Status.PAID));
    bills.deleteMany(Filter.not(Filter.lt("status", Status.PAID)));
    assertThat(documents.find().stream().map(one -> one.text("_id").orElseThrow()))
        .containsExactly("b");
  }

  @Test
  void replaceDeleteAndErase_byId_stillWork() {
    bills.replaceOne(new Bill("b", Status.OPEN, 2));
    assertThat(bills.find().count()).isEqualTo(3);
    documents.updateMany(Filter.all(), Update.set("status", "OVERDUE"));
    assertThat(bills.deleteById("a").deletedCount()).isOne();
    assertThat(bills.documents().eraseById("b")).isTrue();
  }

  @Test
  void typedLiveQuery_reportsTheDocument_andResumesAfterTheRepair() {
    try (Watch _ = bills.find().watch(all -> calls.add("size " + all.size()), this::onFailure)) {
      awaitCalls("b fails");
      documents.updateOne(B, Update.set("status", "PAID"));
      awaitCalls("size 3");
    }
  }

  @Test
  void typedWatch_reportsTheDocument_andResumesAfterTheRepair() {
    try (Watch _ =
        bills.watch(
            B, WatchStart.EXISTING, event -> calls.add(event.kind().name()), this::onFailure)) {
      awaitCalls("b fails");
      documents.updateOne(B, Update.set("status", "PAID"));
      awaitCalls("ADDED");
    }
  }

  @Test
  void expression_failsForADocument_namesItUnlessTheQuerySkipsIt() {
    documents.updateOne(B, Update.set("sum", "two"));
    assertThatThrownBy(() -> documents.find(POSITIVE).toList())
        .isInstanceOf(InvalidQueryException.class)
        .hasMessageContaining("document \"b\"");
    assertThat(documents.find(POSITIVE).skipUnreadable().count()).isEqualTo(2);
    assertThat(documents.find(Filter.not(POSITIVE)).skipUnreadable().toList()).isEmpty();
    assertThat(bills.find(POSITIVE).skipUnreadable().toList()).containsExactly(A, C);
  }

  @Test
  void liveQuery_whoseExpressionFails_resumesAfterEachRepair() {
    documents.updateOne(B, Update.set("sum", "two"));
    ResultListener listener =
        new ResultListener() {
          @Override
          public void changed(List<Document> result, List<ResultChange> changes) {
            calls.add("size " + result.size());
          }

          @Override
          public void failed(RuntimeException failure) {
            onFailure(failure);
          }
        };
    try (Watch _ = documents.find(POSITIVE).watch(listener)) {
      awaitCalls("b fails");
      documents.updateOne(B, Update.set("sum", -2));
      awaitCalls("size 2");
      documents.updateOne(B, Update.set("sum", "two"));
      awaitCalls("b fails");
      bills.deleteById("b");
      awaitCalls("size 2");
    }
  }

  @Test
  void watch_whoseExpressionFails_reportsTheDocumentAndContinues() {
    documents.updateOne(B, Update.set("sum", -2));
    ChangeListener listener =
        new ChangeListener() {
          @Override
          public void changed(ChangeEvent event) {
            calls.add(event.kind().name());
          }

          @Override
          public void failed(RuntimeException failure) {
            onFailure(failure);
          }
        };
    try (Watch _ = documents.watch(POSITIVE, WatchStart.NOW, listener)) {
      documents.updateOne(B, Update.set("sum", "two"));
      awaitCalls("b fails");
      documents.updateOne(B, Update.set("sum", 2));
      awaitCalls("ADDED");
    }
  }
}
