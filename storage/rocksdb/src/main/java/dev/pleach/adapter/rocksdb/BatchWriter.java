package dev.pleach.adapter.rocksdb;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.HeadMove;
import dev.pleach.port.HeadStore;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.port.StoreException;
import dev.pleach.port.WallClock;
import dev.pleach.port.support.internal.StoreTables;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits batches one at a time: checks the expected heads of a batch, then writes the batch
 * atomically and forces it to disk.
 *
 * <p>After a failed write, the state on disk is unknown, and the operating system may have dropped
 * the pages that it could not write. The store therefore stays read-only until it is reopened, and
 * no write is retried.
 */
final class BatchWriter {
  private static final Logger LOG = LoggerFactory.getLogger(BatchWriter.class);

  private final RocksEngine engine;
  private final HeadStore heads;
  private final WallClock clock;

  /**
   * The lock is fair, because a thread that commits continuously would otherwise starve the others.
   */
  private final Lock commitLock = new ReentrantLock(true);

  private volatile @Nullable StoreException failure;

  private volatile GarbageEstimate garbage;

  BatchWriter(RocksEngine engine, HeadStore heads, WallClock clock) {
    this.engine = engine;
    this.heads = heads;
    this.clock = clock;
    this.garbage = storedGarbage(engine);
  }

  /**
   * Reads the garbage record. An unreadable record is ignored, so that the rest of the store
   * remains usable.
   */
  private static GarbageEstimate storedGarbage(RocksEngine engine) {
    try {
      return engine
          .get(Family.DEFAULT, GarbageEstimate.KEY, () -> "the garbage record")
          .map(GarbageEstimate::read)
          .orElse(GarbageEstimate.NONE);
    } catch (StoreException e) {
      LOG.warn("{}", e.getMessage());
      return GarbageEstimate.NONE;
    }
  }

  /** Returns the estimated garbage of the batches written so far. */
  GarbageEstimate garbage() {
    return garbage;
  }

  /** Throws if an earlier write has failed. */
  void requireWritable() {
    StoreException failed = failure;
    if (failed != null) {
      throw new StoreException(String.valueOf(failed.getMessage()), failed);
    }
  }

  /**
   * Subtracts compacted garbage from the stored estimate. The remaining garbage is dated to the
   * given start time of the compaction.
   */
  void recordCompaction(GarbageEstimate compacted, long startMillis) {
    commitLock.lock();
    try (WriteBatch records = new WriteBatch()) {
      requireWritable();
      GarbageEstimate remaining =
          new GarbageEstimate(startMillis, garbage.bytes() - compacted.bytes());
      engine.put(records, Family.DEFAULT, GarbageEstimate.KEY, remaining.value());
      engine.write(records);
      garbage = remaining;
    } catch (RocksDBException e) {
      throw switchToReadOnly(e);
    } finally {
      commitLock.unlock();
    }
  }

  boolean hasFailed() {
    return failure != null;
  }

  CommitResult commit(Batch batch) {
    commitLock.lock();
    try (WriteBatch records = new WriteBatch()) {
      requireWritable();
      for (HeadMove move : batch.headMoves()) {
        Frontier actual = heads.heads(move.document());
        if (!actual.equals(move.expected())) {
          return new CommitResult.HeadsMoved(move.document(), actual);
        }
      }
      add(records, batch);
      GarbageEstimate updatedGarbage = addGarbage(records, batch);
      if (records.count() > 0) {
        engine.write(records);
      }
      garbage = updatedGarbage;
      return new CommitResult.Committed();
    } catch (RocksDBException e) {
      throw switchToReadOnly(e);
    } finally {
      commitLock.unlock();
    }
  }

  private StoreException switchToReadOnly(RocksDBException e) {
    StoreException readOnly =
        !engine.location().isInPlace()
            ? engine.location().changed()
            : new StoreException(
                ("the store in %s is read-only because a write failed (%s): free space or repair"
                        + " the disk, then open it again")
                    .formatted(engine.directory(), e.getMessage()),
                e);
    failure = readOnly;
    LOG.error("{}", readOnly.getMessage());
    return readOnly;
  }

  private void add(WriteBatch records, Batch batch) throws RocksDBException {
    addBlocks(records, batch.blocks());
    for (HeadMove move : batch.headMoves()) {
      Optional<byte[]> value =
          Optional.of(move.next()).filter(next -> !next.isEmpty()).map(Frontier::digests);
      engine.put(records, Family.HEADS, move.document().bytes(), value);
    }
    for (IndexRow row : batch.indexRows()) {
      engine.put(
          records, Family.INDEXES, StoreTables.indexKey(row.index(), row.key()), row.value());
    }
    for (StateRecord state : batch.states()) {
      engine.put(records, Family.STATES, StoreTables.stateKey(state.name()), state.value());
    }
    if (!batch.dropped().isEmpty()) {
      drop(records, batch.dropped());
    }
  }

  private GarbageEstimate addGarbage(WriteBatch records, Batch batch) throws RocksDBException {
    long bytes = GarbageEstimate.bytesOf(batch);
    if (bytes == 0) {
      return garbage;
    }
    GarbageEstimate updatedGarbage = garbage.plus(bytes, clock.millis());
    engine.put(records, Family.DEFAULT, GarbageEstimate.KEY, updatedGarbage.value());
    return updatedGarbage;
  }

  /**
   * Adds blocks to the batch. Skips unsigned blocks that are already stored, so that an existing
   * signature is retained.
   */
  private void addBlocks(WriteBatch records, List<SignedBlock> blocks) throws RocksDBException {
    Set<Cid> seen = new HashSet<>();
    for (SignedBlock block : blocks) {
      Cid cid = block.block().cid();
      boolean isFirst = seen.add(cid);
      if (block.signature().isPresent() || isFirst && !isStored(block)) {
        Optional<byte[]> value = Optional.of(Layout.blockValue(block));
        engine.put(records, Family.BLOCKS, Layout.blockKey(cid), value);
      }
    }
  }

  private boolean isStored(SignedBlock block) {
    Cid cid = block.block().cid();
    try {
      return engine
          .get(Family.BLOCKS, Layout.blockKey(cid), () -> "block " + cid)
          .map(stored -> Layout.storedBlock(cid, stored).bytes())
          .filter(stored -> Arrays.equals(stored, block.block().bytes()))
          .isPresent();
    } catch (CorruptDataException _) {
      return false; // overwriting the block repairs it
    }
  }

  /**
   * Deletes blocks and raises the format version. Older versions, which expect every block under
   * its own key, must no longer open the store.
   */
  private void drop(WriteBatch records, List<Cid> dropped) throws RocksDBException {
    for (Cid cid : dropped) {
      engine.put(records, Family.BLOCKS, Layout.blockKey(cid), Optional.empty());
    }
    FormatRecord.write(engine, records, Layout.FORMAT_WITH_DROPPED);
    engine.recordDroppedBlocks(dropped.size());
  }
}
