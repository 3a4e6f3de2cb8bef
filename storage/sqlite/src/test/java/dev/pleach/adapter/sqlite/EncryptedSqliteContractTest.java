package dev.pleach.adapter.sqlite;

import dev.pleach.port.Store;
import dev.pleach.port.StoreKey;
import dev.pleach.testkit.tck.StoreTck;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/** Tests an encrypted {@link SqliteStore} against the store contract suite. */
@Tag("long")
@Tag("extended")
class EncryptedSqliteContractTest extends StoreTck {
  @Override
  protected Store open(Path place) {
    return SqliteStore.open(place.resolve("pleach.db"), new StoreKey("01".repeat(32)));
  }
}
