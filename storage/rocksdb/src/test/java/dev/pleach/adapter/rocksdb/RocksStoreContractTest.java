package dev.pleach.adapter.rocksdb;

import dev.pleach.port.Store;
import dev.pleach.testkit.tck.StoreTck;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/** Tests the RocksDB store against the store contract suite. */
@Tag("integration")
class RocksStoreContractTest extends StoreTck {
  @Override
  protected Store open(Path place) {
    return RocksStores.open(RocksStoreOptions.of(place));
  }
}
