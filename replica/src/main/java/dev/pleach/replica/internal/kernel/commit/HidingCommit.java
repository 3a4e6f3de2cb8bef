package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.DocumentName;
import dev.pleach.port.Batch;
import dev.pleach.port.StateRecord;
import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.internal.kernel.store.HiddenDocuments;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Removes documents from the views and keeps their blocks. Subscribers are notified as of an
 * eviction.
 */
final class HidingCommit implements PendingCommit {
  private final HiddenDocuments hidden;
  private final DocumentCache documents;
  private final DerivedRows derived;
  private final ChangePublisher publisher;
  private final List<DocumentName> names;
  private final Map<DocumentName, DocumentSnapshot> statesBefore = new LinkedHashMap<>();

  HidingCommit(
      HiddenDocuments hidden,
      DocumentCache documents,
      DerivedRows derived,
      ChangePublisher publisher,
      List<DocumentName> names) {
    this.hidden = hidden;
    this.documents = documents;
    this.derived = derived;
    this.publisher = publisher;
    this.names = names;
  }

  @Override
  public Batch toBatch() {
    names.forEach(
        name ->
            publisher.stateBeforeRemoval(name).ifPresent(state -> statesBefore.put(name, state)));
    statesBefore.forEach(publisher::beforeVisibilityChange);
    List<StateRecord> records = names.stream().map(hidden::record).toList();
    return Batch.of(
        List.of(Batch.ofStates(records), derived.forVisibilityChange(names, List.of())));
  }

  @Override
  public void publish() {
    names.forEach(hidden::add);
    // A cached document reads its checkpoint on demand, and this commit has deleted the checkpoint.
    names.forEach(name -> documents.evict(name.documentId()));
    statesBefore.forEach(
        (name, before) -> publisher.afterRemoval(ChangeCause.DISCARDED, name, before, true));
    names.forEach(
        name ->
            publisher
                .events()
                .notifyDocumentRemovalListeners(
                    listener -> listener.hiddenChanged(name.documentId())));
  }

  @Override
  public void recover() {
    hidden.invalidate();
    if (names.stream().allMatch(name -> hidden.contains(name.documentId()))) {
      publish();
    }
  }
}
