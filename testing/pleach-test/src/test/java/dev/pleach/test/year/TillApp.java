package dev.pleach.test.year;

import dev.pleach.docdb.Accumulator;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.Mapping;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.Stage;
import dev.pleach.docdb.TypedCollection;
import dev.pleach.docdb.Update;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;

/** A till of a shop without a server. Version 2 renames a field, and adds the means of payment. */
final class TillApp extends App {
  private static final String SECRET = "a-secret-of-this-test-shop-only";
  private static final Mapping<Receipt> VERSION_2 =
      Mapping.of(Receipt.class).withRenamed("sum", "total").withDefault("payment", "cash");

  record Line(String product, int quantity, BigDecimal price) {}

  record FormerReceipt(String id, String till, Instant at, List<Line> lines, BigDecimal sum) {}

  record Receipt(
      String id, String till, Instant at, List<Line> lines, BigDecimal total, String payment) {}

  record Product(String id, BigDecimal price, long count) {}

  record Takings(BigDecimal revenue, long receipts) {}

  final int version;

  /** True if the till tells its user that another till has a newer version. */
  boolean asksForUpdate;

  // Both fields are null until the screens are open.
  private Collection receipts;
  private TypedCollection<Product> stock;

  TillApp(Pleach pleach, int version) {
    super(pleach);
    this.version = version;
  }

  @Override
  boolean openScreens() {
    if (stock == null) {
      if (!hasDatabase()) {
        use(pleach.room(SECRET));
      }
      receipts = database().createCollection("receipts");
      receipts.createIndex(Index.ascending("at"));
      receipts.setSchema(
          Document.of("version", version, "required", List.of("till", "at", "lines", "sum")));
      receipts.watchNewerSchema(newer -> asksForUpdate = true);
      stock = database().createCollection("stock").as(Mapping.of(Product.class));
    }
    return true;
  }

  Optional<Product> product(String id) {
    return stock.findById(id);
  }

  Optional<Receipt> receipt(String id) {
    return receipts.as(VERSION_2).findById(id);
  }

  long count() {
    return receipts.countDocuments() + stock.documents().countDocuments();
  }

  void addProduct(Product product) {
    stock.insertOne(product);
  }

  void setPrice(Product seen, BigDecimal price) {
    stock.updateOne(seen, new Product(seen.id(), price, seen.count()));
  }

  /** Stores a receipt, and takes its lines from the stock. A delivery has a negative quantity. */
  void book(Receipt receipt) {
    database()
        .runInTransaction(
            transaction -> {
              if (version == 1) {
                transaction.collection("receipts", FormerReceipt.class).insertOne(former(receipt));
              } else {
                transaction.collection("receipts").as(VERSION_2).insertOne(receipt);
              }
              for (Line line : receipt.lines()) {
                transaction
                    .collection("stock")
                    .updateOne(
                        Filter.eq("_id", line.product()), Update.inc("count", -line.quantity()));
              }
            });
  }

  private static FormerReceipt former(Receipt receipt) {
    return new FormerReceipt(
        receipt.id(), receipt.till(), receipt.at(), receipt.lines(), receipt.total());
  }

  Takings takings(LocalDate day) {
    Instant from = day.atStartOfDay(ZoneOffset.UTC).toInstant();
    Filter ofDay =
        Filter.and(Filter.gte("at", from), Filter.lt("at", from.plus(Duration.ofDays(1))));
    return receipts
        .aggregate(
            Stage.match(ofDay),
            Stage.groupAll(Accumulator.sum("revenue", "sum"), Accumulator.count("receipts")))
        .as(Takings.class)
        .toList()
        .stream()
        .findFirst()
        .orElse(new Takings(BigDecimal.ZERO, 0));
  }
}
