package dev.pleach.adapter.rocksdb;

import dev.pleach.port.Batch;
import dev.pleach.port.BlockStore;
import dev.pleach.port.CommitResult;
import dev.pleach.port.HeadStore;
import dev.pleach.port.IndexStore;
import dev.pleach.port.Scheduler;
import dev.pleach.port.StateStore;
import dev.pleach.port.Store;
import dev.pleach.port.WallClock;
import dev.pleach.port.support.internal.StoreTables;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@link Store} on one {@link RocksEngine}. Reads go directly to the engine, and commits
 * go through the {@link BatchWriter}.
 */
final class RocksStore implements Store {
  private static final Logger LOG = LoggerFactory.getLogger(RocksStore.class);

  private final RocksEngine engine;
  private final StoreTables<Family> tables;
  private final BatchWriter writer;
  private final Compactor compactor;

  RocksStore(RocksEngine engine) {
    this(
        engine,
        Scheduler.onOwnThread("pleach-compaction", e -> LOG.error("compaction failed", e)),
        WallClock.system());
  }

  /**
   * Creates a store that runs automatic compaction on the given scheduler, timed by the given
   * clock.
   */
  RocksStore(RocksEngine engine, Scheduler scheduler, WallClock clock) {
    this.engine = engine;
    this.tables = new StoreTables<>(engine, Family.HEADS, Family.INDEXES, Family.STATES);
    this.writer = new BatchWriter(engine, tables, clock);
    this.compactor = new Compactor(engine, writer, scheduler, clock);
    compactor.scheduleCheckIfNeeded();
  }

  void disableAutoCompaction() {
    compactor.stopAutoCompaction();
  }

  @Override
  public CommitResult commit(Batch batch) {
    CommitResult result = engine.whileOpen(() -> writer.commit(batch));
    compactor.scheduleCheckIfNeeded();
    return result;
  }

  @Override
  public void compact() {
    compactor.compact();
  }

  @Override
  public OptionalLong bytes() {
    return OptionalLong.of(engine.whileOpen(engine.rewriter()::bytes));
  }

  @Override
  public OptionalLong liveBytes() {
    long recordBytes = engine.whileOpen(engine.rewriter()::bytesOfRecords);
    return OptionalLong.of(Math.max(0, recordBytes - writer.garbage().bytes()));
  }

  @Override
  public BlockStore blocks() {
    return new RocksBlocks(engine);
  }

  @Override
  public HeadStore heads() {
    return tables;
  }

  @Override
  public IndexStore indexes() {
    return tables;
  }

  @Override
  public StateStore states() {
    return tables;
  }

  /**
   * Closes the store after all reads have finished. A scan visitor of this store must therefore not
   * call this method.
   */
  @Override
  public void close() {
    compactor.close();
    engine.close(!writer.hasFailed());
  }
}
