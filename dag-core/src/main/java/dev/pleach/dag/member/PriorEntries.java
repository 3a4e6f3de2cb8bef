package dev.pleach.dag.member;

/**
 * Provides the causal order and the validity of the entries that are in the log when another entry
 * is applied.
 */
interface PriorEntries {
  /**
   * The context without concurrency: all earlier entries are ancestors of the entry, and the entry
   * takes effect.
   */
  PriorEntries ALL =
      new PriorEntries() {
        @Override
        public boolean isBefore(PlacedEntry earlier, PlacedEntry later) {
          return true;
        }

        @Override
        public boolean counts(PlacedEntry entry) {
          return true;
        }
      };

  /** Returns true if {@code earlier} is an ancestor of {@code later}. */
  boolean isBefore(PlacedEntry earlier, PlacedEntry later);

  /**
   * Returns true unless a more senior member concurrently revoked the permission to write this
   * entry.
   */
  boolean counts(PlacedEntry entry);
}
