package dev.pleach.test.model;

import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Lists the features and faults from which a scenario randomly selects three to six. */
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
  /**
   * Follows each collection with a subscriber, a watch, a live list and the change feed, and
   * empties the document caches at random.
   */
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
  EXPRESSIONS,
  /** Syncs after each call, and compares all devices with a plain map. */
  SEQUENTIAL,
  /** Keeps the devices connected, so that edits overlap with the sync. */
  ONLINE,
  UPSERTS,
  REPLACEMENTS,
  MARKS,
  /** Adds a member that forwards data which it cannot read. */
  RELAY,
  /** Gives members several devices. */
  OWN_DEVICES,
  /** Lets admins change roles. */
  ADMINS,
  /** Restricts replicators to one direction or one collection. */
  REPLICATORS,
  WRITE_RULES,
  WAITS,
  /** Lets a store write a batch and then throw. */
  IN_DOUBT_COMMITS,
  BANDWIDTH,
  /** Changes the stored rules of an additional collection, and writes in that collection. */
  STORED_RULES,
  /** Lets admins add devices to members with {@code inviteDevice}. */
  ADDED_DEVICES,
  /** Signs devices out, and signs them in again for any member. */
  SIGN_OUTS,
  /** Lets admins and members remove devices, which may join again. */
  DEVICE_REMOVALS,
  /** Lets members leave or lower their own role. */
  LEAVING,
  /** Joins with the recovery link. */
  RECOVERY,
  /** Adds a host that cannot read and has enough quota, with which devices sync briefly. */
  PRIVATE_HOST,
  /** Restores, empties and replaces the private host. */
  HOST_LOSS,
  /** Stops all devices for days or weeks, so that invites expire. */
  LONG_PAUSES,
  /** Lets new devices of a private database use their invites at a later step. */
  DELAYED_JOINS,
  /** Lets new devices join a private database only through the folder. */
  FOLDER_JOINS,
  /** Gives all devices but the first a storage limit. Devices open attachments and free space. */
  STORAGE_LIMITS,
  /** Changes the patterns of a device, also around a leave or a restore, and then evicts. */
  SELECTIONS,
  /**
   * Adds a member with two phones. A thief takes one phone, and goes on using the phone while the
   * member and the admins remove the phone.
   */
  THEFT,
  /** Lets subscribers scan the private host. Needs {@link #SCANS}. */
  HOST_SCANS,
  /** The owner adds the recovery link after the first members have joined. */
  LATE_LINK;

  /** The features that a scenario with scans needs. */
  static final Set<Feature> SCANS = EnumSet.of(HOST_SCANS, SUBSCRIPTIONS, PRIVATE_HOST);

  /** The features with which a device may store the last copy of data that it does not want. */
  static final Set<Feature> STORAGE = EnumSet.of(STORAGE_LIMITS, SELECTIONS);

  /** The features with which the tester checks whether invites admit their devices. */
  static final Set<Feature> JOINS = EnumSet.range(LONG_PAUSES, FOLDER_JOINS);

  /** The features of docs/how-to/accounts.md, which use a private database. */
  static final Set<Feature> ACCOUNTS = EnumSet.range(ADDED_DEVICES, PRIVATE_HOST);

  /** The features with which a device cannot always sync, or no device keeps all documents. */
  private static final Set<Feature> NOT_SEQUENTIAL =
      EnumSet.of(
          ONLINE,
          FULL_DISK,
          REPLICATORS,
          MEMBERS,
          ADMINS,
          DROP_COLLECTION,
          DROP_EVERYWHERE,
          ERASE_COLLECTION,
          ADDED_DEVICES,
          SIGN_OUTS,
          DEVICE_REMOVALS,
          LEAVING,
          RECOVERY,
          PRIVATE_HOST,
          HOST_LOSS,
          LONG_PAUSES,
          DELAYED_JOINS,
          FOLDER_JOINS,
          STORAGE_LIMITS,
          SELECTIONS,
          THEFT,
          HOST_SCANS);

  boolean isCompatibleWith(Feature other) {
    return !(this == SEQUENTIAL && NOT_SEQUENTIAL.contains(other))
        && !(other == SEQUENTIAL && NOT_SEQUENTIAL.contains(this));
  }

  /** Parses names that are joined by {@code +}. */
  static Set<Feature> parse(String names) {
    Set<Feature> features = EnumSet.noneOf(Feature.class);
    Stream.of(names.split("\\+", -1)).map(Feature::named).forEach(features::add);
    if (features.contains(SEQUENTIAL) && !Collections.disjoint(features, NOT_SEQUENTIAL)) {
      throw new IllegalArgumentException("SEQUENTIAL cannot be combined with " + NOT_SEQUENTIAL);
    }
    return features;
  }

  static Optional<Set<Feature>> fromProperty(String property) {
    return Optional.ofNullable(System.getProperty(property)).map(Feature::parse);
  }

  private static Feature named(String name) {
    return Stream.of(values())
        .filter(one -> one.name().equalsIgnoreCase(name))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "unknown feature '"
                        + name
                        + "'; join names from "
                        + List.of(values())
                        + " with +"));
  }
}
