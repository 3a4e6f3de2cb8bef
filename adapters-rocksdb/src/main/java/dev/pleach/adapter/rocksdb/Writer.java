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
import dev.pleach.port.support.StoreTables;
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
 * Compares the heads of a batch and writes it in one atomic, forced write, one batch at a time.
 *
 * <p>After a failed write nothing is known of what reached the disk, and the system may have
 * dropped the pages that it could not write; so the store stays read-only until it is opened again,
 * and nothing is retried.
 */
final class Writer {
  private static final Logger LOG = LoggerFactory.getLogger(Writer.class);

  private final Engine engine;
  private final HeadStore heads;
  private final WallClock clock;

  /** Fair, since whoever commits on and on would keep the others out. */
  private final Lock turn = new ReentrantLock(true);

  private volatile @Nullable StoreException failure;

  private volatile Garbage garbage;

  Writer(Engine engine, HeadStore heads, WallClock clock) {
    this.engine = engine;
    this.heads = heads;
    this.clock = clock;
    this.garbage = storedGarbage(engine);
  }

  /** A record that cannot be read keeps nobody from the rest of the store. */
  private static Garbage storedGarbage(Engine engine) {
    try {
      return engine
          .get(Family.DEFAULT, Garbage.KEY, () -> "the record of garbage")
          .map(Garbage::read)
          .orElse(Garbage.NONE);
    } catch (StoreException e) {
      LOG.warn("{}", e.getMessage());
      return Garbage.NONE;
    }
  }

  /** Returns what the batches left that were written until now. */
  Garbage garbage() {
    return garbage;
  }

  /** Throws if a write has failed. */
  void requireWritable() {
    StoreException failed = failure;
    if (failed != null) {
      throw new StoreException(String.valueOf(failed.getMessage()), failed);
    }
  }

  /** Writes down that garbage is gone; what is left came after a time of day. */
  void cleared(Garbage gone, long beganMillis) {
    turn.lock();
    try (WriteBatch records = new WriteBatch()) {
      requireWritable();
      Garbage left = new Garbage(beganMillis, garbage.bytes() - gone.bytes());
      engine.put(records, Family.DEFAULT, Garbage.KEY, left.value());
      engine.write(records);
      garbage = left;
    } catch (RocksDBException e) {
      throw turnReadOnly(e);
    } finally {
      turn.unlock();
    }
  }

  boolean hasFailed() {
    return failure != null;
  }

  CommitResult commit(Batch batch) {
    turn.lock();
    try (WriteBatch records = new WriteBatch()) {
      requireWritable();
      for (HeadMove move : batch.headMoves()) {
        Frontier actual = heads.heads(move.document());
        if (!actual.equals(move.expected())) {
          return new CommitResult.HeadsMoved(move.document(), actual);
        }
      }
      add(records, batch);
      Garbage more = addGarbage(records, batch);
      if (records.count() > 0) {
        engine.write(records);
      }
      garbage = more;
      return new CommitResult.Committed();
    } catch (RocksDBException e) {
      throw turnReadOnly(e);
    } finally {
      turn.unlock();
    }
  }

  private StoreException turnReadOnly(RocksDBException e) {
    StoreException readOnly =
        new StoreException(
            ("the store in %s is read-only since a write failed (%s): free space or mend the"
                    + " disk, then open it again")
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

  private Garbage addGarbage(WriteBatch records, Batch batch) throws RocksDBException {
    long bytes = Garbage.bytesOf(batch);
    if (bytes == 0) {
      return garbage;
    }
    Garbage more = garbage.plus(bytes, clock.millis());
    engine.put(records, Family.DEFAULT, Garbage.KEY, more.value());
    return more;
  }

  /** Leaves out unsigned blocks that are here, so that a signature that is there stays. */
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
    } catch (CorruptDataException e) {
      return false; // overwriting it is the repair
    }
  }

  /** Builds that look for every block under its own name must not open the store any more. */
  private void drop(WriteBatch records, List<Cid> dropped) throws RocksDBException {
    for (Cid cid : dropped) {
      engine.put(records, Family.BLOCKS, Layout.blockKey(cid), Optional.empty());
    }
    Format.write(engine, records, Layout.FORMAT_WITH_DROPPED);
    engine.noteDropped(dropped.size());
  }
}
