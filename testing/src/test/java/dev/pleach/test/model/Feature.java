package dev.pleach.test.model;

import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Stream;

/** Lists the features and faults from which a scenario randomly selects three or four. */
enum Feature {
  OPERATORS,
  DELETE,
  TEXTS,
  TREES,
  TRANSACTIONS,
  UNDO,
  /** Begins with documents that lack the counter, so that the first increment creates it. */
  MISSING_COUNTER,
  ERASE,
  /** Erases an id that the device does not have. */
  BLIND_ERASE,
  PURGE,
  DROP_COLLECTION,
  DROP_EVERYWHERE,
  ERASE_COLLECTION,
  PARTIAL_DEVICE,
  /** Lets any device store only some documents of a collection, and fetch or query the others. */
  SUBSCRIPTIONS,
  /** Uses a private database, and changes roles and removes members. */
  MEMBERS,
  SCHEMAS,
  INDEXES,
  LIVE_QUERIES,
  ATTACHMENTS,
  BACKUPS,
  FOLDER,
  HOSTING,
  LATE_JOINERS,
  COPIED_STORES,
  SNAPSHOTS,
  CRASHES,
  FULL_DISK,
  CLOCKS,
  FRAME_LOSS,
  /** Purges in the background, on several devices at once. */
  RETENTION,
  /** Makes other calls while a call of several tasks runs. */
  LARGE_CALLS,
  /** Restarts devices on a store without small documents, which the engine then converts. */
  OLD_FORMAT,
  /** Resolves the conflicts of one field with a handler on every device. */
  CONFLICT_HANDLER,
  /** Deletes the database from a device, which then joins again. */
  DELETE_DATABASE,
  /** Reverts an earlier update of any device. */
  REVERT,
  /** Mixes decimals into the sums, the balances and the operators. */
  DECIMALS,
  /** Updates by pipelines, subscribes with expressions, and compares a report with a scan. */
  EXPRESSIONS;

  /** Parses names that are joined by {@code +}. */
  static Set<Feature> parse(String names) {
    Set<Feature> features = EnumSet.noneOf(Feature.class);
    Stream.of(names.split("\\+", -1)).map(Feature::valueOf).forEach(features::add);
    return features;
  }
}
