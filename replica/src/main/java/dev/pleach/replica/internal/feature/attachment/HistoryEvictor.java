package dev.pleach.replica.internal.feature.attachment;

import dev.pleach.dag.Digest;
import dev.pleach.dag.ScopeId;
import dev.pleach.replica.internal.kernel.scheduling.BackgroundJob;
import dev.pleach.replica.internal.kernel.store.DeletionPermit;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Evicts the attachments that only the histories of documents reference, with a receipt of a host
 * or a remote storage. Databases have different hosts, so an attachment needs a receipt for each
 * scope that references it. A device that downloads all attachments, such as a node, evicts none,
 * so that its backups need no connection. Must be used only on the engine thread.
 */
final class HistoryEvictor {
  /** The uptime for which an undo needs no download. */
  private static final Duration GRACE_PERIOD = Duration.ofMinutes(10);

  private final ChunkRefCounts refCounts;
  private final AttachmentSweeper sweeper;
  private final AttachmentInventory inventory;
  private final StoredCopies copies;
  private final OffloadedAttachments offloaded;
  private final Function<BackgroundJob, CompletableFuture<Void>> jobs;
  private final ReceiptRequests receipts;

  private CompletableFuture<Boolean> last = CompletableFuture.completedFuture(false);

  /**
   * Creates the component.
   *
   * @param jobs runs each step of a job while the reference counts are up to date
   */
  HistoryEvictor(
      ChunkRefCounts refCounts,
      AttachmentSweeper sweeper,
      AttachmentInventory inventory,
      StoredCopies copies,
      Function<BackgroundJob, CompletableFuture<Void>> jobs,
      ReceiptRequests receipts) {
    this.refCounts = refCounts;
    this.sweeper = sweeper;
    this.inventory = inventory;
    this.copies = copies;
    this.offloaded = inventory.offloaded();
    this.jobs = jobs;
    this.receipts = receipts;
  }

  /**
   * Starts an eviction after the running one. Completes with true if a later eviction may free more
   * space, even without a further commit or connection.
   *
   * @param isExplicit true to skip the grace period; otherwise a running eviction suffices
   */
  CompletableFuture<Boolean> evict(boolean isExplicit) {
    if (isExplicit || last.isDone()) {
      last =
          last.exceptionally(_ -> false)
              .thenCompose(
                  _ ->
                      inventory.prefetches() || refCounts.historyBytes() == 0
                          ? CompletableFuture.completedFuture(false)
                          : new Eviction(isExplicit).run());
    }
    return last;
  }

  /** One pass over all attachments. */
  private final class Eviction {
    private final boolean isExplicit;
    private final Map<ScopeId, Map<Digest, StoredCopy>> byScope = new TreeMap<>();

    /** The number of references of each candidate. A new reference needs a new receipt. */
    private final Map<Digest, Integer> referenceCounts = new TreeMap<>();

    private final Map<Digest, DeletionPermit> permits = new HashMap<>();

    /** The candidates of which this device has all chunks. */
    private final Set<Digest> complete = new HashSet<>();

    private boolean needsRetry;

    Eviction(boolean isExplicit) {
      this.isExplicit = isExplicit;
    }

    CompletableFuture<Boolean> run() {
      return jobs.apply(inventory.visitJob(this::add))
          .thenCompose(
              _ -> copies.offerDuring(List.copyOf(referenceCounts.keySet()), this::askAndDelete))
          .thenApply(_ -> needsRetry);
    }

    private void add(AttachmentInventory.Reference reference) {
      Digest id = reference.id();
      if (findEvictable(id).isPresent()) {
        copies
            .copyOf(id, reference.scope(), reference.document(), false)
            .ifPresent(
                copy -> {
                  byScope.computeIfAbsent(copy.scope(), _ -> new TreeMap<>()).put(id, copy);
                  referenceCounts.merge(id, 1, Integer::sum);
                  if (inventory.canUpload(reference)) {
                    complete.add(id);
                  }
                });
      }
    }

    private Optional<ChunkSetRow> findEvictable(Digest id) {
      Optional<ChunkSetRow> found =
          refCounts
              .find(id)
              .filter(
                  set ->
                      set.historyBytes() > 0
                          && !set.hasAnyFlag(ChunkSetRow.RECALLED)
                          && !inventory.attachments().isTakenFromHost(id));
      Optional<ChunkSetRow> idle =
          found.filter(set -> !sweeper.isLeased(id) && isExpired(set) && offloaded.mayOffload(id));
      needsRetry |= found.isPresent() && idle.isEmpty();
      return idle;
    }

    private boolean isExpired(ChunkSetRow set) {
      return isExplicit
          || refCounts.currentUptimeMillis() - set.idleSinceMillis >= GRACE_PERIOD.toMillis();
    }

    private CompletableFuture<Void> askAndDelete() {
      CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
      for (ScopeId scope : byScope.keySet()) {
        List<StoredCopy> offered = List.copyOf(byScope.getOrDefault(scope, Map.of()).values());
        all =
            all.thenCompose(_ -> receipts.requestFromHostOrStorage(scope, offered))
                .thenAccept(receipt -> offered.forEach(copy -> onAnswer(copy.id(), receipt)));
      }
      return all.thenCompose(
          _ ->
              jobs.apply(
                  sweeper.deletionJob(new ArrayDeque<>(referenceCounts.keySet()), this::permit)));
    }

    private void onAnswer(Digest id, Optional<DeletionPermit.Receipt> receipt) {
      if (receipt.filter(one -> one.content().contains(id)).isPresent()) {
        permits.put(id, receipt.orElseThrow());
      } else {
        referenceCounts.remove(id);
        needsRetry |= receipt.isPresent();
      }
    }

    private Optional<DeletionPermit> permit(Digest id) {
      Optional<DeletionPermit> permit =
          findEvictable(id)
              .filter(set -> set.everReferencing == referenceCounts.getOrDefault(id, 0))
              .map(_ -> permits.get(id));
      if (permit.isPresent() && complete.contains(id)) {
        offloaded.add(id);
      }
      return permit;
    }
  }
}
