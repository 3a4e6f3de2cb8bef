package dev.pleach.docdb.internal.mapping;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Cid;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Conflict;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.Mapping;
import dev.pleach.docdb.Misfit;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.NodePair;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.TypedCollection;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.Watch;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests object mapping with converters, local date and time types and Kotlin classes, and the
 * methods of typed collections that use a mapping.
 */
class MappingTest {
  record Money(long cents) {}

  record BillId(String text) {}

  record Bill(BillId id, Money sum, List<Money> parts) {}

  private final Node node = Node.isolated();
  private final Database database = ApiBridge.createDatabase(node.pleach());
  private final Collection documents = database.createCollection("bills");
  private final Bill rent = new Bill(new BillId("r1"), new Money(900), List.of(new Money(1)));

  private static Mapping<Bill> mapping() {
    Mapping<Bill> mapping =
        Mapping.of(Bill.class)
            .withConverter(Money.class, Long.class, Money::cents, Money::new)
            .withConverter(BillId.class, String.class, BillId::text, BillId::new);
    return mapping;
  }

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void converters_applyToFieldsElementsAndIds_onlyInTheirMapping() {
    Mapping<Bill> mapping = mapping();
    TypedCollection<Bill> bills = database.collection("bills").as(mapping);
    bills.insertOne(rent);
    List<Bill> large = bills.find(Filter.gt("sum", new Money(500))).toList();

    assertThat(large).containsExactly(rent);
    assertThat(documents.findById("r1")).hasValue(json("{'_id':'r1','sum':900,'parts':[1]}"));
    assertThat(bills.findById(rent.id())).hasValue(rent);
    assertThat(database.collection("bills", Bill.class).schemaViolations()).hasSize(1);
    assertThat(bills.deleteById(rent.id()).deletedCount()).isEqualTo(1);
  }

  @Test
  void converter_throws_documentIsReportedAsSchemaViolation() {
    documents.insertOne(json("{'_id':'r1','sum':'much'}"));
    Mapping<Bill> parsing =
        mapping()
            .withConverter(
                Money.class, String.class, Money::toString, s -> new Money(Long.parseLong(s)));
    assertThat(documents.as(parsing).schemaViolations().map(Misfit::reason))
        .singleElement()
        .asString()
        .contains("at 'sum'", "rejected much");
  }

  @Test
  void updatesAndHistory_useTypedObjects() {
    TypedCollection<Bill> bills = documents.as(mapping());
    bills.insertOneAsync(rent).toCompletableFuture().join();
    List<Cid> first = bills.heads(rent.id());
    bills.updateOne(Filter.all(), Update.inc("sum", 1));
    bills.updateMany(Filter.all(), Update.inc("sum", 1));
    bills.updateOneAsync(rent, new Bill(rent.id(), rent.sum(), null)).toCompletableFuture().join();

    assertThat(bills.findOne(Filter.all()))
        .hasValue(new Bill(rent.id(), new Money(902), List.of()));
    assertThat(bills.history(rent.id())).hasSize(4);
    assertThat(bills.at(rent.id(), first)).hasValue(rent);
    assertThat(bills.replaceOneAsync(new Bill(null, null, null))).isCompletedExceptionally();
  }

  @Test
  void watchedQueryAndFieldHistory_useTypedObjects() throws InterruptedException {
    TypedCollection<Bill> bills = documents.as(mapping());
    bills.insertOne(rent);
    documents.insertOne(json("{'_id':'misfit','sum':'much'}"));
    BlockingQueue<List<Bill>> results = new LinkedBlockingQueue<>();
    Bill paid = new Bill(rent.id(), new Money(0), rent.parts());
    try (Watch watch = bills.find().skipUnreadable().watch(results::add)) {
      assertThat(results.poll(60, TimeUnit.SECONDS)).containsExactly(rent);
      bills.updateOne(rent, paid);
      assertThat(results.poll(60, TimeUnit.SECONDS)).containsExactly(paid);
    }
    assertThat(bills.history(rent.id(), "sum", Money.class))
        .map(one -> one.value().orElseThrow())
        .containsExactly(rent.sum(), paid.sum());
  }

  @Test
  void conflicts_areConverted() {
    try (NodePair pair = new NodePair()) {
      TypedCollection<Bill> hers = pair.aliceCollection().as(mapping());
      hers.insertOne(rent);
      pair.sync();
      hers.updateOne(rent, new Bill(rent.id(), new Money(1), rent.parts()));
      pair.bobCollection()
          .as(mapping())
          .updateOne(rent, new Bill(rent.id(), new Money(2), rent.parts()));
      pair.sync();
      assertThat(hers.conflicts(rent.id(), "sum", Money.class))
          .containsExactlyInAnyOrder(new Money(1), new Money(2));
      assertThat(hers.conflicts(Filter.all()).map(Conflict::path)).containsExactly("sum");
    }
  }

  @Test
  void transaction_typedWrites_areAtomic() {
    Bill paid = new Bill(rent.id(), new Money(0), List.of());
    assertThatThrownBy(
            () ->
                database.runInTransaction(
                    tx -> {
                      tx.collection("bills").as(mapping()).insertOne(rent);
                      documents.as(mapping()).replaceOne(paid);
                    }))
        .isInstanceOf(IllegalStateException.class);
    assertThat(documents.countDocuments()).isZero();
    database.runInTransaction(
        tx -> {
          TypedCollection<Bill> bills = tx.collection("bills").as(mapping());
          bills.insertOne(rent);
          bills.updateOne(bills.findById(rent.id()).orElseThrow(), paid);
          tx.collection("bills", Visit.class).insertOne(new Visit(1, null, null, null));
          assertThat(documents.countDocuments()).isZero();
        });
    assertThat(documents.as(mapping()).findById(rent.id())).hasValue(paid);
    assertThat(documents.countDocuments()).isEqualTo(2);
  }

  record Visit(int id, LocalDate day, LocalTime time, LocalDateTime both) {
    static Visit at(int id, String time) {
      LocalDateTime at = LocalDateTime.parse(time);
      return new Visit(id, at.toLocalDate(), at.toLocalTime(), at);
    }
  }

  @Test
  void localDatesAndTimes_roundTripSortAndCompare() {
    TypedCollection<Visit> visits = database.collection("bills", Visit.class);
    Visit early = Visit.at(3, "1969-12-31T09:05");
    Visit middle = Visit.at(1, "2026-05-01T09:05:00.007");
    Visit late = Visit.at(2, "2026-10-01T10:00");
    visits.insertMany(List.of(middle, late, early));
    for (String field : List.of("day", "time", "both")) {
      assertThat(visits.find().sort(Sort.ascending(field)).toList())
          .containsExactly(early, middle, late);
    }
    assertThat(visits.find(Filter.gt("day", middle.day())).toList()).containsExactly(late);
    assertThat(visits.find(Filter.lt("time", middle.time())).toList()).containsExactly(early);
    assertThat(visits.find(Filter.eq("both", middle.both())).toList()).containsExactly(middle);
  }

  static final class DefaultConstructorMarker {}

  /**
   * The class that kotlinc generates for {@code data class Defect(val title: String, val note:
   * String? = "-")}.
   */
  @SuppressWarnings("UnusedVariable") // The fields are read by reflection.
  static final class Defect {
    private final String title;
    private final String note;
    private final Object shown$delegate = new Object();

    Defect(String title, String note) {
      this.title = Objects.requireNonNull(title, "title");
      this.note = note;
    }

    Defect(String title, String note, int missing, DefaultConstructorMarker marker) {
      this(title, (missing & 2) != 0 ? "-" : note);
    }
  }

  @Test
  void kotlinDataClass_usesDefaultsForMissingFields_andPreservesNulls() {
    Mapping<Defect> mapping = Mapping.of(Defect.class);
    assertThat(mapping.toObject(json("{'title':'tap'}")).note).isEqualTo("-");
    for (String stored : List.of("{'title':'tap','note':'wet'}", "{'title':'tap','note':null}")) {
      assertThat(mapping.toDocument(mapping.toObject(json(stored)))).isEqualTo(json(stored));
    }
    assertThatThrownBy(() -> mapping.toObject(json("{'note':'wet'}")))
        .isInstanceOf(InvalidDocumentException.class)
        .hasMessageContaining("title");
  }

  @SuppressWarnings("UnusedVariable") // The fields are read by reflection.
  static final class ReorderedParameters {
    private final String first;
    private final String last;

    ReorderedParameters(String last, String first) {
      this.first = first;
      this.last = last;
    }
  }

  /**
   * Covers both cases, because the compiler options determine whether parameter names are available
   * at run time.
   */
  @Test
  void constructorParameters_orderDiffersFromFields_areNeverSwapped() {
    Document stored = json("{'first':'a','last':'z'}");
    if (ReorderedParameters.class.getDeclaredConstructors()[0].getParameters()[0].isNamePresent()) {
      assertThat(Mapping.of(ReorderedParameters.class).toObject(stored).first).isEqualTo("a");
    } else {
      assertThatThrownBy(() -> Mapping.of(ReorderedParameters.class).toObject(stored))
          .hasMessageContaining("-parameters");
    }
  }
}
