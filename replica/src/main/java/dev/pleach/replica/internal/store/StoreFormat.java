package dev.pleach.replica.internal.store;

import dev.pleach.port.StateRecord;
import dev.pleach.port.StoreException;

/**
 * The state record that says which format a store has, from format 4 on. It lies among the records
 * of scopes, which every release reads at its start, in whatever kind of store: earlier ones take
 * it for a damaged scope, and refuse the store with its name as the reason.
 */
public final class StoreFormat {
  private static final String PREFIX = StoreSchema.Records.FORMAT;
  private static final String OWN = PREFIX + "4 (this store needs a later release)";

  private StoreFormat() {}

  /** Returns what goes into each batch that releases of format 3 would misread. */
  public static StateRecord record() {
    return StateRecord.put(OWN, new byte[] {4});
  }

  /**
   * Returns true if a state record is about the format.
   *
   * @throws StoreException if it names a later one
   */
  public static boolean isNamedBy(String record) {
    if (record.startsWith(PREFIX) && !record.equals(OWN)) {
      throw new StoreException(
          "the store has the record '"
              + record
              + "', and this release reads formats up to 4: use the release that wrote it");
    }
    return record.equals(OWN);
  }
}
