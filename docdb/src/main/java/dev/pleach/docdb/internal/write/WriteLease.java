package dev.pleach.docdb.internal.write;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.PeerTimeoutException;
import dev.pleach.docdb.internal.access.CollectionAccess;
import dev.pleach.docdb.internal.store.CollectionScope;
import dev.pleach.docdb.internal.value.DocumentIds;
import dev.pleach.docdb.internal.value.JsonText;
import dev.pleach.replica.internal.PartialSync;
import java.util.List;
import java.util.Set;

/**
 * Keeps the documents of one write call on a subscriber, and checks the writes to documents whose
 * history is evicted. Thread-safe.
 *
 * @param lease the lease that has asked the peers
 * @param current a lease that also reflects the earlier writes of the thread
 */
record WriteLease(
    CollectionScope scope,
    CollectionAccess access,
    PartialSync.Lease lease,
    PartialSync.Lease current) {
  /**
   * Returns true if a document exists, but neither this device nor a connected peer has its
   * content.
   */
  boolean lacksContent(Value id) {
    return DocumentIds.isValid(id)
        && lease.history(documentOf(id)) == PartialSync.History.EVICTED
        && current.history(documentOf(id)) == PartialSync.History.EVICTED;
  }

  private DocumentId documentOf(Value id) {
    return scope.idMapper().currentName(id).documentId();
  }

  /** Refuses a call that would skip a named document that may exist on a peer. */
  void requireAnswered(List<Value> named, List<Value> matched) {
    // The lease does not know a document that an earlier write of the transaction has inserted.
    List<Value> missing =
        named.stream()
            .filter(id -> DocumentIds.isValid(id) && lease.isUnanswered(documentOf(id)))
            .filter(id -> lacksContent(id) || access.get(id).isEmpty())
            .toList();
    scope.requireAnswered(lease, missing, matched);
  }

  /** Refuses to insert over a document that a peer has reported, but has not sent. */
  void requireDelivered(Value id) {
    if (lease.isUndelivered(documentOf(id))) {
      throw new PeerTimeoutException(scope.name(), id);
    }
  }

  /** Refuses a call whose filter or change depends on missing content. */
  void requireApplicable(Value id, Filter filter, CollectionWriter.Change change) {
    if (lacksContent(id)
        && (change.assignedPaths().isEmpty()
            || !ApiBridge.fields(filter).equals(Set.of(Document.ID)))) {
      if (lease.isUnknown(documentOf(id))) {
        throw new PeerTimeoutException(scope.name(), id);
      }
      throw new IllegalStateException(
          "the update needs the current values of document "
              + JsonText.abbreviated(id)
              + ", which was evicted from this device; connect to a peer with the whole collection and repeat the call, or filter only by _id and use only $set, $unset, $inc, $push and $currentDate on named fields");
    }
  }

  void onApplied(Value id, CollectionWriter.Change change) {
    if (lacksContent(id)) {
      change
          .assignedPaths()
          .ifPresent(
              paths -> access.afterCommit(() -> lease.recordAssignments(documentOf(id), paths)));
    }
  }
}
