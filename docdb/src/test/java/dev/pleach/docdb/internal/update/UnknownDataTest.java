package dev.pleach.docdb.internal.update;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.FallbackConstant;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.Mapping;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.TypedCollection;
import dev.pleach.docdb.Update;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that an older class reads and preserves what a newer version has stored. */
class UnknownDataTest {
  enum Status {
    OPEN,
    PAID,
    @FallbackConstant
    UNKNOWN
  }

  record Bill(String id, int cents, Status status) {}

  record Line(String name, int count, Status status) {}

  record Order(String id, List<Line> lines) {}

  private final Node node = Node.isolated();
  private final Collection documents =
      ApiBridge.createDatabase(node.pleach()).createCollection("bills");

  @AfterEach
  void close() {
    node.close();
  }

  private <T> TypedCollection<T> with(Class<T> type, String fields) {
    documents.insertOne(json("{'_id':'a'," + fields + "}"));
    return documents.as(Mapping.of(type));
  }

  private static <T> T read(TypedCollection<T> collection) {
    return collection.findById("a").orElseThrow();
  }

  private void assertStored(String fields) {
    assertThat(documents.findById("a")).hasValue(json("{'_id':'a'," + fields + "}"));
  }

  @Test
  void save_fallbackConstant_keepsTheStoredName() {
    TypedCollection<Bill> bills = with(Bill.class, "'cents':1,'status':'OVERDUE'");
    assertThat(read(bills)).isEqualTo(new Bill("a", 1, Status.UNKNOWN));
    bills.updateOne(read(bills), new Bill("a", 2, Status.UNKNOWN));
    assertStored("'cents':2,'status':'OVERDUE'");
    bills.replaceOne(new Bill("a", 3, Status.UNKNOWN));
    assertStored("'cents':3,'status':'OVERDUE'");
    bills.replaceOne(new Bill("a", 3, Status.PAID));
    assertStored("'cents':3,'status':'PAID'");
  }

  private static void assertFallbackRefused(String path, ThrowingCallable write) {
    assertThatThrownBy(write)
        .isInstanceOf(InvalidDocumentException.class)
        .hasMessageContaining("at '" + path + "': a @FallbackConstant");
  }

  @Test
  void write_thatWouldStoreTheFallbackConstant_isRefused() {
    TypedCollection<Bill> bills = with(Bill.class, "'cents':1,'status':'OVERDUE'");
    Status unknown = read(bills).status();
    assertFallbackRefused("status", () -> bills.insertOne(new Bill("copy", 1, unknown)));

    bills.replaceOne(new Bill("a", 1, Status.PAID));
    Bill copy = new Bill("a", 2, unknown);
    assertFallbackRefused("status", () -> bills.replaceOne(copy));
    assertFallbackRefused("status", () -> bills.updateOne(read(bills), copy));
    assertStored("'cents':1,'status':'PAID'");
    assertThat(documents.findById("copy")).isEmpty();
  }

  @Test
  void update_fallbackConstantAsAnAssignedOperand_isRefused() {
    String lines = "'lines':[{'name':'x','count':1,'status':'LATE'}]";
    TypedCollection<Order> orders = with(Order.class, lines);
    Line line = new Line("y", 1, Status.UNKNOWN);
    for (Update update :
        List.of(
            Update.set("lines.0.status", Status.UNKNOWN),
            Update.set("lines", List.of(line)),
            Update.pipeline(Document.of("$set", Document.of("lines", List.of(line)))),
            Update.push("lines", line),
            Update.addToSet("lines", line))) {
      assertThatThrownBy(() -> orders.updateMany(Filter.all(), update))
          .hasMessageContainingAll("@FallbackConstant", "documents()");
    }
    assertStored(lines);
    orders.documents().updateMany(Filter.all(), Update.set("lines.0.status", Status.UNKNOWN));
    assertStored(lines.replace("LATE", "UNKNOWN"));
  }

  @Test
  void save_copyOfAnElementWithAFallback_isRefused() {
    String lines = "'lines':[{'name':'x','count':1,'status':'LATE'}]";
    TypedCollection<Order> orders = with(Order.class, lines);
    Line x = read(orders).lines().get(0);
    Order changed = new Order("a", List.of(x, new Line("y", 1, x.status())));
    assertFallbackRefused("lines.status", () -> orders.updateOne(read(orders), changed));
    assertStored(lines);
  }

  @Test
  void save_nameOfTheFallbackIsAlreadyStoredOrIsAString_isAccepted() {
    String line = "{'name':'x','count':1,'status':'UNKNOWN'}";
    TypedCollection<Order> orders = with(Order.class, "'lines':[" + line + "]");
    Line first = new Line("UNKNOWN", 1, Status.OPEN);
    orders.replaceOne(new Order("a", List.of(first, read(orders).lines().get(0))));
    assertStored("'lines':[{'name':'UNKNOWN','count':1,'status':'OPEN'}," + line + "]");
  }

  @Test
  void replaceOne_fieldHasChangedSinceTheRead_writesTheNameThatWasRead() {
    TypedCollection<Bill> bills = with(Bill.class, "'cents':1,'status':'OVERDUE'");
    Bill seen = read(bills);
    bills.replaceOne(new Bill("a", 1, Status.PAID));
    bills.replaceOne(seen);
    assertStored("'cents':1,'status':'OVERDUE'");
  }

  @Test
  void save_listElementsWithFallbacks_keepTheirNames() {
    String late = "{'name':'x','count':%d,'status':'LATE'}";
    String lost = "{'name':'y','count':1,'status':'LOST'}";
    TypedCollection<Order> orders =
        with(Order.class, "'lines':[" + late.formatted(1) + "," + lost + "]");
    Line x = new Line("x", 2, Status.UNKNOWN);
    Line y = new Line("y", 1, Status.UNKNOWN);
    orders.updateOne(read(orders), new Order("a", List.of(x, y)));
    assertStored("'lines':[" + late.formatted(2) + "," + lost + "]");
    orders.replaceOne(new Order("a", List.of(y, x)));
    assertStored("'lines':[" + lost + "," + late.formatted(2) + "]");
    Order ambiguous = new Order("a", List.of(new Line("x", 3, Status.UNKNOWN)));
    assertThatThrownBy(() -> orders.updateOne(read(orders), ambiguous))
        .hasMessageContaining("give the elements an id");
    orders.updateOne(read(orders), new Order("a", List.of(x)));
    assertStored("'lines':[" + late.formatted(2) + "]");
  }

  @Test
  void save_setWithOneFallbackForSeveralNames_keepsOrRemovesAll() {
    record Report(String id, Set<Status> shown) {}
    TypedCollection<Report> reports = with(Report.class, "'shown':['LATE','OPEN','LOST']");
    reports.updateOne(read(reports), new Report("a", Set.of(Status.UNKNOWN, Status.PAID)));
    assertStored("'shown':['LATE','LOST','PAID']");
    reports.updateOne(read(reports), new Report("a", Set.of(Status.PAID)));
    assertStored("'shown':['PAID']");
  }

  @Test
  void toObject_unknownKeyOrOtherType_hasNoFallback() {
    record Totals(Map<Status, Integer> cents, Status status) {}
    for (String stored : List.of("{'cents':{'LATE':1}}", "{'status':5}")) {
      assertThatThrownBy(() -> Mapping.of(Totals.class).toObject(json(stored)))
          .hasMessageContaining("cannot be read as Status");
    }
  }

  @Test
  void save_unknownZone_isReadInUtcAndKept() {
    record Meeting(String id, ZonedDateTime start) {}
    String start = "'start':{'at':{'$date':'2027-01-01T%s:00:00Z'},'zone':'%s'}";
    TypedCollection<Meeting> meetings =
        with(Meeting.class, start.formatted("08", "Europe/Newtown"));
    ZonedDateTime eight = read(meetings).start();
    assertThat(eight).hasToString("2027-01-01T08:00Z");
    meetings.updateOne(read(meetings), new Meeting("a", eight.plusHours(1)));
    assertStored(start.formatted("09", "Europe/Newtown"));
    meetings.replaceOne(new Meeting("a", eight));
    assertStored(start.formatted("08", "Europe/Newtown"));
    meetings.replaceOne(new Meeting("a", eight.withZoneSameInstant(ZoneId.of("Asia/Tokyo"))));
    assertStored(start.formatted("08", "Asia/Tokyo"));
  }

  @Test
  void save_elementWithUnknownFieldCannotBeIdentified_isRefused() {
    String lines =
        "'lines':[{'name':'x','count':%d,'status':'OPEN','note':'fragile'},"
            + "{'name':'y','count':1,'status':'OPEN'}]";
    TypedCollection<Order> orders = with(Order.class, lines.formatted(1));
    Line x = new Line("x", 2, Status.OPEN);
    Line y = new Line("y", 1, Status.OPEN);
    Line z = new Line("z", 1, Status.OPEN);
    for (List<Line> changed :
        List.of(
            List.of(y, x),
            List.of(z, x, y),
            List.of(x),
            List.of(new Line("y", 2, Status.OPEN), x))) {
      assertThatThrownBy(() -> orders.updateOne(read(orders), new Order("a", changed)))
          .isInstanceOf(InvalidDocumentException.class)
          .hasMessageContainingAll("at 'lines'", "give the elements an id");
      assertThatThrownBy(() -> orders.replaceOne(new Order("a", changed)))
          .isInstanceOf(InvalidDocumentException.class);
      assertStored(lines.formatted(1));
    }
    orders.updateOne(read(orders), new Order("a", List.of(x, y)));
    assertStored(lines.formatted(2));
    orders.updateOne(read(orders), new Order("a", List.of(y)));
    assertStored("'lines':[{'name':'y','count':1,'status':'OPEN'}]");
  }

  @Test
  void save_setMemberWithUnknownFieldCannotBeIdentified_isRefused() {
    record Basket(String id, Set<Line> lines) {}
    String lines = "'lines':[{'name':'x','count':1,'status':'OPEN','note':'fragile'}]";
    TypedCollection<Basket> baskets = with(Basket.class, lines);
    Basket changed = new Basket("a", Set.of(new Line("x", 2, Status.PAID)));
    assertThatThrownBy(() -> baskets.updateOne(read(baskets), changed))
        .hasMessageContaining("give the elements an id");
    assertStored(lines);
  }
}
