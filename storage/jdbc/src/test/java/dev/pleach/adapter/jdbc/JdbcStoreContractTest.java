package dev.pleach.adapter.jdbc;

import dev.pleach.port.Store;
import dev.pleach.testkit.tck.StoreTck;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** Tests {@link JdbcStore} against the store contract suite. */
@Tag("integration")
class JdbcStoreContractTest extends StoreTck {
  @BeforeAll
  static void requireServer() {
    PostgresServer.url();
  }

  @Override
  protected Store open(Path place) {
    return PostgresServer.open(place);
  }
}
