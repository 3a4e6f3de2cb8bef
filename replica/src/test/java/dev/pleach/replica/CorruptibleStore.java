package dev.pleach.replica;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Batch;
import dev.pleach.port.BlockStore;
import dev.pleach.port.CommitResult;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.ForwardingStore;
import dev.pleach.port.IndexRow;
import dev.pleach.port.IndexStore;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.port.StoredBlock;
import dev.pleach.replica.internal.StoredMarks;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/**
 * Wraps a store and simulates the corruption of selected blocks. Reading a corrupt block throws
 * {@link CorruptDataException}, as the store contract requires, until the block is written again. A
 * corrupt block of a small document makes the whole body unreadable. Everything else is forwarded
 * to the underlying store.
 *
 * <p>Thread-safe. {@link #close} leaves the underlying store open.
 */
public final class CorruptibleStore implements ForwardingStore {
  private final Store store;
  private final Set<Cid> corruptBlocks = ConcurrentHashMap.newKeySet();
  private final AtomicLong corruptReads = new AtomicLong();
  private final AtomicLong reads = new AtomicLong();
  private volatile boolean failsRowReads;

  /** Creates a wrapper in which no block is corrupt. */
  public CorruptibleStore(Store store) {
    this.store = store;
  }

  /** Marks a block as corrupt. */
  public void corrupt(Cid cid) {
    corruptBlocks.add(cid);
  }

  /**
   * Makes a corrupt block readable again without a write, as after a transient fault of the disk.
   */
  public void repair(Cid cid) {
    corruptBlocks.remove(cid);
  }

  /** Returns the blocks that are currently corrupt. */
  public Set<Cid> corruptBlocks() {
    return Set.copyOf(corruptBlocks);
  }

  /** Returns the number of attempts to read a corrupt block. */
  public long corruptReads() {
    return corruptReads.get();
  }

  /** Returns the number of block reads, including reads of corrupt blocks. */
  long reads() {
    return reads.get();
  }

  /** Resets the number that {@link #reads()} returns to zero. */
  void resetReads() {
    reads.set(0);
  }

  @Override
  public Store inner() {
    return store;
  }

  @Override
  public CommitResult commit(Batch batch) {
    CommitResult result = store.commit(batch);
    if (result instanceof CommitResult.Committed) {
      batch.blocks().forEach(signed -> corruptBlocks.remove(signed.block().cid()));
      batch.dropped().forEach(corruptBlocks::remove);
    }
    return result;
  }

  @Override
  public BlockStore blocks() {
    BlockStore blocks = store.blocks();
    return new BlockStore() {
      @Override
      public Optional<SignedBlock> get(Cid cid) {
        reads.incrementAndGet();
        if (corruptBlocks.contains(cid)) {
          corruptReads.incrementAndGet();
          throw new CorruptDataException("block " + cid + " is corrupt (injected failure)");
        }
        return blocks.get(cid);
      }

      @Override
      public boolean contains(Cid cid) {
        return blocks.contains(cid);
      }

      @Override
      public void forEach(Consumer<? super StoredBlock> visitor) {
        blocks.forEach(
            stored ->
                visitor.accept(
                    corruptBlocks.contains(stored.cid())
                        ? new StoredBlock(stored.cid(), new byte[0], stored.signature())
                        : stored));
      }
    };
  }

  /** Sets whether reads of index rows fail. */
  public void setRowReadsFail(boolean fail) {
    failsRowReads = fail;
  }

  private void checkBody(byte[] key) {
    reads.incrementAndGet();
    Batch body = new Batch(List.of(), List.of(), List.of(IndexRow.delete("b", key)), List.of());
    if (!corruptBlocks.isEmpty()
        && StoredMarks.smallDocuments(body, store.indexes()).values().stream()
            .flatMap(List::stream)
            .anyMatch(signed -> corruptBlocks.contains(signed.block().cid()))) {
      corruptReads.incrementAndGet();
      throw new CorruptDataException("a body is corrupt (injected failure)");
    }
  }

  private void checkRowsReadable() {
    if (failsRowReads) {
      throw new StoreException("injected failure: rows cannot be read");
    }
  }

  @Override
  public IndexStore indexes() {
    IndexStore indexes = store.indexes();
    return new IndexStore() {
      @Override
      public Optional<byte[]> get(String index, byte[] key) {
        checkRowsReadable();
        if (index.equals("b")) {
          checkBody(key);
        }
        return indexes.get(index, key);
      }

      @Override
      public void scan(
          String index,
          byte[] prefix,
          byte[] from,
          BiPredicate<? super byte[], ? super byte[]> visitor) {
        checkRowsReadable();
        indexes.scan(index, prefix, from, visitor);
      }
    };
  }

  @Override
  public void close() {}
}
