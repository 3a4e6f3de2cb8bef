package dev.pleach.adapter.rocksdb;

import dev.pleach.port.Store;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;

/**
 * A child program that runs until it is killed. Several threads each commit an update sequence and
 * print every acknowledgement.
 */
final class EndlessWriterProgram {
  static final int SEQUENCES = 4;
  static final int PAYLOAD_BYTES_MAX = 20_000;

  private EndlessWriterProgram() {}

  public static void main(String[] args) throws Exception {
    try (Store store = RocksStores.open(UpdateSequence.smallStore(Path.of(args[0])))) {
      CountDownLatch never = new CountDownLatch(1);
      for (int number = 0; number < SEQUENCES; number++) {
        int sequence = number;
        new Thread(() -> commitForever(store, sequence)).start();
      }
      never.await();
    }
  }

  private static void commitForever(Store store, int number) {
    UpdateSequence sequence = new UpdateSequence(number, PAYLOAD_BYTES_MAX);
    for (int i = sequence.count(store); true; i++) {
      sequence.commit(store, i);
      System.out.println(number + " " + i + "."); // println flushes
    }
  }
}
