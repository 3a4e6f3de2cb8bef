package dev.pleach.replica.internal.upgrade;

/** The names of the tables and state records that only formats 1 to 7 have. */
public final class FormerSchema {
  /** The table of the blocks of forks that format 1 has excluded. */
  public static final String EXCLUDED_BLOCKS = "outseq";

  /** The table of the blocks that excluded blocks were missing. */
  public static final String MISSING_BLOCKS = "lacked";

  /** The table of the past states of documents. */
  public static final String PAST_STATES = "past";

  /** The table of the merged states of long documents. */
  public static final String SNAPSHOTS = "shown";

  /** The prefix of the records with the proofs of forks. */
  public static final String FORK_PROOFS = "proof/";

  /** The record that exists after all documents were checked for packing. */
  public static final String ALL_PACKED = "packed";

  /** The record with the progress of the conversion to small documents, which is 01 at its end. */
  public static final String CONVERTED = "converted";

  /** The record with the commit up to which all purge records are known to be indexed. */
  public static final String INDEXED_PURGES = "purges-indexed";

  private FormerSchema() {}
}
