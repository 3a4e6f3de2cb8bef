package dev.pleach.replica.internal.kernel.read;

import dev.pleach.crdt.DataType;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.Frontier;
import dev.pleach.replica.internal.kernel.commit.CachedDocument;
import dev.pleach.replica.internal.kernel.commit.DocumentCache;
import dev.pleach.replica.internal.kernel.commit.PublishedStates;
import dev.pleach.replica.internal.kernel.commit.TransactionGate;
import dev.pleach.replica.internal.kernel.pack.HistoryCompactor;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import java.util.Optional;

/**
 * Decides which state of a document a reader sees. The <i>visible</i> state leaves out the received
 * parts of an incomplete transaction, and the changes of which subscribers are not notified yet;
 * the <i>latest</i> state includes all stored blocks.
 *
 * <p>{@code visible} and {@code latest} may load a document into the cache but never evict one, so
 * they are safe during a commit. The other methods trim the cache first. Must be used only on the
 * engine thread.
 */
public final class DocumentReader {
  private final DocumentCache documents;
  private final HistoryCompactor compactor;
  private final TransactionGate gate;
  private final PublishedStates published;
  private final LocalStore local;

  public DocumentReader(
      DocumentCache documents,
      HistoryCompactor compactor,
      TransactionGate gate,
      PublishedStates published,
      LocalStore local) {
    this.documents = documents;
    this.compactor = compactor;
    this.gate = gate;
    this.published = published;
    this.local = local;
  }

  /** Returns the visible state, or empty if the document has no stored block. */
  public Optional<DocumentSnapshot> visible(DocumentId document) {
    return local
        .rows()
        .entry(document)
        .map(
            entry ->
                published
                    .findOutdated(entry.name())
                    .or(() -> gate.visibleVersion(document).map(CachedDocument::snapshot))
                    .orElseGet(() -> compactor.read(entry)));
  }

  /**
   * Returns the visible state as a data type presents it, or the type's empty state.
   *
   * @param originalName the name of the document before any erasure
   */
  <V> V visible(DocumentName originalName, DataType<?, V, ?> type) {
    DocumentName name = local.tombstones().current(originalName);
    return gate.visibleVersion(name.documentId()).orElseGet(() -> documents.open(name)).view(type);
  }

  /** Returns the latest state, or empty if the document has no stored block. */
  public Optional<DocumentSnapshot> latest(DocumentId document) {
    return local.rows().entry(document).map(compactor::read);
  }

  /** Returns the state at earlier heads, or empty if a head is not stored. */
  public Optional<DocumentSnapshot> at(DocumentId document, Frontier heads) {
    return local
        .name(document)
        .filter(
            _ -> heads.heads().stream().allMatch(head -> local.blocks().contains(document, head)))
        .map(name -> gate.mergeUpTo(name, heads).snapshot());
  }

  DocumentSnapshot emptyState(DocumentName name) {
    return documents.emptyState(name);
  }

  /** Enforces the limits of the cache. Must not be called during a commit. */
  public void trimCache() {
    documents.trim();
  }

  /** Returns the visible state of a document. Must not be called during a commit. */
  public Optional<DocumentSnapshot> read(DocumentId document) {
    documents.trim();
    return visible(document);
  }

  /** Returns the visible state of a typed document. Must not be called during a commit. */
  public <V> V read(DocumentName name, DataType<?, V, ?> type) {
    documents.trim();
    return visible(name, type);
  }

  /** Returns the latest state of a document. Must not be called during a commit. */
  public Optional<DocumentSnapshot> readLatest(DocumentId document) {
    documents.trim();
    return latest(document);
  }

  /** Returns the canonical bytes of the state that all stored blocks of a document give. */
  public byte[] canonicalState(DocumentName name) {
    documents.trim();
    return documents.openLatest(name).canonicalState();
  }
}
