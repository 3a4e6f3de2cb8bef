package dev.pleach.replica.internal.kernel.store;

import dev.pleach.port.StateRecord;
import dev.pleach.port.StateStore;
import dev.pleach.port.StoreException;

/**
 * Writes and checks the state record that identifies the store format, from format 4 on. The record
 * is stored among the records of scopes, which every release reads at startup from every kind of
 * store. An earlier release treats the record as a corrupt scope, and refuses to open the store
 * with an error that quotes the record's name.
 */
public final class StoreFormat {
  /**
   * The version of the read semantics. Increment it whenever a release interprets stored documents
   * differently, so that views are rebuilt and rights are evaluated again.
   */
  public static final int SEMANTICS_VERSION = 11;

  private static final String PREFIX = StoreSchema.Records.FORMAT;
  private static final String WITH_PACKS = PREFIX + "4 (this store needs a later release)";
  private static final String WITH_STUBS = PREFIX + "5 (this store needs a later release)";

  private static final String WITH_SMALL_DOCUMENTS =
      PREFIX + "6 (this store needs a later release)";

  private static final String WITH_CHECKPOINTS = PREFIX + "7 (this store needs a later release)";

  private StoreFormat() {}

  /**
   * Returns the record to include in every batch that stores a checkpoint or a pack summary.
   * Earlier releases would not delete these rows.
   */
  public static StateRecord checkpointRecord() {
    return StateRecord.put(WITH_CHECKPOINTS, new byte[] {7});
  }

  /** Returns the record to include in every batch that releases of format 3 would misread. */
  public static StateRecord record() {
    return StateRecord.put(WITH_PACKS, new byte[] {4});
  }

  /** Returns the record to include in every batch that stores a stub. */
  static StateRecord stubRecord() {
    return StateRecord.put(WITH_STUBS, new byte[] {5});
  }

  /** Returns the record to include in the batch that stores the first small document. */
  static StateRecord smallDocumentRecord() {
    return StateRecord.put(WITH_SMALL_DOCUMENTS, new byte[] {6});
  }

  /** Returns true if a store may contain stubs. */
  static boolean mayHaveStubs(StateStore states) {
    return states.get(WITH_STUBS).isPresent();
  }

  /**
   * Returns true if a state record is the format record.
   *
   * @throws StoreException if the record specifies a later format
   */
  public static boolean isFormatRecord(String record) {
    boolean isKnown =
        record.equals(WITH_PACKS)
            || record.equals(WITH_STUBS)
            || record.equals(WITH_SMALL_DOCUMENTS)
            || record.equals(WITH_CHECKPOINTS);
    if (record.startsWith(PREFIX) && !isKnown) {
      throw new StoreException(
          "the store has the record '"
              + record
              + "', and this release reads formats up to 7: use the release that wrote it");
    }
    return isKnown;
  }
}
