package dev.pleach.replica.internal.feature.attachment;

import dev.pleach.dag.Digest;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.StateRecord;
import dev.pleach.port.support.internal.Stages;
import dev.pleach.replica.ChunkSet;
import dev.pleach.replica.internal.feature.attachment.AttachmentInventory.Reference;
import dev.pleach.replica.internal.kernel.event.AttachmentListener;
import dev.pleach.replica.internal.kernel.event.ReplicaEvents;
import dev.pleach.replica.internal.kernel.event.SyncStateListener;
import dev.pleach.replica.internal.kernel.scheduling.BackgroundJob;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Tracks the <i>offloaded</i> attachments, which this device lacks because a host or a remote
 * storage keeps them. Either the {@link HistoryEvictor} has deleted such an attachment, or this
 * device has found the attachment in a storage without reading the attachment. This device stays
 * responsible for such an attachment: if a host or a storage lacks it, the attachment is unsent
 * until this device has downloaded and delivered it again. Must be used only on the engine thread.
 */
public final class OffloadedAttachments {
  private final ChunkRefCounts refCounts;
  private final AttachmentInventory inventory;
  private final Predicate<ScopeId> isJoined;
  private final ReplicaEvents events;

  /** The number of times since the start that a holder has lacked each attachment. */
  private final Map<Digest, Integer> missCounts = new HashMap<>();

  private long version;
  private int suspensions;

  OffloadedAttachments(
      ChunkRefCounts refCounts,
      AttachmentInventory inventory,
      Predicate<ScopeId> isJoined,
      ReplicaEvents events) {
    this.refCounts = refCounts;
    this.inventory = inventory;
    this.isJoined = isJoined;
    this.events = events;
  }

  public boolean hasAny() {
    return refCounts.hasOffloaded();
  }

  public boolean contains(Digest id) {
    return hasAny() && refCounts.find(id).filter(ChunkSetRow::isOffloaded).isPresent();
  }

  /** Returns the total length of all chunks of an attachment, or 0 if it is not offloaded. */
  public long bytesOf(Digest id) {
    return refCounts.find(id).map(set -> set.offloadedBytes).orElse(0L);
  }

  /** Returns a number that grows whenever a visit may find further attachments. */
  public long version() {
    return version;
  }

  /** Returns a job that visits the references of the joined scopes to offloaded attachments. */
  public BackgroundJob visitJob(Consumer<Reference> visitor) {
    return !hasAny()
        ? () -> false
        : inventory.visitJob(
            one -> {
              if (contains(one.id()) && isJoined.test(one.scope())) {
                visitor.accept(one);
              }
            });
  }

  /** Returns a job that visits the references to attachments that are not stored or offloaded. */
  public BackgroundJob visitAbsentJob(Consumer<Reference> visitor) {
    return inventory.visitAbsentJob(
        one -> {
          if (mayAdd(one.id()) && isJoined.test(one.scope())) {
            visitor.accept(one);
          }
        });
  }

  private boolean mayAdd(Digest id) {
    return refCounts
        .find(id)
        .filter(set -> set.everReferencing > 0 && !set.isOffloaded())
        .filter(set -> !set.hasAnyFlag(ChunkSetRow.ERASED | ChunkSetRow.DELETING))
        .isPresent();
  }

  /**
   * Marks the attachments that a storage has as offloaded, and stores records in the same batch.
   */
  public void addFound(List<ChunkSet> sets, List<StateRecord> records) {
    ChunkRefCounts.Edit edit = refCounts.edit();
    records.forEach(edit::add);
    for (ChunkSet set : sets) {
      if (mayAdd(set.id()) && inventory.storedBytes(set.id()) < set.storedLength()) {
        edit.rowFor(set.id()).offloadedBytes = set.storedLength();
        edit.rowFor(set.id()).setFlags(inventory.prefetches() ? 0 : ChunkSetRow.UNREAD);
      }
    }
    edit.write();
    version++;
  }

  /** Returns true if this device downloads an attachment only for another holder. */
  public boolean isUnread(Digest id) {
    return refCounts.find(id).filter(set -> set.hasAnyFlag(ChunkSetRow.UNREAD)).isPresent();
  }

  /** Prevents evictions until some work has ended. */
  public void suspendUntil(CompletionStage<?> endOnEngineThread) {
    suspensions++;
    Stages.onEnd(endOnEngineThread, (_, _) -> suspensions--);
  }

  /**
   * Returns true if an attachment may be evicted now. A holder that has lacked the attachment twice
   * probably has no space, and would cause a download after each eviction.
   */
  boolean mayOffload(Digest id) {
    return suspensions == 0 && missCounts.getOrDefault(id, 0) < 2;
  }

  /** Marks a complete attachment as offloaded, and begins its deletion in the same batch. */
  void add(Digest id) {
    ChunkRefCounts.Edit edit = refCounts.edit();
    ChunkSetRow set = edit.rowFor(id);
    set.offloadedBytes = set.bytes;
    set.setFlags(ChunkSetRow.DELETING);
    edit.write();
    version++;
  }

  void onScopeJoined() {
    version++;
    if (hasAny()) {
      events.notifyAttachmentListeners(AttachmentListener::recallRequested);
    }
  }

  /** Records that a host or a remote storage lacks attachments. Ignores those that are stored. */
  public void markMissing(List<Digest> ids) {
    List<Digest> added =
        ids.stream()
            .filter(
                id ->
                    refCounts
                        .find(id)
                        .filter(set -> set.isOffloaded() && !set.hasAnyFlag(ChunkSetRow.RECALLED))
                        .isPresent())
            .toList();
    if (!added.isEmpty()) {
      inventory.attachments().markRecalled(added);
      added.forEach(id -> missCounts.merge(id, 1, Integer::sum));
      events.notifyAttachmentListeners(AttachmentListener::recallRequested);
      events.notifySyncStateListeners(SyncStateListener::syncStateChanged);
    }
  }
}
