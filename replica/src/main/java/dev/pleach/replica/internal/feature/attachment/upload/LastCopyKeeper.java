package dev.pleach.replica.internal.feature.attachment.upload;

import dev.pleach.dag.Digest;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.internal.Hosts;
import dev.pleach.port.PeerId;
import dev.pleach.replica.ChunkSet;
import dev.pleach.replica.internal.feature.attachment.AttachmentInventory;
import dev.pleach.replica.internal.feature.attachment.AttachmentInventory.Reference;
import dev.pleach.replica.internal.feature.attachment.LocalAttachment;
import dev.pleach.replica.internal.feature.attachment.hosting.HostClient;
import dev.pleach.replica.internal.feature.attachment.hosting.HostComparison;
import dev.pleach.replica.internal.feature.attachment.hosting.HostingMessage;
import dev.pleach.replica.internal.feature.attachment.hosting.HostingRequests;
import dev.pleach.replica.internal.feature.question.Questions;
import dev.pleach.replica.internal.feature.question.ScopeReport.Flag;
import dev.pleach.replica.internal.kernel.peers.PeerLinks;
import dev.pleach.replica.internal.kernel.scheduling.JobRunner;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Downloads the attachments of which a host has the last copy, before the host deletes a database.
 * Must be used only on the engine thread.
 */
final class LastCopyKeeper {
  private final JobRunner jobs;
  private final Scopes scopes;
  private final PeerLinks links;
  private final Questions questions;
  private final HostingRequests requests;
  private final AttachmentUploader uploader;
  private final AttachmentInventory inventory;

  /** The references whose content may exist only on the host. */
  private final List<Reference> remaining = new ArrayList<>();

  LastCopyKeeper(
      JobRunner jobs,
      Scopes scopes,
      PeerLinks links,
      Questions questions,
      HostingRequests requests,
      AttachmentUploader uploader,
      AttachmentInventory inventory) {
    this.jobs = jobs;
    this.scopes = scopes;
    this.links = links;
    this.questions = questions;
    this.requests = requests;
    this.uploader = uploader;
    this.inventory = inventory;
  }

  /**
   * Completes with true if every referenced attachment of the host is on this device or another
   * host.
   */
  CompletableFuture<Boolean> run(PeerId host, ScopeId commonScope, Set<ScopeId> all) {
    inventory.requireAllReferences();
    CompletableFuture<Void> work = findReferences(all);
    for (PeerId peer : links.peersSharing(commonScope)) {
      // Only a newer host counts, so that two simultaneous calls cannot rely on each other's host.
      if (uploader.isRelay(peer, commonScope)
          && (peer.equals(host)
              || new Hosts(scopes.logOf(commonScope).orElseThrow().state())
                  .isNewer(peer.key(), host.key()))) {
        work = work.thenCompose(_ -> compare(peer, commonScope, peer.equals(host)));
      }
    }
    return work.thenCompose(_ -> keepAll(host))
        .thenApply(isKept -> isKept && hasAllKeys(commonScope, all))
        .thenCompose(
            isKept ->
                isKept
                    ? CompletableFuture.completedFuture(true)
                    : questions.askWhetherDeclined(host, commonScope));
  }

  /** Includes the references of other local databases to the attachments of the given scopes. */
  private CompletableFuture<Void> findReferences(Set<ScopeId> all) {
    List<Reference> elsewhere = new ArrayList<>();
    return jobs.run(
            JobRunner.Policy.CONTINUOUS,
            inventory.visitJob(one -> (all.contains(one.scope()) ? remaining : elsewhere).add(one)))
        .thenRun(
            () -> {
              remaining.removeIf(one -> !one.isCurrent() && inventory.isErased(one.id()));
              Set<Digest> ids = remaining.stream().map(Reference::id).collect(Collectors.toSet());
              elsewhere.stream()
                  .filter(one -> ids.contains(one.id()) && scopes.find(one.scope()).isPresent())
                  .forEach(remaining::add);
            });
  }

  private boolean hasAllKeys(ScopeId commonScope, Set<ScopeId> all) {
    return scopes
        .logOf(commonScope)
        .map(
            log -> all.stream().allMatch(scope -> log.keys().missing(log.state(), scope).isEmpty()))
        .orElse(true);
  }

  /** Drops the references that the leaving host lacks, or that another host has. */
  private CompletableFuture<Void> compare(PeerId relay, ScopeId log, boolean isLeaving) {
    HostComparison comparison =
        new HostClient(requests, relay, log).newComparison(Optional.empty());
    remaining.forEach(reference -> comparison.add(reference.id(), true));
    return questions
        .ask(relay, log, Set.of(Flag.WAIT))
        .thenCompose(
            answer -> {
              if (!answer.has(Flag.HOSTS_ATTACHMENTS)) {
                remaining.removeIf(_ -> isLeaving && answer.has(Flag.SHARES));
                return CompletableFuture.completedFuture(null);
              }
              return comparison
                  .run()
                  .thenAccept(
                      result ->
                          remaining.removeIf(
                              one ->
                                  result == HostingMessage.MessageType.DONE
                                      && comparison.isMissing(one.id()) == isLeaving));
            });
  }

  private CompletableFuture<Boolean> keepAll(PeerId host) {
    CompletableFuture<Boolean> all = CompletableFuture.completedFuture(true);
    for (Reference reference : remaining) {
      all =
          all.thenCompose(
              isKept ->
                  isKept
                      ? inventory.download(reference).thenCompose(_ -> keep(host, reference))
                      : CompletableFuture.completedFuture(false));
    }
    return all;
  }

  /** Completes with true if this device has the attachment, or the host states that it lacks it. */
  private CompletableFuture<Boolean> keep(PeerId host, Reference reference) {
    if (inventory.canUpload(reference)) {
      inventory.attachments().keep(reference);
      return CompletableFuture.completedFuture(true);
    }
    if (uploader.isRelay(host, reference.scope())) {
      return CompletableFuture.completedFuture(false);
    }
    long bytes = inventory.setOf(reference).map(ChunkSet::length).orElse(0L);
    return questions
        .ask(
            host,
            reference.scope(),
            Set.of(),
            Optional.of(new LocalAttachment(reference.id(), bytes)))
        .thenApply(answer -> answer.has(Flag.SHARES) && !answer.has(Flag.HAS_ATTACHMENT));
  }
}
