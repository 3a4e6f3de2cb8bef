package dev.pleach.docdb;

import dev.pleach.port.BlockStore;
import dev.pleach.port.ForwardingStore;
import dev.pleach.port.IndexStore;
import dev.pleach.port.Store;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;

/**
 * Forwards all calls to another store, and counts the index scans and the accesses to the block
 * store. Thread-safe.
 */
public record CountingStore(
    Store inner,
    AtomicInteger scans,
    AtomicInteger blockReads,
    Runnable beforeScan,
    Runnable beforeRead)
    implements ForwardingStore {
  CountingStore(Store inner) {
    this(inner, () -> {}, () -> {});
  }

  CountingStore(Store inner, Runnable beforeScan, Runnable beforeRead) {
    this(inner, new AtomicInteger(), new AtomicInteger(), beforeScan, beforeRead);
  }

  @Override
  public BlockStore blocks() {
    blockReads.incrementAndGet();
    return inner.blocks();
  }

  @Override
  public IndexStore indexes() {
    IndexStore rows = inner.indexes();
    return new IndexStore() {
      @Override
      public Optional<byte[]> get(String index, byte[] key) {
        beforeRead.run();
        return rows.get(index, key);
      }

      @Override
      public void scan(
          String index,
          byte[] prefix,
          byte[] from,
          BiPredicate<? super byte[], ? super byte[]> visitor) {
        scans.incrementAndGet();
        beforeScan.run();
        beforeRead.run();
        rows.scan(index, prefix, from, visitor);
      }
    };
  }
}
