package dev.pleach.test;

import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.docdb.UpdateResult;

/** Provides the small shop application that the tests of this library run. */
final class ShopApp {
  static final String SECRET = "a secret of at least twenty characters";
  static final Filter SPADE = Filter.eq("_id", "spade");

  private ShopApp() {}

  static Database shop(TestDevice device) {
    return device.pleach().room(SECRET);
  }

  static Collection stock(TestDevice device) {
    return shop(device).createCollection("stock");
  }

  static UpdateResult add(TestDevice device, int amount) {
    return stock(device).updateOne(SPADE, Update.inc("count", amount), UpdateOptions.upsert());
  }

  static long count(TestDevice device) {
    return stock(device).findOne(SPADE).map(spade -> spade.int64("count").orElseThrow()).orElse(0L);
  }
}
