package dev.pleach.replica.internal.feature.attachment.hosting;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Digest;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerId;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.feature.attachment.AttachmentInventory;
import dev.pleach.replica.internal.feature.attachment.hosting.HostingMessage.MessageType;
import dev.pleach.replica.internal.kernel.access.LocalMemberLog;
import dev.pleach.replica.internal.kernel.scheduling.BackgroundJob;
import dev.pleach.replica.internal.kernel.scheduling.JobRunner;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.scope.StoredReplica;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Asks a host to delete the attachments that no document references any more. Must be used only on
 * the engine thread of an admin.
 */
public final class AttachmentReleaser {
  private final JobRunner jobs;
  private final Scopes scopes;
  private final StoredReplica stored;
  private final HostingRequests requests;

  /**
   * The scopes whose histories were read with all keys since the start. The stored references may
   * omit a block whose key has arrived only after a restart.
   */
  private final Set<ScopeId> rescanned = new HashSet<>();

  public AttachmentReleaser(
      JobRunner jobs, Scopes scopes, StoredReplica stored, HostingRequests requests) {
    this.jobs = jobs;
    this.scopes = scopes;
    this.stored = stored;
    this.requests = requests;
  }

  /**
   * Completes with false if this device cannot prove now that the host's documents do not need the
   * attachments.
   */
  public CompletableFuture<Boolean> release(
      PeerId host, DatabaseId database, AttachmentInventory inventory, List<Digest> ids) {
    Function<MessageType, CompletableFuture<Boolean>> send =
        type -> {
          LocalMemberLog log = scopes.logs().log(database);
          Set<ScopeId> all = new HashSet<>(scopes.scopesOf(database));
          log.state()
              .scopes()
              .forEach(secret -> all.add(ScopeMembership.closed(secret, database).scopeId()));
          boolean isKnown =
              all.stream().allMatch(scope -> log.keys().missing(log.state(), scope).isEmpty())
                  && inventory.knowsAllReferences(all);
          return stored
              .hashOfDatabase(database)
              .filter(_ -> isKnown)
              .map(
                  hash ->
                      HostingMessage.request(
                          type,
                          0,
                          hash,
                          ids.stream().filter(id -> !inventory.isReferenced(id)).toList()))
              .map(
                  request ->
                      requests
                          .send(host, log.name().scope(), request)
                          .thenApply(response -> response.type() == MessageType.DONE))
              .orElseGet(() -> CompletableFuture.completedFuture(false));
        };
    return send.apply(MessageType.PREPARE_RELEASE)
        .thenCompose(
            isEqual ->
                isEqual
                    ? rescan(database, inventory).thenCompose(_ -> send.apply(MessageType.RELEASE))
                    : onRefused(database));
  }

  private CompletableFuture<Boolean> onRefused(DatabaseId database) {
    stored.events().notifyAttachmentListeners(listener -> listener.releaseRefused(database));
    return CompletableFuture.completedFuture(false);
  }

  private CompletableFuture<Void> rescan(DatabaseId database, AttachmentInventory inventory) {
    List<ScopeId> due =
        scopes.scopesOf(database).stream().filter(scope -> !rescanned.contains(scope)).toList();
    return due.isEmpty()
        ? CompletableFuture.completedFuture(null)
        : jobs.run(
                JobRunner.Policy.THROTTLED,
                BackgroundJob.inOrder(due.stream().map(inventory::rescanJob).toList()))
            .thenRun(() -> rescanned.addAll(due));
  }
}
