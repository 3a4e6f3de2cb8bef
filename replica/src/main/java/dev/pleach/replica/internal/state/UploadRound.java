package dev.pleach.replica.internal.state;

import dev.pleach.dag.Digest;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.Role;
import dev.pleach.port.PeerId;
import dev.pleach.replica.UploadOutcome;
import dev.pleach.replica.internal.access.LocalMemberLog;
import dev.pleach.replica.internal.attachment.AttachmentInventory;
import dev.pleach.replica.internal.attachment.AttachmentInventory.Reference;
import dev.pleach.replica.internal.hosting.AttachmentReleaser;
import dev.pleach.replica.internal.hosting.HostComparison;
import dev.pleach.replica.internal.hosting.HostingMessage;
import dev.pleach.replica.internal.hosting.HostingMessage.MessageType;
import dev.pleach.replica.internal.hosting.HostingRequests;
import dev.pleach.replica.internal.peers.PeerLinks;
import dev.pleach.replica.internal.scheduling.JobRunner;
import dev.pleach.replica.internal.state.ScopeReport.Flag;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * One attempt to bring the attachments of a private database up to date on a host. Must be used
 * only on the engine thread.
 */
final class UploadRound {
  private final PeerId host;
  private final LocalMemberLog log;
  private final JobRunner jobs;
  private final PeerLinks links;
  private final Questions questions;
  private final HostingRequests requests;
  private final AttachmentReleaser releaser;
  private final AttachmentInventory inventory;
  private final boolean isAdmin;
  private final HostComparison comparison;
  private final Map<ScopeId, CompletableFuture<Answer>> answers = new HashMap<>();
  private final Set<ScopeId> unsyncedScopes = new HashSet<>();
  private UploadOutcome outcome = UploadOutcome.STORED;
  private long smallestRefusedBytes = Long.MAX_VALUE;
  private boolean isReleasePending;
  private boolean mayReleaseMore;
  private boolean isCancelled;

  UploadRound(
      PeerId host,
      LocalMemberLog log,
      JobRunner jobs,
      PeerLinks links,
      Questions questions,
      HostingRequests requests,
      AttachmentReleaser releaser,
      AttachmentInventory inventory) {
    this.host = host;
    this.log = log;
    this.jobs = jobs;
    this.links = links;
    this.questions = questions;
    this.requests = requests;
    this.releaser = releaser;
    this.inventory = inventory;
    isAdmin = log.role().filter(Role::mayInvite).isPresent();
    comparison = new HostComparison(inventory, this::send, isAdmin);
  }

  CompletableFuture<UploadOutcome> run(Set<ScopeId> scopes) {
    Set<ScopeId> sent = scopes.stream().filter(this::maySend).collect(Collectors.toSet());
    return jobs.run(
            JobRunner.Policy.CONTINUOUS,
            inventory.visitJob(
                reference -> {
                  if (scopes.contains(reference.scope())) {
                    comparison.add(reference, sent.contains(reference.scope()));
                  }
                }))
        .thenCompose(
            listed ->
                isAdmin || comparison.hasLocalContent()
                    ? ask(log.name().scope()).thenCompose(this::compare)
                    : done())
        .thenApply(ended -> outcome);
  }

  /** The attachments of documents that a replicator or a limit withholds are withheld too. */
  private boolean maySend(ScopeId scope) {
    return links.offers(host, scope)
        && links
            .stateOf(host, scope)
            .map(state -> state.flow().sends() && state.listsAll())
            .orElse(true);
  }

  private CompletableFuture<Void> compare(Answer answer) {
    if (!answer.has(Flag.HOSTS_ATTACHMENTS)) {
      if (comparison.hasLocalContent()) {
        report(
            answer.flags().isEmpty() && links.sendsReports(host)
                ? UploadOutcome.INTERRUPTED
                : UploadOutcome.UNSUPPORTED);
      }
      return done();
    }
    return comparison
        .run()
        .thenCompose(
            result -> {
              if (result != MessageType.DONE) {
                report(toOutcome(result));
                return done();
              }
              return release().thenCompose(released -> mayReleaseMore ? done() : uploadMissing());
            });
  }

  private CompletableFuture<Void> release() {
    List<Digest> ids = comparison.unreferenced();
    return ids.isEmpty()
        ? done()
        : releaser
            .release(host, log.database(), inventory, ids)
            .thenAccept(
                isReleased -> {
                  isReleasePending = !isReleased;
                  mayReleaseMore = isReleased && ids.size() == HostingMessage.ITEMS_MAX;
                });
  }

  private CompletableFuture<Void> uploadMissing() {
    CompletableFuture<Void> result = new CompletableFuture<>();
    uploadNext(comparison.missing().iterator(), result);
    return result;
  }

  /**
   * Starts each attachment in a task of its own, because thousands of attachments may be skipped.
   */
  private void uploadNext(Iterator<Reference> missing, CompletableFuture<Void> result) {
    if (isCancelled || !missing.hasNext()) {
      result.complete(null);
      return;
    }
    var unused =
        jobs.run(JobRunner.Policy.CONTINUOUS, () -> false)
            .thenCompose(started -> upload(missing.next()))
            .whenComplete(
                (ended, failure) -> {
                  if (failure == null) {
                    uploadNext(missing, result);
                  } else {
                    result.completeExceptionally(failure);
                  }
                });
  }

  /**
   * The host must have the document first. Otherwise, an admin could release the attachment as
   * unreferenced.
   */
  private CompletableFuture<Void> upload(Reference reference) {
    long bytes = inventory.storedBytes(reference.id());
    if (bytes >= smallestRefusedBytes || !inventory.canUpload(reference)) {
      return done();
    }
    return ask(reference.scope())
        .thenCompose(
            answer -> {
              if (answer.hasAllLocalData()) {
                return sendChunks(reference, bytes, Optional.empty(), 0);
              }
              unsyncedScopes.add(reference.scope());
              if (answer.has(Flag.OVER_QUOTA)) {
                report(UploadOutcome.NO_SPACE);
              } else {
                report(
                    answer.has(Flag.DECLINES)
                        ? UploadOutcome.UNSUPPORTED
                        : UploadOutcome.INTERRUPTED);
              }
              return done();
            });
  }

  private CompletableFuture<Void> sendChunks(
      Reference reference, long bytes, Optional<Digest> after, long bytesOnHost) {
    Digest id = reference.id();
    List<Digest> page = inventory.chunksOf(id, after, HostingMessage.ITEMS_MAX);
    if (isCancelled || !inventory.canUpload(reference)) {
      return done();
    }
    if (page.isEmpty()) {
      if (bytesOnHost >= bytes) {
        inventory.markDelivered(id);
      } else {
        report(UploadOutcome.FAILED);
      }
      return done();
    }
    return send(HostingMessage.request(MessageType.STORE, bytes, id, page))
        .thenCompose(
            response -> {
              if (response.type() == MessageType.DONE) {
                return sendChunks(
                    reference, bytes, Optional.of(page.get(page.size() - 1)), response.amount());
              }
              if (response.type() == MessageType.NO_SPACE) {
                smallestRefusedBytes = bytes;
              }
              report(toOutcome(response.type()));
              return done();
            });
  }

  private static UploadOutcome toOutcome(MessageType refusal) {
    return switch (refusal) {
      case RETRY -> UploadOutcome.INTERRUPTED;
      case NO_SPACE -> UploadOutcome.NO_SPACE;
      default -> UploadOutcome.FAILED;
    };
  }

  private void report(UploadOutcome problem) {
    outcome = Collections.max(List.of(outcome, problem));
  }

  private CompletableFuture<Answer> ask(ScopeId scope) {
    return answers.computeIfAbsent(scope, any -> questions.ask(host, scope, Set.of(Flag.WAIT)));
  }

  private CompletableFuture<HostingMessage> send(HostingMessage request) {
    return requests.send(host, log.name().scope(), request);
  }

  private static CompletableFuture<Void> done() {
    return CompletableFuture.completedFuture(null);
  }

  void cancel() {
    isCancelled = true;
  }

  /** Returns true once for a scope whose documents the host lacked in this round. */
  boolean removeUnsynced(ScopeId scope) {
    return unsyncedScopes.remove(scope);
  }

  boolean isReleasePending() {
    return isReleasePending;
  }

  /**
   * Returns true if the round has ended before its uploads, because further space can be freed
   * first.
   */
  boolean mayReleaseMore() {
    return mayReleaseMore;
  }
}
