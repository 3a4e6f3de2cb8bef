package dev.pleach.replica.internal.kernel.event;

import dev.pleach.dag.ScopeId;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Receives the requests of the application or of a peer to start delayed work. */
public interface SyncRequestListener extends ReplicaListener {
  /** Called when the application starts a one-time sync. */
  default void syncRequested() {}

  /**
   * Called when a one-time sync has nothing left to transfer. A component starts its delayed work
   * for the target at once, and passes that work to the consumer, so that the sync waits.
   */
  default void syncFinishing(SyncTarget target, Consumer<CompletionStage<?>> work) {}

  /** Called when a one-time sync of all scopes has finished in time. The program may exit next. */
  default void syncFinished() {}

  /** Like {@link #syncFinishing}, when a peer waits for a key or another entry in a member log. */
  default void keyRequested(ScopeId log, Consumer<CompletionStage<?>> work) {}

  /** Asks each remote storage whether another device syncs the database of a member log there. */
  default void storageReaderRequested(ScopeId log, Consumer<Boolean> hasReader) {}
}
