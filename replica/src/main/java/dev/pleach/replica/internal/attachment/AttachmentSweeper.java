package dev.pleach.replica.internal.attachment;

import dev.pleach.dag.Digest;
import dev.pleach.port.Store;
import dev.pleach.replica.RoomUsage;
import dev.pleach.replica.internal.scheduling.BackgroundJob;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Creates the jobs that select and delete attachments. The garbage collector runs a step of such a
 * job only while the reference counts are up to date. Must be used only on the engine thread.
 */
final class AttachmentSweeper {
  /** The uptime for which an unreferenced set is retained. */
  private static final Duration GRACE_PERIOD = Duration.ofDays(1);

  /**
   * The divisor for the fraction of the limit that is freed at once, so that the store is not
   * compacted for each set.
   */
  private static final int HEADROOM_DIVISOR = 10;

  private static final int SETS_PER_STEP = 1_024;

  private record EvictionCandidate(long lastUse, Digest id) {}

  private final Store store;
  private final ChunkRefCounts refCounts;
  private final ChunkSetIndex chunkSets;
  private final Set<ChunkLease> leases;
  private final OptionalLong limit;

  AttachmentSweeper(
      Store store,
      ChunkRefCounts refCounts,
      ChunkSetIndex chunkSets,
      Set<ChunkLease> leases,
      OptionalLong limit) {
    this.store = store;
    this.refCounts = refCounts;
    this.chunkSets = chunkSets;
    this.leases = leases;
    this.limit = limit;
  }

  private BackgroundJob scanJob(BiConsumer<Digest, ChunkSetRow> visitor) {
    return BackgroundJob.scanning(
        from -> {
          List<ChunkRefCounts.Row> rows =
              refCounts.page(ChunkRefCounts.SETS, ChunkRefCounts.EMPTY_KEY, from, SETS_PER_STEP);
          rows.forEach(row -> visitor.accept(Digest.of(row.key()), ChunkSetRow.read(row.value())));
          return rows.size() < SETS_PER_STEP
              ? Optional.empty()
              : Optional.of(rows.get(rows.size() - 1).nextKey());
        });
  }

  /**
   * Returns a job that deletes sets. The condition is checked again for each set just before its
   * deletion.
   */
  private BackgroundJob deletionJob(Deque<Digest> ids, Predicate<Digest> isStillDeletable) {
    return () -> {
      Optional.ofNullable(ids.peekFirst())
          .filter(id -> !(isBeingDeleted(id) || isStillDeletable.test(id)) || deleteSome(id))
          .ifPresent(id -> ids.removeFirst());
      return !ids.isEmpty();
    };
  }

  private boolean isBeingDeleted(Digest id) {
    return refCounts.find(id).filter(set -> set.hasAnyFlag(ChunkSetRow.DELETING)).isPresent();
  }

  /** Deletes some chunks of a set, and returns true if none is left. */
  boolean deleteSome(Digest id) {
    try {
      return chunkSets.deleteSome(id);
    } finally {
      leases.stream()
          .filter(lease -> lease.id.equals(id))
          .forEach(lease -> lease.isInvalidated = true);
    }
  }

  /**
   * Returns a job that deletes unreferenced sets.
   *
   * @param isExplicit true to skip the grace period for sets whose documents have all been removed
   *     from the store
   */
  BackgroundJob deleteUnreferencedJob(boolean isExplicit) {
    Deque<Digest> ids = new ArrayDeque<>();
    return BackgroundJob.inOrder(
        List.of(
            scanJob(
                (id, set) -> {
                  if (isGarbage(id, set, isExplicit)) {
                    ids.add(id);
                  }
                }),
            deletionJob(ids, id -> isGarbage(id, isExplicit))));
  }

  /** Returns a job that deletes one set, if a periodic sweep would delete the set. */
  BackgroundJob deleteIfGarbageJob(Digest id) {
    return deletionJob(new ArrayDeque<>(List.of(id)), same -> isGarbage(id, false));
  }

  private boolean isGarbage(Digest id, boolean isExplicit) {
    return refCounts.find(id).filter(set -> isGarbage(id, set, isExplicit)).isPresent();
  }

  private boolean isGarbage(Digest id, ChunkSetRow set, boolean isExplicit) {
    if (set.hasAnyFlag(ChunkSetRow.DELETING)
        || set.hasAnyFlag(ChunkSetRow.ERASED) && set.bytes > 0) {
      return true;
    }
    if (set.hasAnyFlag(ChunkSetRow.UNFINISHED)) {
      return leases.stream().noneMatch(lease -> lease.id.equals(id));
    }
    if (set.hasAnyFlag(ChunkSetRow.RETAINED)) {
      return false;
    }
    boolean wasReferenced = set.hasAnyFlag(ChunkSetRow.WAS_REFERENCED);
    if (set.unreferencedBytes() == 0 || set.hasAnyFlag(ChunkSetRow.LOCAL_ONLY) && !wasReferenced) {
      return false;
    }
    boolean isExpired =
        isExplicit && wasReferenced && set.everReferencing == 0
            || refCounts.currentUptimeMillis() - set.idleSinceMillis >= GRACE_PERIOD.toMillis();
    return isExpired
        && !(set.hasAnyFlag(ChunkSetRow.ADOPTED)
            && refCounts.hasAny(ChunkReferrers.UNREADABLE_TABLE));
  }

  /**
   * Returns the used bytes. Data that is deleted but not yet compacted is excluded, because it
   * would otherwise cause everything else to be evicted.
   */
  private long usedBytes() {
    return Math.max(store.liveBytes().orElse(0), refCounts.totals().bytes());
  }

  boolean hasCapacityFor(long bytes) {
    return limit.isEmpty()
        || usedBytes() + bytes <= limit.getAsLong() - limit.getAsLong() / HEADROOM_DIVISOR;
  }

  /** Returns true if the limit is exceeded and some sets can be evicted. */
  boolean needsEviction() {
    return limit.isPresent()
        && refCounts.totals().fetchedBytes() > 0
        && usedBytes() > limit.getAsLong();
  }

  /**
   * Returns a job that evicts sets that other devices also have, until enough disk space is free.
   */
  BackgroundJob evictionJob() {
    List<EvictionCandidate> found = new ArrayList<>();
    Deque<Digest> ids = new ArrayDeque<>();
    BackgroundJob deleting = deletionJob(ids, this::isEvictable);
    return BackgroundJob.inOrder(
        List.of(
            scanJob(
                (id, set) -> {
                  if (set.fetchedBytes() > 0) {
                    found.add(new EvictionCandidate(set.lastUse, id));
                  }
                }),
            () -> {
              found.sort(Comparator.comparingLong(EvictionCandidate::lastUse));
              found.forEach(one -> ids.add(one.id()));
              return false;
            },
            () -> deleting.step() && (isBeingDeleted(ids.element()) || !hasCapacityFor(0))));
  }

  private boolean isEvictable(Digest id) {
    return leases.stream().noneMatch(lease -> lease.id.equals(id) && !lease.isExpired())
        && refCounts.find(id).filter(set -> set.fetchedBytes() > 0).isPresent();
  }

  RoomUsage usage() {
    ChunkRefCounts.Totals totals = refCounts.totals();
    boolean isOverLimit =
        limit.isPresent() && usedBytes() - totals.fetchedBytes() > limit.getAsLong();
    return new RoomUsage(
        store.bytes(), totals.bytes(), totals.unreferencedBytes(), limit, isOverLimit);
  }
}
