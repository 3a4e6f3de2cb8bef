package dev.pleach.replica;

import dev.pleach.dag.ScopeId;
import dev.pleach.replica.internal.kernel.commit.DocumentListeners;
import java.util.Optional;

/**
 * Keeps the deprecated {@code View.watchOutdatedDocuments} working. Must be used only on the engine
 * thread.
 */
final class ViewRefreshWatch implements DocumentListener {
  private final DocumentListeners listeners;
  private final ScopeId scope;
  private Optional<Runnable> action = Optional.empty();

  ViewRefreshWatch(DocumentListeners listeners, ScopeId scope) {
    this.listeners = listeners;
    this.scope = scope;
  }

  void replaceAction(Runnable next) {
    if (action.isEmpty()) {
      listeners.scopeListeners().add(scope, this);
    }
    action = Optional.of(next);
  }

  @Override
  public void viewsRefreshed() {
    action.ifPresent(Runnable::run);
  }

  @Override
  public void changed(DocumentChange change) {}

  @Override
  public boolean isIdle() {
    return true;
  }
}
