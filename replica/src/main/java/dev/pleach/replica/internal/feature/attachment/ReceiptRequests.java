package dev.pleach.replica.internal.feature.attachment;

import dev.pleach.dag.ScopeId;
import dev.pleach.replica.internal.kernel.store.DeletionPermit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Asks other holders to keep attachments that this device is about to delete. The methods must be
 * called on the engine thread, and their results never fail.
 */
public interface ReceiptRequests {
  /** Asks the peers and the remote storages that already have the attachments. */
  CompletableFuture<DeletionPermit.Receipt> request(List<StoredCopy> copies);

  /**
   * Asks the hosts of a scope, or the remote storages if the scope has no host. Completes with
   * empty if no such holder is connected, or if this device is a host itself.
   */
  CompletableFuture<Optional<DeletionPermit.Receipt>> requestFromHostOrStorage(
      ScopeId scope, List<StoredCopy> copies);
}
