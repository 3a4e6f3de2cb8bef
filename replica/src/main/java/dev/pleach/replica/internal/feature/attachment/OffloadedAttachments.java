package dev.pleach.replica.internal.feature.attachment;

import dev.pleach.dag.Digest;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.StateRecord;
import dev.pleach.port.StoreException;
import dev.pleach.port.support.internal.Stages;
import dev.pleach.replica.ChunkSet;
import dev.pleach.replica.internal.feature.attachment.AttachmentInventory.Reference;
import dev.pleach.replica.internal.kernel.event.AttachmentListener;
import dev.pleach.replica.internal.kernel.event.ReplicaEvents;
import dev.pleach.replica.internal.kernel.event.SyncStateListener;
import dev.pleach.replica.internal.kernel.scheduling.BackgroundJob;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the <i>offloaded</i> attachments, which this device lacks because a host or a remote
 * storage keeps them. Either the {@link HistoryEvictor} has deleted such an attachment, or this
 * device has found the attachment in a storage without reading the attachment. This device stays
 * responsible for such an attachment: if a host or a storage lacks it, the attachment is unsent
 * until this device has downloaded and delivered it again. Must be used only on the engine thread.
 */
public final class OffloadedAttachments {
  private static final Logger LOG = LoggerFactory.getLogger(OffloadedAttachments.class);

  private final ChunkRefCounts refCounts;
  private final AttachmentInventory inventory;
  private final Predicate<ScopeId> isJoined;
  private final ReplicaEvents events;

  /** The number of times since the start that a holder has lacked each attachment. */
  private final Map<Digest, Integer> missCounts = new HashMap<>();

  private final Map<Digest, Reference> unavailable = new HashMap<>();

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

  /**
   * Keeps an attachment that was downloaded for another holder, because the application uses it.
   */
  void onRead(Digest id) {
    try {
      if (refCounts
          .find(id)
          .filter(set -> set.hasAnyFlag(ChunkSetRow.UNREAD))
          .filter(set -> !set.isOffloaded() || set.hasAnyFlag(ChunkSetRow.RECALLED))
          .isPresent()) {
        ChunkRefCounts.Edit edit = refCounts.edit();
        edit.rowFor(id).clearFlags(ChunkSetRow.UNREAD);
        edit.write();
      }
    } catch (StoreException e) {
      LOG.debug("the attachment may be evicted although it was read", e);
    }
  }

  /** Records whether the last download of an attachment has failed. */
  public void setUnavailable(Reference reference, boolean isUnavailable) {
    unavailable.remove(reference.id());
    if (isUnavailable) {
      unavailable.put(reference.id(), reference);
    }
  }

  /** Returns a reference to each attachment whose last download has failed, by its id. */
  public Map<Digest, Reference> unavailable() {
    return Collections.unmodifiableMap(unavailable);
  }

  /** Ends the responsibility for an unread attachment that its storage no longer has. */
  public void removeUnread(Digest id) {
    unavailable.remove(id);
    if (isUnread(id) && contains(id)) {
      ChunkRefCounts.Edit edit = refCounts.edit();
      edit.rowFor(id).endResponsibility();
      edit.write();
      version++;
      events.notifySyncStateListeners(SyncStateListener::syncStateChanged);
    }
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
      version++;
      added.forEach(id -> missCounts.merge(id, 1, Integer::sum));
      events.notifyAttachmentListeners(AttachmentListener::recallRequested);
      events.notifySyncStateListeners(SyncStateListener::syncStateChanged);
    }
  }
}
