package dev.pleach.replica.internal.upgrade;

import dev.pleach.port.KeyStore;
import dev.pleach.port.StateRecord;
import dev.pleach.port.StateStore;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.port.Ticker;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.internal.engine.Engine;
import dev.pleach.replica.internal.kernel.scheduling.JobRunner;
import dev.pleach.replica.internal.kernel.store.StoreFormat;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts a store to the current format when a replica opens the store.
 *
 * <p>The upgrade has two parts. {@link #run} converts the rows that the engine could not read, and
 * ends before the engine starts. {@link #continueInBackground} then only reduces the size of the
 * documents. Each unfinished part has a state record, so the next start continues after a kill.
 */
public final class StoreUpgrade {
  private static final Logger LOG = LoggerFactory.getLogger(StoreUpgrade.class);

  /** The state record that exists while {@link #run} has not converted all rows. */
  private static final String UNFINISHED = StoreSchema.Records.UPGRADE + "rows";

  /** The format record of format 5 was written with each stub. */
  static final String FORMER_STUB_RECORD = StoreFormat.recordName(5);

  private static final int FIRST_FORMAT_WITH_RECORD = 4;
  private static final Duration LOG_INTERVAL = Duration.ofSeconds(2);

  /** The delay lets a program start before the background work competes for the disk. */
  private static final Duration BACKGROUND_DELAY = Duration.ofSeconds(10);

  /**
   * One step of the upgrade. After a kill, all steps run again. A step must therefore skip the rows
   * that it has already converted.
   *
   * @param subject the data that the step converts, for the log
   */
  private record Conversion(String subject, Consumer<UpgradeStore> action) {}

  private StoreUpgrade() {}

  /** Returns the steps in their order. Each step sees the writes of the steps before it. */
  private static List<Conversion> conversions(ReplicaPorts ports) {
    KeyStore keys = ports.keys();
    return List.of(
        new Conversion("rows of documents", ShortRows::convert),
        new Conversion("forked documents", ExcludedBlocks::restore),
        new Conversion("former states of documents", ObsoleteRows::deleteStates),
        new Conversion("views", ObsoleteRows::deleteViews),
        new Conversion("purge records", PurgeRecordIndexer::run),
        new Conversion("settings and caches", ShortRecords::convert),
        new Conversion("joins", store -> JoinConfirmations.convert(store, keys)),
        new Conversion("sync state", store -> UnprovenSyncState.convert(store, keys)),
        new Conversion("logs in storages", StorageRows::convert));
  }

  /**
   * Converts a store of an earlier format, or writes the format record of a new store. Must run
   * before anything else uses the store.
   *
   * @throws StoreException if the store has a later format, in which case nothing is written
   */
  public static void run(ReplicaPorts ports) {
    Store source = ports.store();
    if (isCurrent(source.states())) {
      return;
    }
    List<Conversion> conversions = conversions(ports);
    Progress progress = new Progress(ports.ticker(), conversions);
    UpgradeStore store = new UpgradeStore(source, firstRecords(source.states()), progress::onRow);
    boolean hasDocuments = store.hasRows(StoreSchema.Tables.COMMIT_SEQUENCE);
    if (hasDocuments) {
      progress.isLogged = true;
      LOG.info("upgrading the store to format {}", StoreFormat.VERSION);
    }
    for (Conversion conversion : conversions) {
      progress.onNextStep();
      conversion.action().accept(store);
      store.flush();
    }
    List<StateRecord> last = new ArrayList<>();
    last.addAll(HistoryPacker.plan(store));
    last.addAll(SmallDocumentConverter.plan(store));
    last.add(StateRecord.delete(UNFINISHED));
    store.writeAtomically(last, List.of());
    store.flush();
    if (hasDocuments) {
      LOG.info("the store has format {} now", StoreFormat.VERSION);
    }
  }

  /** Schedules the unfinished background work of an upgrade. Must run on the engine thread. */
  public static void continueInBackground(Engine engine) {
    StateStore states = engine.localStore().store().states();
    if (HistoryPacker.isPlanned(states)) {
      var packer = new HistoryPacker(engine.localStore(), engine.compactor());
      engine.jobs().register(JobRunner.Policy.THROTTLED, packer).startAfter(BACKGROUND_DELAY);
    }
    if (SmallDocumentConverter.isPlanned(states)) {
      var converter =
          new SmallDocumentConverter(engine.localStore().store(), engine.views()::keyPrefixes);
      engine.jobs().register(JobRunner.Policy.THROTTLED, converter).startAfter(BACKGROUND_DELAY);
    }
  }

  /**
   * Returns a store whose documents can be read in the current format, without changing the given
   * store. The result is only for an integrity check, because its other records are not converted.
   *
   * @throws StoreException if the store has a later format
   */
  public static Store viewForCheck(Store store) {
    return isCurrent(store.states()) ? store : new ShortRows.PaddedStore(store);
  }

  private static boolean isCurrent(StateStore states) {
    List<String> found = new ArrayList<>();
    states.forEach(StoreSchema.Records.FORMAT, (name, _) -> found.add(name));
    boolean hasCurrentRecord = found.remove(StoreFormat.RECORD);
    found.removeAll(formerFormatRecords());
    if (!found.isEmpty()) {
      throw new StoreException(
          "the store has the record '"
              + found.get(0)
              + "', and this release reads formats up to "
              + StoreFormat.VERSION
              + ": use the release that wrote it");
    }
    return hasCurrentRecord && states.get(UNFINISHED).isEmpty();
  }

  private static List<String> formerFormatRecords() {
    List<String> names = new ArrayList<>();
    for (int format = FIRST_FORMAT_WITH_RECORD; format < StoreFormat.VERSION; format++) {
      names.add(StoreFormat.recordName(format));
    }
    return names;
  }

  /** Returns the records that replace the former format records. */
  private static List<StateRecord> firstRecords(StateStore states) {
    List<StateRecord> records = new ArrayList<>();
    records.add(StateRecord.put(StoreFormat.RECORD, new byte[] {StoreFormat.VERSION}));
    records.add(StateRecord.put(UNFINISHED, new byte[0]));
    if (states.get(FORMER_STUB_RECORD).isPresent()) {
      records.add(StateRecord.put(StoreSchema.Records.HAS_STUBS, new byte[] {1}));
    }
    formerFormatRecords().stream()
        .filter(name -> states.get(name).isPresent())
        .forEach(name -> records.add(StateRecord.delete(name)));
    return records;
  }

  /** Logs the progress of a long upgrade at intervals. */
  private static final class Progress {
    private final Ticker ticker;
    private final List<Conversion> conversions;

    /** False for a new store, which has nothing to upgrade even on a slow machine. */
    private boolean isLogged;

    private long loggedNanos;
    private int step;
    private long rows;

    Progress(Ticker ticker, List<Conversion> conversions) {
      this.ticker = ticker;
      this.conversions = conversions;
      this.loggedNanos = ticker.nanos();
    }

    void onNextStep() {
      step++;
      rows = 0;
    }

    void onRow() {
      rows++;
      long now = ticker.nanos();
      if (isLogged && now - loggedNanos >= LOG_INTERVAL.toNanos()) {
        loggedNanos = now;
        LOG.info(
            "upgrading the store: step {} of {} ({}), {} rows so far",
            step,
            conversions.size(),
            conversions.get(step - 1).subject(),
            rows);
      }
    }
  }
}
