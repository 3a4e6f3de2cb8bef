package dev.pleach.replica.internal.feature.purge;

/** Selects the values that a purge blanks. */
sealed interface PurgeGoal {
  /** Blanks all dead values. */
  record Everything() implements PurgeGoal {}

  /**
   * Blanks the values that were already dead at a time.
   *
   * @param limitMillis the time on the {@link RetentionClock}
   */
  record Expired(long limitMillis, boolean includesSmallValues) implements PurgeGoal {}

  /**
   * Repeats this device's last purge of a document: blanks the values that were already dead at the
   * heads of that purge.
   */
  record Repetition() implements PurgeGoal {}

  /**
   * Blanks nothing new, but replaces records that contain a value that a concurrent record has
   * blanked.
   */
  record Consolidation() implements PurgeGoal {}

  /**
   * Blanks nothing, but repeats the rows of revoked records that this device has compared with
   * their originals. This goal needs no admin.
   */
  record Attestation() implements PurgeGoal {}
}
