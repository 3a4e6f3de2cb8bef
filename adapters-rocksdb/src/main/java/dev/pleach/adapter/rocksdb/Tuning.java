package dev.pleach.adapter.rocksdb;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.TablePropertiesCollectorFactory;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteBufferManager;

/**
 * How the engine is set up, and why.
 *
 * <ul>
 *   <li>Recovery stops at the first record that is not whole and drops all that follows, which
 *       {@link Recovery} has allowed before.
 *   <li>Checksums are verified on every read, table sizes on every open.
 *   <li>One cache bounds data, indexes, filters and what is not yet in tables. Indexes and filters
 *       are cut into small blocks: whole ones would push each other out where there are millions of
 *       documents, and each read would read a megabyte.
 *   <li>Tables with many deletions in one place are written anew soon: packing deletes a row for
 *       each block, and whoever scans there would walk over all of them each time.
 *   <li>The manifest is written anew with each change of tables, or it would keep the first and
 *       last keys of all tables that there ever were. It has some 200 bytes for a table.
 *   <li>Tables are merged in small steps, so that compacting needs little free room.
 *   <li>The oldest tables, which hold most, are compressed harder: a ninth less room.
 *   <li>What is not yet in tables has a filter too: a new document is looked for several times.
 *   <li>No more than a few background jobs: a peer shares its machine.
 * </ul>
 */
final class Tuning {
  /** What one step of merging reads, as a rule. */
  static final long MERGED_BYTES_MAX = 256 << 20;

  private static final int BLOOM_BITS_PER_KEY = 10;
  private static final double MEMTABLE_FILTER_SHARE = 0.01;
  private static final int BACKGROUND_JOBS_MAX = 2;
  private static final long LOG_FILE_BYTES_MAX = 1 << 20;
  private static final int LOG_FILES_MAX = 2;

  /** A table is written anew if of so many rows in a row so many say that something was deleted. */
  private static final int ROWS_LOOKED_AT = 4_096;

  private static final int DELETED_MIN = 2_048;

  private final RocksStoreOptions options;
  private final Natives natives;
  private final Cache cache;

  Tuning(RocksStoreOptions options, Natives natives) {
    this.options = options;
    this.natives = natives;
    this.cache = natives.add(new LRUCache(options.cacheBytes()));
  }

  DBOptions database() {
    WriteBufferManager buffers =
        natives.add(new WriteBufferManager(options.writeBufferBytes(), cache));
    Properties unnamed = new Properties(); // Java has no method for it
    unnamed.setProperty("max_manifest_space_amp_pct", "0");
    return natives
        .add(DBOptions.getDBOptionsFromProps(unnamed))
        .setMaxManifestFileSize(1)
        .setManifestPreallocationSize(0)
        .setCreateIfMissing(true)
        .setCreateMissingColumnFamilies(true)
        .setWalRecoveryMode(WALRecoveryMode.PointInTimeRecovery)
        .setRecycleLogFileNum(0)
        .setParanoidChecks(true)
        .setOpenFilesAsync(false)
        .setMaxTotalWalSize(4 * options.writeBufferBytes())
        .setWriteBufferManager(buffers)
        .setMaxBackgroundJobs(BACKGROUND_JOBS_MAX)
        .setMaxBgErrorResumeCount(0)
        .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
        .setMaxLogFileSize(LOG_FILE_BYTES_MAX)
        .setKeepLogFileNum(LOG_FILES_MAX);
  }

  List<ColumnFamilyDescriptor> families() {
    ColumnFamilyOptions family =
        natives
            .add(new ColumnFamilyOptions(clearing()))
            .setWriteBufferSize(options.writeBufferBytes())
            .setMaxCompactionBytes(MERGED_BYTES_MAX)
            .setCompressionType(CompressionType.LZ4_COMPRESSION)
            .setBottommostCompressionType(CompressionType.ZSTD_COMPRESSION)
            .setMemtablePrefixBloomSizeRatio(MEMTABLE_FILTER_SHARE)
            .setMemtableWholeKeyFiltering(true)
            .setForceConsistencyChecks(true)
            .setTableFormatConfig(tables());
    return new ArrayList<>(
        Arrays.stream(Family.values())
            .map(name -> new ColumnFamilyDescriptor(name.bytes(), family))
            .toList());
  }

  /** Only options of this kind take what has tables written anew where much was deleted. */
  private Options clearing() {
    Options options = natives.add(new Options());
    options.setTablePropertiesCollectorFactory(
        List.of(
            natives.add(
                TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(
                    ROWS_LOOKED_AT, DELETED_MIN, 0))));
    return options;
  }

  private BlockBasedTableConfig tables() {
    return new BlockBasedTableConfig()
        .setBlockCache(cache)
        .setCacheIndexAndFilterBlocks(true)
        .setCacheIndexAndFilterBlocksWithHighPriority(true)
        .setIndexType(IndexType.kTwoLevelIndexSearch)
        .setPartitionFilters(true)
        .setPinTopLevelIndexAndFilter(true)
        .setPinL0FilterAndIndexBlocksInCache(true)
        .setFilterPolicy(natives.add(new BloomFilter(BLOOM_BITS_PER_KEY)));
  }
}
