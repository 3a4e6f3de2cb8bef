package dev.pleach.docdb;

import static dev.pleach.docdb.Expression.date;
import static dev.pleach.docdb.Expression.field;
import static dev.pleach.docdb.Expression.literal;
import static dev.pleach.docdb.Expression.number;
import static dev.pleach.docdb.Expression.object;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Value;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the Java builders of expressions, accumulators and stages. */
class ExpressionBuilderTest {
  private final Node node = Node.isolated();
  private final Collection orders = node.pleach().createDatabase().createCollection("orders");

  @AfterEach
  void close() {
    node.close();
  }

  @BeforeEach
  void insertOrders() {
    orders.insertMany(
        List.of(
            order(1, "2026-01-05T10:00:00Z", "2.50", 4),
            order(2, "2026-01-31T23:30:00Z", "1.10", 1),
            order(3, "2026-02-09T10:00:00Z", "3.00", 1)));
  }

  private static Document order(int id, String at, String price, int quantity) {
    return Document.of(
        "_id", id, "at", Instant.parse(at), "price", new BigDecimal(price), "quantity", quantity);
  }

  @Test
  void as_revenueByMonth_returnsRecords() {
    record Total(String id, BigDecimal revenue, long orders) {}

    Expression month = date("at").inZone(ZoneId.of("Europe/Berlin")).format("%Y-%m");
    Expression amount = number("price").multiply(number("quantity"));
    List<Total> totals =
        orders
            .aggregate(
                Stage.group(month, Accumulator.sum("revenue", amount), Accumulator.count("orders")))
            .as(Total.class)
            .toList();

    assertThat(totals)
        .containsExactly(
            new Total("2026-01", new BigDecimal("10.00"), 1),
            new Total("2026-02", new BigDecimal("4.10"), 2));
    assertThatThrownBy(() -> orders.aggregate().as(Total.class).toList())
        .isInstanceOf(InvalidDocumentException.class);

    orders.updateMany(Filter.expr(amount.gt(5)), Update.pipeline(Stage.set("total", amount)));

    assertThat(orders.distinct("total"))
        .containsExactly(Json.parse("{\"$numberDecimal\":\"10.00\"}"));
  }

  @Test
  void setWindowFields_runningTotalAndRank_followTheSort() {
    Stage running =
        Stage.setWindowFields(
            Sort.ascending("at"), Accumulator.sum("soFar", "quantity").cumulative());

    assertValues("[4,5,6]", field("soFar"), running);
    Stage ranks =
        Stage.setWindowFields(
            Sort.ascending("quantity"), Accumulator.rank("a"), Accumulator.denseRank("b"));
    assertValues("[1,1,3]", field("a"), ranks);
    assertValues("[1,1,2]", field("b"), ranks);
  }

  @Test
  void object_asGroupKey_sortsInTheWrittenOrder() {
    Stage group = Stage.group(object("quantity", field("quantity"), "n", field("_id")));
    assertValues("[1,3,2]", field("_id.n"), group, Stage.sort(Sort.descending("_id")));
    assertValues("[2,3,1]", field("_id._id"), Stage.group(List.of("quantity", "_id")));
  }

  @Test
  void stages_builtInJava_giveTheExpectedResults() {
    assertValues("[2,1]", field("count"), Stage.sortByCount(field("quantity")));
    assertValues(
        "[0,'other']", field("_id"), Stage.bucket(field("quantity"), List.of(0, 2), "other"));
    assertValues("[1,2,3,1]", field("_id"), Stage.unionWith("orders", Stage.limit(1)));
    assertValues("[[3]]", field("all.n"), Stage.facet(Map.of("all", List.of(Stage.count("n")))));
    assertValues(
        "[[],[1],[1]]",
        field("g._id"),
        Stage.graphLookup("orders", field("quantity"), "quantity", "_id", "g"));
    assertValues(
        "[[3,1]]",
        field("t"),
        Stage.groupAll(Accumulator.topN("t", 2, Sort.descending("price"), field("_id"))));
    assertValues(
        "[[1,4]]", field("t"), Stage.groupAll(Accumulator.addToSet("t", field("quantity"))));
    assertValues("[2]", field("n"), Stage.sample(2), Stage.group("_id"), Stage.count("n"));
    assertValues(
        "[0,0,0]", field("a").ifNull(0), Stage.replaceRoot(object("a", 1)), Stage.unset("a"));
  }

  @Test
  void operators_builtInJava_giveTheExpectedResults() {
    DateExpression at = date("at").inZone(ZoneId.of("Europe/Berlin"));
    assertValues("[5,26,9]", at.truncatedTo(DateExpression.Unit.WEEK).dayOfMonth());
    assertValues(
        "[31,28,28]", at.until(at.plus(1, DateExpression.Unit.MONTH), DateExpression.Unit.DAY));
    assertValues("[1.33,0.33,0.33]", number("quantity").divide(3).round(2));
    assertValues("['$price','b','b']", number("quantity").gt(1).cond("$price", "b"));
    assertValues("['50','10','00']", field("price").convertToString().split(".").elementAt(-1));
    ListExpression pair = literal(List.of(Map.of("n", 1), Map.of("n", 2))).asList();
    assertValues(
        "[[1,2]]",
        pair.map(outer -> pair.filter(inner -> inner.get("n").lte(outer.get("n"))).size()),
        Stage.limit(1));
  }

  @Test
  void builders_commonMistakes_nameTheRemedy() {
    assertThatThrownBy(() -> date("at").format("yyyy-MM")).hasMessageContaining("%Y");
    assertThatThrownBy(() -> Update.set("a", field("b"))).hasMessageContaining("Update.pipeline");
    assertThatThrownBy(() -> Stage.groupAll(Accumulator.count("n").cumulative()))
        .hasMessageContaining("$setWindowFields");
  }

  private void assertValues(String expected, Expression value, Stage... stages) {
    List<Stage> all = new ArrayList<>(List.of(stages));
    all.add(Stage.project(Map.of("value", value)));
    List<Value> found =
        orders.aggregate(all).stream().map(row -> row.get("value").orElseThrow()).toList();
    assertThat(Json.write(Value.of(found))).isEqualTo(expected.replace('\'', '"'));
  }
}
