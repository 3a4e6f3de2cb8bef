package dev.pleach.adapter.rocksdb;

import dev.pleach.port.Store;
import dev.pleach.port.StoreKey;
import dev.pleach.testkit.tck.StoreTck;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/** Tests an encrypted RocksDB store against the store contract suite. */
@Tag("integration")
@Tag("extended")
class EncryptedStoreContractTest extends StoreTck {
  static final StoreKey KEY = StoreKey.of(new byte[32]);

  @Override
  protected Store open(Path place) {
    return RocksStores.open(RocksStoreOptions.of(place).withKey(KEY));
  }
}
