package dev.pleach.replica.internal.kernel.store;

/** The versions of the store format and of the interpretation of stored documents. */
public final class StoreFormat {
  /** The number of the store format that this release writes. */
  public static final int VERSION = 8;

  /**
   * The version of the read semantics. Increment it whenever a release interprets stored documents
   * differently, so that views are rebuilt and rights are evaluated again.
   */
  public static final int SEMANTICS_VERSION = 11;

  /** The name of the state record that every store of this format has. */
  public static final String RECORD = recordName(VERSION);

  private StoreFormat() {}

  /**
   * Returns the name of the state record that identifies a format. The record is stored among the
   * records of scopes, which every release reads at its start. An earlier release therefore refuses
   * the store with an error that quotes this name.
   */
  public static String recordName(int format) {
    return StoreSchema.Records.FORMAT + format + " (this store needs a later release)";
  }
}
