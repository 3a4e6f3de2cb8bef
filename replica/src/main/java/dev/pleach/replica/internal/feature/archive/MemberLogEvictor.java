package dev.pleach.replica.internal.feature.archive;

import dev.pleach.dag.DatabaseId;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Evicts the member logs that an export or import has used, because the periodic eviction is too
 * slow for work that visits every database. A log that other work uses meanwhile stays in memory.
 * Must be used only on the engine thread, and not during a commit.
 */
public final class MemberLogEvictor {
  /** A node with fewer private databases never has to read a log twice. */
  private static final int GENERATION_LOGS = 2_048;

  private final Consumer<DatabaseId> unloadIfUnused;
  private Set<DatabaseId> older = Set.of();
  private Set<DatabaseId> recent = new LinkedHashSet<>();

  /**
   * Creates an evictor.
   *
   * @param unloadIfUnused evicts a log unless the log was used since the previous call
   */
  public MemberLogEvictor(Consumer<DatabaseId> unloadIfUnused) {
    this.unloadIfUnused = unloadIfUnused;
  }

  /** Records that the log of a private database was used. */
  public void onUsed(DatabaseId database) {
    recent.add(database);
    if (recent.size() == GENERATION_LOGS) {
      older.stream().filter(one -> !recent.contains(one)).forEach(unloadIfUnused);
      recent.forEach(unloadIfUnused);
      older = recent;
      recent = new LinkedHashSet<>();
    }
  }
}
