package dev.pleach.replica.internal.engine;

import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.ApplicationWarnings;
import dev.pleach.replica.internal.kernel.event.CommitEvent;
import dev.pleach.replica.internal.kernel.event.CommitListener;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import java.util.function.Consumer;

/** Notifies a listener of the scope of each commit. Must be used only on the engine thread. */
public final class ScopeCommitNotifier implements CommitListener {
  private static final ApplicationWarnings WARNINGS =
      ApplicationWarnings.of(ScopeCommitNotifier.class);

  private final Scopes scopes;
  private final Consumer<ScopeMembership> listener;

  public ScopeCommitNotifier(Scopes scopes, Consumer<ScopeMembership> listener) {
    this.scopes = scopes;
    this.listener = listener;
  }

  @Override
  public void changed(CommitEvent change) {
    try {
      if (change.cause() == ChangeCause.COMMITTED) {
        scopes.find(change.scope()).ifPresent(listener);
      }
    } catch (RuntimeException e) { // The blocks are durable, so the commit must not fail.
      WARNINGS.error("a scope listener failed", e);
    }
  }
}
