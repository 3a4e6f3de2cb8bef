package dev.pleach.replica.internal.kernel.read;

import dev.pleach.crdt.DataType;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.support.internal.Stages;
import dev.pleach.replica.DocumentChange;
import dev.pleach.replica.DocumentListener;
import dev.pleach.replica.Subscription;
import dev.pleach.replica.internal.kernel.commit.DocumentListeners;
import dev.pleach.replica.internal.kernel.scheduling.EngineExecutor;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Subscribes listeners to scopes and documents, and gives the listeners their initial state. Must
 * be used only on the engine thread.
 */
public final class DocumentWatches {
  private static final Logger LOG = LoggerFactory.getLogger(DocumentWatches.class);

  private final EngineExecutor executor;
  private final LocalStore local;
  private final Scopes scopes;
  private final DocumentReader reader;
  private final DocumentListeners documentListeners;

  public DocumentWatches(
      EngineExecutor executor,
      LocalStore local,
      Scopes scopes,
      DocumentReader reader,
      DocumentListeners documentListeners) {
    this.executor = executor;
    this.local = local;
    this.scopes = scopes;
    this.reader = reader;
    this.documentListeners = documentListeners;
  }

  public Subscription subscribe(
      ScopeId scope, BiConsumer<DocumentId, DocumentSnapshot> visitor, DocumentListener listener) {
    scopes.require(scope);
    Set<DocumentId> skipped = new HashSet<>();
    for (DocumentId document : local.documentsOf(scope)) {
      readIfIntact(document)
          .ifPresentOrElse(state -> visitor.accept(document, state), () -> skipped.add(document));
    }
    return subscribe(
        scope,
        skipped.isEmpty()
            ? listener
            : change ->
                listener.changed(
                    skipped.remove(change.document()) ? asNewDocument(change) : change));
  }

  /**
   * Returns the change for a subscriber that has not received the document, because the document
   * was corrupt.
   */
  private DocumentChange asNewDocument(DocumentChange change) {
    DocumentSnapshot empty =
        local.name(change.document()).map(reader::emptyState).orElse(change.after());
    return new DocumentChange(
        change.scope(),
        change.document(),
        change.isLocal(),
        empty,
        change.after(),
        change.heads(),
        change.added(),
        change.cause());
  }

  public Subscription subscribe(ScopeId scope, DocumentListener listener) {
    scopes.require(scope);
    documentListeners.scopeListeners().add(scope, listener);
    return () -> Stages.ignore(executor.call(() -> unsubscribe(scope, listener)));
  }

  /** Calls a watcher with a document's current value, and again after each change. */
  public <V> Subscription watch(DocumentName name, DataType<?, V, ?> type, Consumer<V> watcher) {
    scopes.require(name.scope());
    watcher.accept(reader.read(name, type));
    DocumentWatcher watch =
        new DocumentWatcher(
            documentListeners,
            local.tombstones(),
            name,
            () -> watcher.accept(reader.visible(name, type)));
    return () -> Stages.ignore(executor.call(watch::stop));
  }

  /**
   * Returns the visible state, or empty for a corrupt document, so that the other documents can
   * still be read.
   */
  private Optional<DocumentSnapshot> readIfIntact(DocumentId document) {
    try {
      return reader.read(document);
    } catch (CorruptDataException e) {
      LOG.error("document {} is corrupt and is skipped: {}", document, e.getMessage());
      return Optional.empty();
    }
  }

  private boolean unsubscribe(ScopeId scope, DocumentListener listener) {
    documentListeners.scopeListeners().remove(scope, listener);
    return true;
  }
}
