package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.replica.DocumentChange;
import dev.pleach.replica.DocumentListener;
import dev.pleach.replica.internal.ApplicationWarnings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Registers the listeners of scopes and of single documents, and notifies them of changes. Must be
 * used only on the engine thread.
 */
public final class DocumentListeners {
  private static final ApplicationWarnings WARNINGS =
      ApplicationWarnings.of(DocumentListeners.class);

  private final Listeners<ScopeId> scopeListeners = new Listeners<>();
  private final Listeners<DocumentId> documentListeners = new Listeners<>();

  /** Returns the listeners of whole scopes. */
  public Listeners<ScopeId> scopeListeners() {
    return scopeListeners;
  }

  /** Returns the listeners of single documents. */
  public Listeners<DocumentId> documentListeners() {
    return documentListeners;
  }

  boolean hasActiveListener(ScopeId scope, DocumentId document) {
    for (DocumentListener listener : scopeListeners.of(scope)) {
      if (!listener.isIdle()) {
        return true;
      }
    }
    return documentListeners.byId.containsKey(document);
  }

  boolean isWatched(ScopeId scope, DocumentId document) {
    return scopeListeners.byId.containsKey(scope) || documentListeners.byId.containsKey(document);
  }

  /** The listeners, grouped by the id of the scope or document that they observe. */
  public static final class Listeners<I> {
    private final Map<I, List<DocumentListener>> byId = new HashMap<>();

    public void add(I id, DocumentListener listener) {
      byId.computeIfAbsent(id, _ -> new ArrayList<>()).add(listener);
    }

    public void remove(I id, DocumentListener listener) {
      List<DocumentListener> listeners = byId.get(id);
      if (listeners != null && listeners.remove(listener) && listeners.isEmpty()) {
        byId.remove(id);
      }
    }

    private List<DocumentListener> of(I id) {
      return byId.getOrDefault(id, List.of());
    }
  }

  void beforeVisibilityChange(ScopeId scope, DocumentId document, DocumentSnapshot state) {
    for (DocumentListener listener : List.copyOf(scopeListeners.of(scope))) {
      try {
        listener.beforeVisibilityChange(document, state);
      } catch (RuntimeException e) {
        WARNINGS.error("a listener of " + document + " failed", e);
      }
    }
  }

  /** Calls {@link DocumentListener#viewsRefreshed} on the listeners of a scope. */
  public void viewsRefreshed(ScopeId scope) {
    List.copyOf(scopeListeners.of(scope)).forEach(DocumentListener::viewsRefreshed);
  }

  void notifyListeners(DocumentChange change) {
    List<DocumentListener> recipients = new ArrayList<>(scopeListeners.of(change.scope()));
    recipients.addAll(documentListeners.of(change.document()));
    for (DocumentListener listener : recipients) {
      try {
        listener.changed(change);
      } catch (RuntimeException e) {
        WARNINGS.error("a listener of " + change.document() + " failed", e);
      }
    }
  }
}
