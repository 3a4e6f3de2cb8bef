package dev.pleach.replica.internal.feature.attachment;

import dev.pleach.dag.Digest;
import dev.pleach.port.Store;
import dev.pleach.replica.RoomUsage;
import dev.pleach.replica.internal.kernel.scheduling.BackgroundJob;
import dev.pleach.replica.internal.kernel.store.DeletionPermit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Evicts downloaded attachments while the store exceeds its size limit, the least recently read
 * first. Caches and unreferenced downloads are deleted at once, and other downloads only with a
 * receipt. Must be used only on the engine thread.
 */
final class StorageLimit {
  /**
   * The divisor for the fraction of the limit that is freed at once, so that the store is not
   * compacted for each set.
   */
  private static final int HEADROOM_DIVISOR = 10;

  private static final int OFFERED_AT_ONCE = 64;

  private record Candidate(long lastUse, Digest id) {}

  private final Store store;
  private final ChunkRefCounts refCounts;
  private final AttachmentSweeper sweeper;
  private final StoredCopies copies;
  private final Function<BackgroundJob, CompletableFuture<Void>> jobs;
  private final Function<List<StoredCopy>, CompletableFuture<DeletionPermit.Receipt>> receipts;
  private final OptionalLong limit;

  /** The attachments for which no holder has given a receipt since the last {@link #retry}. */
  private final Set<Digest> refused = new HashSet<>();

  private boolean mayHaveCandidates = true;

  /**
   * Creates the component.
   *
   * @param jobs runs each step of a job while the reference counts are up to date
   * @param receipts asks the other holders to keep some attachments
   */
  StorageLimit(
      Store store,
      ChunkRefCounts refCounts,
      AttachmentSweeper sweeper,
      StoredCopies copies,
      Function<BackgroundJob, CompletableFuture<Void>> jobs,
      Function<List<StoredCopy>, CompletableFuture<DeletionPermit.Receipt>> receipts,
      OptionalLong limit) {
    this.store = store;
    this.refCounts = refCounts;
    this.sweeper = sweeper;
    this.copies = copies;
    this.jobs = jobs;
    this.receipts = receipts;
    this.limit = limit;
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

  boolean isExceeded() {
    return limit.isPresent() && usedBytes() > limit.getAsLong();
  }

  /** Returns true if the limit is exceeded, and an eviction may free space. */
  boolean needsEviction() {
    return mayHaveCandidates && isExceeded();
  }

  /** Returns true if the limit is exceeded because receipts are missing. */
  boolean lacksReceipts() {
    return !refused.isEmpty() && isExceeded();
  }

  /** Records that a download has been stored, or has lost its lease or a reference. */
  void onDownloadChanged() {
    mayHaveCandidates = true;
  }

  /** Lets the next eviction ask for the refused attachments again. */
  void retry() {
    refused.clear();
    mayHaveCandidates = true;
  }

  /** Deletes the downloads that need no receipt, and completes with the remaining candidates. */
  CompletableFuture<Deque<StoredCopy>> evictCaches() {
    mayHaveCandidates = false;
    List<Candidate> found = new ArrayList<>();
    Map<Digest, StoredCopy> needed = new HashMap<>();
    Deque<Digest> unneeded = new ArrayDeque<>();
    Deque<StoredCopy> remaining = new ArrayDeque<>();
    Map<Digest, Integer> referencing = new HashMap<>();
    BackgroundJob findCopies = copies.visitUncachedJob(copy -> needed.putIfAbsent(copy.id(), copy));
    BackgroundJob deleting =
        sweeper.deletionJob(
            unneeded, id -> permitWithoutReceipt(id, referencing.getOrDefault(id, 0)));
    return jobs.apply(
            BackgroundJob.inOrder(
                List.of(
                    sweeper.scanJob(
                        (id, set) -> {
                          if (set.isDownload()) {
                            found.add(new Candidate(set.lastUse, id));
                            referencing.put(id, set.everReferencing);
                          }
                        }),
                    () -> !found.isEmpty() && findCopies.step(),
                    () -> {
                      found.sort(Comparator.comparingLong(Candidate::lastUse));
                      for (Candidate one : found) {
                        Optional.ofNullable(needed.get(one.id()))
                            .ifPresentOrElse(remaining::add, () -> unneeded.add(one.id()));
                      }
                      return false;
                    },
                    () ->
                        deleting.step()
                            && (sweeper.isBeingDeleted(unneeded.element()) || !hasCapacityFor(0)))))
        .thenApply(_ -> remaining);
  }

  /**
   * A set may have been confirmed or referenced since the scan, and then waits for the next scan.
   */
  private Optional<DeletionPermit> permitWithoutReceipt(Digest id, int referencingAtScan) {
    return findEvictable(id)
        .filter(
            set ->
                !set.isReferenced()
                    || (!set.hasAnyFlag(ChunkSetRow.CONFIRMED)
                        && set.everReferencing <= referencingAtScan))
        .map(
            set ->
                set.isReferenced()
                    ? DeletionPermit.WithoutReceipt.CACHE
                    : DeletionPermit.WithoutReceipt.UNUSED);
  }

  /** The {@link HistoryEvictor} evicts an unread copy, so that this device stays responsible. */
  private Optional<ChunkSetRow> findEvictable(Digest id) {
    return refCounts
        .find(id)
        .filter(set -> set.isDownload() && !set.isUnreadCopy() && !sweeper.isLeased(id));
  }

  /** Asks for receipts, and deletes the accepted candidates until enough space is free. */
  CompletableFuture<Void> evictWithReceipts(Deque<StoredCopy> candidates) {
    List<StoredCopy> batch = new ArrayList<>();
    long bytes = 0;
    while (!candidates.isEmpty() && batch.size() < OFFERED_AT_ONCE && !hasCapacityFor(-bytes)) {
      StoredCopy next = candidates.removeFirst();
      if (!refused.contains(next.id()) && findEvictable(next.id()).isPresent()) {
        batch.add(next);
        bytes += next.attachment().bytes();
      }
    }
    if (batch.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    List<Digest> ids = batch.stream().map(StoredCopy::id).toList();
    return copies
        .offerDuring(ids, () -> receipts.apply(batch).thenCompose(receipt -> delete(ids, receipt)))
        .thenCompose(_ -> evictWithReceipts(candidates));
  }

  private CompletableFuture<Void> delete(List<Digest> offered, DeletionPermit.Receipt receipt) {
    Deque<Digest> accepted = new ArrayDeque<>();
    offered.forEach(id -> (receipt.content().contains(id) ? accepted : refused).add(id));
    return jobs.apply(sweeper.deletionJob(accepted, id -> findEvictable(id).map(_ -> receipt)));
  }

  RoomUsage usage() {
    ChunkRefCounts.Totals totals = refCounts.totals();
    boolean isOverLimit =
        lacksReceipts()
            || (limit.isPresent() && usedBytes() - totals.fetchedBytes() > limit.getAsLong());
    return new RoomUsage(
        store.bytes(),
        totals.bytes(),
        totals.unreferencedBytes(),
        refCounts.historyBytes(),
        limit,
        isOverLimit);
  }
}
