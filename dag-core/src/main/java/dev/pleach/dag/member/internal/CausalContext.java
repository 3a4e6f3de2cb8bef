package dev.pleach.dag.member.internal;

/**
 * Provides the causal order and the validity of the entries that are in the log when another entry
 * is applied.
 */
interface CausalContext {
  /**
   * The context without concurrency: all earlier entries are ancestors of the entry, and the entry
   * takes effect.
   */
  CausalContext SEQUENTIAL =
      new CausalContext() {
        @Override
        public boolean happenedBefore(EntryNode earlier, EntryNode later) {
          return true;
        }

        @Override
        public boolean takesEffect(EntryNode entry) {
          return true;
        }
      };

  /** Returns true if {@code earlier} is an ancestor of {@code later}. */
  boolean happenedBefore(EntryNode earlier, EntryNode later);

  /**
   * Returns true unless a more senior member concurrently revoked the permission to write this
   * entry.
   */
  boolean takesEffect(EntryNode entry);

  /** Returns true if an entry has no effect only because members have given up their own rights. */
  default boolean isVoidedVoluntarily(EntryNode entry) {
    return false;
  }

  /**
   * Returns true if a concurrent entry has taken the role of an admin from the author of an entry.
   */
  default boolean isAuthorDemoted(EntryNode entry) {
    return false;
  }
}
