package dev.pleach.replica.internal.engine;

import dev.pleach.dag.ScopeId;
import dev.pleach.port.support.internal.Stages;
import dev.pleach.replica.internal.feature.erasure.ErasureApplier;
import dev.pleach.replica.internal.feature.member.MembershipChangeHandler;
import dev.pleach.replica.internal.feature.view.ViewManager;
import dev.pleach.replica.internal.kernel.scope.ScopeCompleteness;
import dev.pleach.replica.internal.kernel.scope.StoredReplica;
import dev.pleach.replica.internal.kernel.store.DeletionPermit;
import java.util.concurrent.CompletionStage;

/**
 * Removes an erased or discarded scope from this device, together with its views. Must be used only
 * on the engine thread.
 */
public final class ScopeRemover {
  private final StoredReplica stored;
  private final ScopeLifecycle lifecycle;
  private final MembershipChangeHandler members;
  private final ErasureApplier erasures;
  private final ViewManager views;

  ScopeRemover(
      StoredReplica stored,
      ScopeLifecycle lifecycle,
      MembershipChangeHandler members,
      ErasureApplier erasures,
      ViewManager views) {
    this.stored = stored;
    this.lifecycle = lifecycle;
    this.members = members;
    this.erasures = erasures;
    this.views = views;
  }

  /** Leaves a scope, and completes when its documents and views are deleted from the store. */
  public CompletionStage<Void> discard(ScopeId scope, DeletionPermit permit) {
    erasures.discard(scope, permit);
    stored.events().notifyAttachmentListeners(listener -> listener.scopeDiscarded(scope));
    return views.dropAll(scope).thenCompose(_ -> erasures.whenIdle());
  }

  void leaveAndDrop(ScopeId scope) {
    members.onScopeErased();
    if (!stored.isMemberLog(scope)) {
      stored.completeness().set(scope, ScopeCompleteness.State.INCOMPLETE);
    }
    lifecycle.leave(scope);
    Stages.ignore(views.dropAll(scope)); // If interrupted, resumes at the next start.
  }
}
