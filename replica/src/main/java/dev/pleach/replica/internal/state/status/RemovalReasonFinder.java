package dev.pleach.replica.internal.state.status;

import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerId;
import dev.pleach.replica.RemovalReason;
import dev.pleach.replica.SyncReason;
import dev.pleach.replica.internal.feature.partial.PartialSyncService;
import dev.pleach.replica.internal.kernel.peers.PeerLinks;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.scope.StoredReplica;
import dev.pleach.replica.internal.state.peer.MemberLogStatus;
import dev.pleach.replica.internal.state.receipt.DeletionPolicy;
import java.util.List;
import java.util.Optional;

/**
 * Finds the reason why this device cannot delete its copy of a scope yet. Must be used only on the
 * engine thread.
 */
public final class RemovalReasonFinder {
  private final Scopes scopes;
  private final StoredReplica stored;
  private final PeerLinks links;
  private final PartialSyncService partial;
  private final DeletionPolicy policy;
  private final AttachmentDelivery attachments;
  private final MemberLogStatus logs;
  private final InactiveScopes inactive;
  private final ScopeStatus status;

  public RemovalReasonFinder(
      Scopes scopes,
      StoredReplica stored,
      PeerLinks links,
      PartialSyncService partial,
      DeletionPolicy policy,
      AttachmentDelivery attachments,
      MemberLogStatus logs,
      InactiveScopes inactive,
      ScopeStatus status) {
    this.scopes = scopes;
    this.stored = stored;
    this.links = links;
    this.partial = partial;
    this.policy = policy;
    this.attachments = attachments;
    this.logs = logs;
    this.inactive = inactive;
    this.status = status;
  }

  /**
   * Returns the reason why a scope is still leaving.
   *
   * @param lacksKeyHolder true if a holder has accepted the data, but cannot decrypt the data
   * @param lacksReceipts true if the last attempt has lacked only receipts for attachments
   * @param needsStoragePeer true if the answers of the peers show that a storage peer is missing
   * @param hasStorage true if a remote storage is working
   */
  public RemovalReason find(
      ScopeId scope,
      boolean lacksKeyHolder,
      boolean lacksReceipts,
      boolean needsStoragePeer,
      boolean hasStorage) {
    boolean hasAccess = logs.scopeForRequests(scope).equals(scope);
    List<PeerId> peers = links.peersSharing(logs.scopeForRequests(scope));
    boolean isRemoved =
        scopes
            .logOf(scope)
            .flatMap(log -> log.join().exclusion())
            .equals(Optional.of(SyncReason.REMOVED));
    if (isRemoved && !logs.hasSignedOut(scope)) {
      return RemovalReason.REMOVED;
    }
    if (lacksKeyHolder) {
      return RemovalReason.NO_RECOVERY;
    }
    if (attachments.hasUnsentOffloaded(scope)
        || (attachments.hasPendingUploads(scope, false)
            && attachments.uploader().mayUploadToHost(scope))) {
      return RemovalReason.UPLOAD_NEEDED;
    }
    if (peers.stream().noneMatch(peer -> policy.countsForOnlyCopy(peer, scope))) {
      if (stored.writtenToLocalFolderUpTo(scope).isPresent()) {
        return RemovalReason.FOLDER_NOT_READ;
      }
      if (hasStorage && hasAccess && !partial.isPartial(scope)) {
        return RemovalReason.UPLOAD_NEEDED;
      }
      if (!peers.isEmpty()) {
        return RemovalReason.STORAGE_PEER_NEEDED;
      }
    }
    if (peers.isEmpty()) {
      return links
              .peersSharing(
                  inactive.catalogueOf(scope).orElseGet(() -> status.commonScopeOf(scope)))
              .isEmpty()
          ? RemovalReason.NO_PEER
          : RemovalReason.NOT_ACCEPTED;
    }
    if (needsStoragePeer) {
      return RemovalReason.STORAGE_PEER_NEEDED;
    }
    if (lacksReceipts) {
      return RemovalReason.ATTACHMENTS_NOT_ACCEPTED;
    }
    return hasAccess ? RemovalReason.NOT_ACCEPTED : RemovalReason.NO_ACCESS;
  }
}
