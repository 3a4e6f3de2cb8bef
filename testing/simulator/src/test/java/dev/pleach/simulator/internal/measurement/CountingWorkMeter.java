package dev.pleach.simulator.internal.measurement;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Batch;
import dev.pleach.port.BlockStore;
import dev.pleach.port.CommitResult;
import dev.pleach.port.ForwardingStore;
import dev.pleach.port.IndexStore;
import dev.pleach.port.Store;
import dev.pleach.port.StoredBlock;
import dev.pleach.replica.internal.StoredMarks;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/**
 * Computes the work of an engine by counting operations instead of measuring time, so that every
 * run gives the same result. Each task costs as much as one signature verification, which a small
 * frame often requires. Store operations add fixed costs.
 */
public final class CountingWorkMeter implements FloodCase.WorkMeter {
  static final long TASK_NANOS = 100_000;
  private static final long COMMIT_NANOS = 50_000;
  private static final long BLOCK_WRITE_NANOS = 20_000;
  private static final long READ_NANOS = 2_000;

  private long totalNanos;

  @Override
  public long getAsLong() {
    return totalNanos;
  }

  @Override
  public void onTaskStart() {
    totalNanos += TASK_NANOS;
  }

  @Override
  public Store wrap(Store store) {
    return new CountingStore(store);
  }

  private final class CountingStore implements ForwardingStore {
    private final Store store;

    CountingStore(Store store) {
      this.store = store;
    }

    @Override
    public Store inner() {
      return store;
    }

    @Override
    public CommitResult commit(Batch batch) {
      totalNanos +=
          COMMIT_NANOS
              + BLOCK_WRITE_NANOS
                  * Math.max(batch.blocks().size(), StoredMarks.changedDocuments(batch));
      // A block is counted when it is first stored. Packing stored blocks changes no document.
      if (StoredMarks.changedDocuments(batch) > 0) {
        totalNanos += BLOCK_WRITE_NANOS * StoredMarks.packedBlocks(batch);
      }
      return store.commit(batch);
    }

    @Override
    public BlockStore blocks() {
      return new CountingBlockStore(store.blocks());
    }

    @Override
    public IndexStore indexes() {
      return new CountingIndexStore(store.indexes());
    }
  }

  private final class CountingBlockStore implements BlockStore {
    private final BlockStore blocks;

    CountingBlockStore(BlockStore blocks) {
      this.blocks = blocks;
    }

    @Override
    public Optional<SignedBlock> get(Cid cid) {
      totalNanos += READ_NANOS;
      return blocks.get(cid);
    }

    @Override
    public boolean contains(Cid cid) {
      return blocks.contains(cid);
    }

    @Override
    public void forEach(Consumer<? super StoredBlock> visitor) {
      blocks.forEach(visitor);
    }
  }

  private final class CountingIndexStore implements IndexStore {
    private final IndexStore indexes;

    CountingIndexStore(IndexStore indexes) {
      this.indexes = indexes;
    }

    @Override
    public Optional<byte[]> get(String index, byte[] key) {
      return indexes.get(index, key);
    }

    @Override
    public void scan(
        String index,
        byte[] prefix,
        byte[] from,
        BiPredicate<? super byte[], ? super byte[]> visitor) {
      totalNanos += READ_NANOS;
      indexes.scan(index, prefix, from, visitor);
    }
  }
}
