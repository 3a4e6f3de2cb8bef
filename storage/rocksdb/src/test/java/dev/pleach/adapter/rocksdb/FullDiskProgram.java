package dev.pleach.adapter.rocksdb;

import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import java.nio.file.Path;

/**
 * A child program that runs with a file size limit, commits until a write fails, and then tries one
 * more commit.
 */
final class FullDiskProgram {
  static final int PAYLOAD_BYTES_MAX = 20_000;

  private FullDiskProgram() {}

  public static void main(String[] args) {
    UpdateSequence updates = new UpdateSequence(0, PAYLOAD_BYTES_MAX);
    int acknowledged = 0;
    try (Store store = RocksStores.open(UpdateSequence.smallStore(Path.of(args[0])))) {
      try {
        for (int i = 0; i < 10_000; i++) {
          updates.commit(store, i);
          acknowledged++;
        }
      } catch (StoreException e) {
        System.out.println("failed: " + e.getMessage());
      }
      try {
        updates.commit(store, acknowledged);
        System.out.println("acknowledged after a failure");
      } catch (StoreException e) {
        System.out.println("again: " + e.getMessage());
      }
      updates.assertStored(store, acknowledged);
    }
    System.out.println(acknowledged);
  }
}
