package dev.pleach.replica.internal.store;

import dev.pleach.port.StateRecord;
import dev.pleach.port.StoreException;

/**
 * Writes and checks the state record that identifies the store format, from format 4 on. The record
 * is stored among the records of scopes, which every release reads at startup from every kind of
 * store. An earlier release treats the record as a corrupt scope, and refuses to open the store
 * with an error that quotes the record's name.
 */
public final class StoreFormat {
  private static final String PREFIX = StoreSchema.Records.FORMAT;
  private static final String CURRENT = PREFIX + "4 (this store needs a later release)";

  private StoreFormat() {}

  /** Returns the record to include in every batch that releases of format 3 would misread. */
  public static StateRecord record() {
    return StateRecord.put(CURRENT, new byte[] {4});
  }

  /**
   * Returns true if a state record is the format record.
   *
   * @throws StoreException if the record specifies a later format
   */
  public static boolean isFormatRecord(String record) {
    if (record.startsWith(PREFIX) && !record.equals(CURRENT)) {
      throw new StoreException(
          "the store has the record '"
              + record
              + "', and this release reads formats up to 4: use the release that wrote it");
    }
    return record.equals(CURRENT);
  }
}
