package shop;

import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import java.util.List;

/** Sells spades on several tills. The class does not know whether its device is simulated. */
public final class Shop {
  private static final String SECRET = "replace this with a long random secret";
  private static final Filter SPADE = Filter.eq("_id", "spade");

  private final Database database;

  /** Opens the shop's database on a device. */
  public Shop(Pleach pleach) {
    database = pleach.room(SECRET);
    List.of("stock", "deliveries", "orders").forEach(database::createCollection);
  }

  /** Records a delivery, and adds its spades to the stock. */
  public void deliver(int count) {
    database.runInTransaction(
        tx -> {
          tx.collection("stock")
              .updateOne(SPADE, Update.inc("count", count), UpdateOptions.upsert());
          tx.collection("deliveries").insertOne(Document.of("count", count));
        });
  }

  /** Records an order if this device has enough spades in stock. */
  public void sell(int count) {
    Filter enough = Filter.and(SPADE, Filter.gte("count", count));
    database.runInTransaction(
        tx -> {
          if (tx.collection("stock").updateOne(enough, Update.inc("count", -count)).matchedCount()
              > 0) {
            tx.collection("orders").insertOne(Document.of("count", count));
          }
        });
  }

  /** Returns the number of spades in stock. */
  public long stock() {
    return total("stock");
  }

  /** Returns the number of spades in all deliveries. */
  public long delivered() {
    return total("deliveries");
  }

  /** Returns the number of spades in all orders. */
  public long sold() {
    return total("orders");
  }

  private long total(String collection) {
    return database.collection(collection).find().toList().stream()
        .mapToLong(document -> document.int64("count").orElse(0))
        .sum();
  }
}
