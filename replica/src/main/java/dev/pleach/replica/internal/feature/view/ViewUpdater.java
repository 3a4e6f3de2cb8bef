package dev.pleach.replica.internal.feature.view;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.DocumentId;
import dev.pleach.port.Batch;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.replica.Changes;
import dev.pleach.replica.Position;
import dev.pleach.replica.internal.kernel.scope.HistoryReader;
import dev.pleach.replica.internal.kernel.store.ChangeLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the rows of the documents that the change log lists after the position of a view. Must be
 * used only on the engine thread.
 */
final class ViewUpdater {
  private static final Logger LOG = LoggerFactory.getLogger(ViewUpdater.class);

  /** The number of documents that are read in one step. */
  private static final int DOCUMENTS_PER_STEP = 32;

  /**
   * The number of documents whose rows are written in one batch. A disk sync takes as long as a
   * step.
   */
  static final int DOCUMENTS_PER_WRITE = 1_024;

  private final Store store;
  private final HistoryReader histories;
  private final ChangeLog changeLog;
  private final Function<DocumentId, Optional<DocumentSnapshot>> reader;
  private final Consumer<OpenView> rebuild;

  /**
   * Creates an updater.
   *
   * @param rebuild starts to rebuild a readable view whose rows are corrupt
   */
  ViewUpdater(
      Store store,
      HistoryReader histories,
      Function<DocumentId, Optional<DocumentSnapshot>> reader,
      Consumer<OpenView> rebuild) {
    this.store = store;
    this.histories = histories;
    this.changeLog = new ChangeLog(store.indexes());
    this.reader = reader;
    this.rebuild = rebuild;
  }

  /** Processes the next changed documents. Returns false if there are none. */
  boolean step(OpenView open) {
    Position position = open.pendingPosition.orElseGet(open::storedPosition);
    Changes changes = changeLog.changes(open.scope, position, DOCUMENTS_PER_STEP);
    boolean isCaughtUp = changes.documents().isEmpty();
    // The previous rows of a document are read from the store, so they must be written first.
    if (isCaughtUp || changes.documents().stream().anyMatch(open.pendingDocuments::contains)) {
      flush(open);
    }
    addChanges(open, changes);
    if (open.pendingDocuments.size() >= DOCUMENTS_PER_WRITE) {
      flush(open);
    }
    return !isCaughtUp;
  }

  private void addChanges(OpenView open, Changes changes) {
    for (DocumentId document : changes.documents()) {
      read(open, document).ifPresent(state -> addDocument(open, document, state));
    }
    if (!changes.documents().isEmpty()) {
      open.pendingPosition = Optional.of(changes.next());
    }
  }

  Optional<DocumentSnapshot> read(OpenView open, DocumentId document) {
    try {
      return reader.apply(document);
    } catch (CorruptDataException e) {
      LOG.error("{} skips document {}: {}", open.name, document, e.getMessage());
      return Optional.empty();
    }
  }

  private void addDocument(OpenView open, DocumentId document, DocumentSnapshot state) {
    open.pendingDocuments.add(document);
    open.rows.addAll(derive(open, document, false, state));
  }

  List<IndexRow> derive(OpenView open, DocumentId document, boolean isNew, DocumentSnapshot state) {
    return open.derive(document, isNew, state, () -> histories.read(document));
  }

  void flush(OpenView open) {
    flush(List.of(open));
  }

  private void flush(List<OpenView> all) {
    List<IndexRow> rows = new ArrayList<>();
    List<StateRecord> records = new ArrayList<>();
    for (OpenView open : all) {
      rows.addAll(open.rows);
      open.pendingPosition.map(open::recordAt).ifPresent(records::add);
    }
    if (!records.isEmpty()) {
      store.commit(new Batch(List.of(), List.of(), rows, records));
    }
    all.forEach(OpenView::clearPending);
  }

  /**
   * Processes all changes after the stored positions of the readable views. The views share their
   * batches, so that a snapshot never has an index that disagrees with its source.
   */
  void refreshTogether(List<OpenView> candidates) {
    List<OpenView> behind = new ArrayList<>(candidates);
    behind.removeIf(open -> !open.isCurrent());
    behind.forEach(open -> open.needsRefresh = false);
    try {
      while (!behind.isEmpty()) {
        behind.removeIf(open -> !readChanges(open));
        flush(behind);
      }
    } catch (StoreException e) {
      for (OpenView open : behind) {
        if (open.isCurrent()) {
          open.clearPending(); // Writing these rows later would overwrite the rows of later
          // commits.
          open.needsRefresh = true;
        }
      }
      throw e;
    }
  }

  /** Derives the rows of the next changed documents. Returns false if there is nothing to write. */
  private boolean readChanges(OpenView open) {
    try {
      Changes changes = changeLog.changes(open.scope, open.storedPosition(), DOCUMENTS_PER_WRITE);
      addChanges(open, changes);
      return !changes.documents().isEmpty();
    } catch (CorruptDataException _) {
      rebuild.accept(open);
      return false;
    }
  }
}
