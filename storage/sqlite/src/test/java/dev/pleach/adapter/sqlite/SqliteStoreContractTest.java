package dev.pleach.adapter.sqlite;

import dev.pleach.port.Store;
import dev.pleach.testkit.tck.StoreTck;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/** Tests {@link SqliteStore} against the store contract suite. */
@Tag("long")
class SqliteStoreContractTest extends StoreTck {
  @Override
  protected Store open(Path place) {
    return SqliteStore.open(place.resolve("pleach.db"));
  }
}
