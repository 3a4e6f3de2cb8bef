package dev.pleach.replica.internal.kernel.read;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.port.CorruptDataException;
import dev.pleach.replica.internal.kernel.commit.DocumentCache;
import dev.pleach.replica.internal.kernel.commit.PinnedDocuments;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pins and unpins documents, and loads the pinned documents into the cache. Must be used only on
 * the engine thread.
 */
public final class DocumentPinner {
  private static final Logger LOG = LoggerFactory.getLogger(DocumentPinner.class);

  private final LocalStore local;
  private final Scopes scopes;
  private final DocumentCache documents;
  private final PinnedDocuments pins;

  public DocumentPinner(
      LocalStore local, Scopes scopes, DocumentCache documents, PinnedDocuments pins) {
    this.local = local;
    this.scopes = scopes;
    this.documents = documents;
    this.pins = pins;
  }

  public void resume() {
    pins.resume();
    pins.all().forEach(this::load);
  }

  public void pin(DocumentName name) {
    scopes.require(name.scope());
    pins.add(name);
    load(name);
  }

  public boolean unpin(DocumentId document) {
    boolean wasPinned = pins.remove(document);
    documents.trim();
    return wasPinned;
  }

  /** Loads a merged document into the cache. */
  private void load(DocumentName name) {
    try {
      local.name(name.documentId()).ifPresent(documents::open);
    } catch (CorruptDataException e) {
      LOG.error("document {} is corrupt and is skipped: {}", name.documentId(), e.getMessage());
    }
  }
}
