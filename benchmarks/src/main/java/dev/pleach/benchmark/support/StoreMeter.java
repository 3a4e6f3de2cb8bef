package dev.pleach.benchmark.support;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Signature;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Batch;
import dev.pleach.port.BlockStore;
import dev.pleach.port.CommitResult;
import dev.pleach.port.ForwardingStore;
import dev.pleach.port.HeadStore;
import dev.pleach.port.IndexStore;
import dev.pleach.port.StateStore;
import dev.pleach.port.Store;
import dev.pleach.port.StoredBlock;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/**
 * Counts the reads and writes of a store, and measures the size of every table. The counts continue
 * if the store is reopened and wrapped again. Thread-safe.
 */
public final class StoreMeter {
  /** The name under which {@link #bytesByTable} lists the {@link BlockStore}. */
  public static final String BLOCKS = "(blocks)";

  private final LongAdder queries = new LongAdder();
  private final LongAdder scannedRows = new LongAdder();
  private final LongAdder writtenRows = new LongAdder();

  /** A store cannot list its tables, so the names come from the commits. */
  private final Set<String> tables = ConcurrentHashMap.newKeySet();

  /** Returns a store that forwards all calls, and counts them in this meter. */
  public Store wrap(Store store) {
    return new CountedStore(store);
  }

  /** Returns the number of lookups and scans. Each is one query in an SQL store. */
  public long queries() {
    return queries.sum();
  }

  /** Returns the number of queries, plus the number of rows that scans have visited. */
  public long reads() {
    return queries.sum() + scannedRows.sum();
  }

  /** Returns the number of rows that commits have put or deleted. */
  public long writtenRows() {
    return writtenRows.sum();
  }

  /**
   * Returns the bytes of the keys and values of each table that has rows.
   *
   * @param store a store that was written only through {@link #wrap}
   */
  public SortedMap<String, Long> bytesByTable(Store store) {
    SortedMap<String, Long> bytes = new TreeMap<>();
    ObjLongConsumer<String> add = (table, length) -> bytes.merge(table, length, Long::sum);
    store.blocks().forEach(block -> add.accept(BLOCKS, bytesOf(block)));
    store
        .heads()
        .forEach(
            (id, heads) ->
                add.accept("(heads)", (long) id.bytes().length + heads.digests().length));
    store
        .states()
        .forEach("", (name, value) -> add.accept("(records)", (long) name.length() + value.length));
    for (String table : tables) {
      store
          .indexes()
          .scan(
              table,
              new byte[0],
              new byte[0],
              (key, value) -> {
                add.accept(table, (long) key.length + value.length);
                return true;
              });
    }
    return bytes;
  }

  private static int bytesOf(StoredBlock block) {
    return block.cid().digest().bytes().length
        + block.bytes().length
        + (block.signature().isPresent() ? Signature.BYTES : 0);
  }

  private final class CountedStore implements ForwardingStore {
    private final Store inner;
    private final BlockStore blocks;
    private final HeadStore heads;
    private final IndexStore indexes;
    private final StateStore states;

    CountedStore(Store inner) {
      this.inner = inner;
      this.blocks = new CountedBlocks(inner.blocks());
      this.heads = new CountedHeads(inner.heads());
      this.indexes = new CountedIndexes(inner.indexes());
      this.states = new CountedStates(inner.states());
    }

    @Override
    public Store inner() {
      return inner;
    }

    @Override
    public CommitResult commit(Batch batch) {
      batch.indexRows().forEach(row -> tables.add(row.index()));
      writtenRows.add(
          (long) batch.blocks().size()
              + batch.headMoves().size()
              + batch.indexRows().size()
              + batch.states().size()
              + batch.dropped().size());
      return inner.commit(batch);
    }

    @Override
    public BlockStore blocks() {
      return blocks;
    }

    @Override
    public HeadStore heads() {
      return heads;
    }

    @Override
    public IndexStore indexes() {
      return indexes;
    }

    @Override
    public StateStore states() {
      return states;
    }
  }

  private final class CountedBlocks implements BlockStore {
    private final BlockStore inner;

    CountedBlocks(BlockStore inner) {
      this.inner = inner;
    }

    @Override
    public Optional<SignedBlock> get(Cid cid) {
      queries.increment();
      return inner.get(cid);
    }

    @Override
    public boolean contains(Cid cid) {
      queries.increment();
      return inner.contains(cid);
    }

    @Override
    public void forEach(Consumer<? super StoredBlock> visitor) {
      queries.increment();
      inner.forEach(
          block -> {
            scannedRows.increment();
            visitor.accept(block);
          });
    }
  }

  private final class CountedHeads implements HeadStore {
    private final HeadStore inner;

    CountedHeads(HeadStore inner) {
      this.inner = inner;
    }

    @Override
    public Frontier heads(DocumentId document) {
      queries.increment();
      return inner.heads(document);
    }

    @Override
    public void forEach(BiConsumer<? super DocumentId, ? super Frontier> visitor) {
      queries.increment();
      inner.forEach(
          (document, heads) -> {
            scannedRows.increment();
            visitor.accept(document, heads);
          });
    }
  }

  private final class CountedStates implements StateStore {
    private final StateStore inner;

    CountedStates(StateStore inner) {
      this.inner = inner;
    }

    @Override
    public Optional<byte[]> get(String name) {
      queries.increment();
      return inner.get(name);
    }

    @Override
    public void forEach(String prefix, BiConsumer<? super String, ? super byte[]> visitor) {
      queries.increment();
      inner.forEach(
          prefix,
          (name, value) -> {
            scannedRows.increment();
            visitor.accept(name, value);
          });
    }
  }

  private final class CountedIndexes implements IndexStore {
    private final IndexStore inner;

    CountedIndexes(IndexStore inner) {
      this.inner = inner;
    }

    @Override
    public Optional<byte[]> get(String index, byte[] key) {
      queries.increment();
      return inner.get(index, key);
    }

    @Override
    public void scan(
        String index,
        byte[] prefix,
        byte[] from,
        BiPredicate<? super byte[], ? super byte[]> visitor) {
      inner.scan(index, prefix, from, countScan(visitor));
    }

    @Override
    public void scanDown(
        String index, byte[] before, BiPredicate<? super byte[], ? super byte[]> visitor) {
      inner.scanDown(index, before, countScan(visitor));
    }

    @Override
    public void scanDown(
        String index,
        byte[] prefix,
        byte[] before,
        BiPredicate<? super byte[], ? super byte[]> visitor) {
      inner.scanDown(index, prefix, before, countScan(visitor));
    }

    @Override
    public long count(String index, byte[] from, byte[] below) {
      queries.increment();
      long rows = inner.count(index, from, below);
      scannedRows.add(rows);
      return rows;
    }

    private BiPredicate<byte[], byte[]> countScan(
        BiPredicate<? super byte[], ? super byte[]> visitor) {
      queries.increment();
      return (key, value) -> {
        scannedRows.increment();
        return visitor.test(key, value);
      };
    }
  }
}
