package dev.pleach.adapter.sqlite;

import dev.pleach.port.Store;
import dev.pleach.testkit.tck.StoreTck;
import java.nio.file.Path;

/** Tests {@link SqliteStore} against the store contract suite. */
class SqliteStoreContractTest extends StoreTck {
  @Override
  protected Store open(Path place) {
    return SqliteStore.open(place.resolve("pleach.db"));
  }
}
