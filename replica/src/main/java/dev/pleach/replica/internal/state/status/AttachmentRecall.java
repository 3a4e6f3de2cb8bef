package dev.pleach.replica.internal.state.status;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Digest;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.port.support.internal.Stages;
import dev.pleach.replica.internal.feature.attachment.AttachmentGc;
import dev.pleach.replica.internal.feature.attachment.AttachmentInventory.Reference;
import dev.pleach.replica.internal.feature.attachment.LocalAttachment;
import dev.pleach.replica.internal.feature.attachment.OffloadedAttachments;
import dev.pleach.replica.internal.feature.attachment.upload.AttachmentUploader;
import dev.pleach.replica.internal.feature.question.Questions;
import dev.pleach.replica.internal.feature.question.ScopeReport.Flag;
import dev.pleach.replica.internal.kernel.event.AcknowledgementListener;
import dev.pleach.replica.internal.kernel.event.AttachmentListener;
import dev.pleach.replica.internal.kernel.event.MemberLogListener;
import dev.pleach.replica.internal.kernel.event.PeerListener;
import dev.pleach.replica.internal.kernel.event.ReplicaEvents;
import dev.pleach.replica.internal.kernel.event.SyncRequestListener;
import dev.pleach.replica.internal.kernel.event.SyncTarget;
import dev.pleach.replica.internal.kernel.scheduling.JobRunner;
import dev.pleach.replica.internal.kernel.scheduling.RetryDelays;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Downloads an {@linkplain OffloadedAttachments offloaded attachment} when it is current again,
 * when it is unsent, and for a backup. Must be used only on the engine thread.
 */
public final class AttachmentRecall
    implements AcknowledgementListener,
        AttachmentListener,
        MemberLogListener,
        PeerListener,
        SyncRequestListener {
  private static final Logger LOG = LoggerFactory.getLogger(AttachmentRecall.class);

  /** Combines a burst of events. */
  private static final Duration DELAY = Duration.ofSeconds(1);

  private static final Duration RETRY_DELAY_MIN = Duration.ofMinutes(1);
  private static final Duration RETRY_DELAY_MAX = Duration.ofMinutes(16);

  /** Without a source, each download waits some seconds for a peer. */
  private static final int DOWNLOADS_AT_ONCE = 32;

  private final Scheduler scheduler;
  private final JobRunner jobs;
  private final ReplicaEvents events;
  private final Questions questions;
  private final AttachmentUploader uploader;
  private final Supplier<Optional<AttachmentGc>> collector;
  private final BooleanSupplier hasDiskSpace;

  /** The last version of the offloaded attachments in which none could need any work. */
  private long idleVersion = -1;

  private CompletableFuture<Void> lastPass = done();
  private Optional<Scheduler.Cancellation> retry = Optional.empty();
  private Duration retryDelay = RETRY_DELAY_MIN;
  private boolean isPassScheduled;

  public AttachmentRecall(
      Scheduler scheduler,
      JobRunner jobs,
      ReplicaEvents events,
      Questions questions,
      AttachmentUploader uploader,
      Supplier<Optional<AttachmentGc>> collector,
      BooleanSupplier hasDiskSpace) {
    this.scheduler = scheduler;
    this.jobs = jobs;
    this.events = events;
    this.questions = questions;
    this.uploader = uploader;
    this.collector = collector;
    this.hasDiskSpace = hasDiskSpace;
  }

  private AttachmentGc gc() {
    return collector.get().orElseThrow();
  }

  private boolean hasAny() {
    return collector
        .get()
        .filter(gc -> gc.offloaded().hasAny() && gc.offloaded().version() != idleVersion)
        .isPresent();
  }

  private Set<Digest> failed() {
    return collector.get().map(gc -> gc.offloaded().unavailable().keySet()).orElse(Set.of());
  }

  /** Returns true if an unsent attachment of a scope could not be downloaded. */
  boolean hasFailed(ScopeId scope) {
    return !failed().isEmpty()
        && gc().localAttachments().unsent(scope).stream()
            .anyMatch(one -> failed().contains(one.id()) && gc().offloaded().contains(one.id()));
  }

  @Override
  public void recallRequested() {
    if (!isPassScheduled && hasAny()) {
      isPassScheduled = true;
      var _ = scheduler.runAfter(DELAY, () -> Stages.ignore(enqueuePass()));
    }
  }

  @Override
  public void agreementWithdrawn(PeerId peer, ScopeId scope) {
    recallRequested();
  }

  @Override
  public void memberLogChanged(DatabaseId database) {
    recallRequested();
  }

  @Override
  public void peerLinked(PeerId peer) {
    recallRequested();
    if (hasAny()) {
      Stages.ignore(
          find(one -> !uploader.isPrivate(one.scope()))
              .thenCompose(references -> offerToPublicHost(peer, references)));
    }
  }

  @Override
  public void syncFinishing(SyncTarget target, Consumer<CompletionStage<?>> work) {
    if (hasAny()) {
      work.accept(enqueuePass());
    }
  }

  /**
   * Downloads the offloaded attachments of some scopes, and evicts nothing until the backup has
   * ended. Gives up when no source has any attachment of a batch.
   */
  public CompletableFuture<Void> recallForBackup(
      Predicate<ScopeId> scopes, CompletionStage<?> backup) {
    collector
        .get()
        .ifPresent(
            gc -> gc.offloaded().suspendUntil(backup.thenAcceptAsync(_ -> {}, scheduler::run)));
    return !hasAny()
        ? done()
        : find(one -> scopes.test(one.scope()) && !gc().offloaded().isUnread(one.id()))
            .thenCompose(all -> download(all, true));
  }

  private CompletableFuture<Void> enqueuePass() {
    lastPass =
        lastPass
            .thenCompose(
                _ -> {
                  isPassScheduled = false;
                  return find(
                      one ->
                          (one.isCurrent() && !gc().offloaded().isUnread(one.id()))
                              || gc().localAttachments().isUnsent(one.scope(), one.id()));
                })
            .thenCompose(due -> download(due, false).thenApply(_ -> isAnyOffloaded(due)))
            .exceptionally(
                failure -> {
                  LOG.debug("the evicted attachments are downloaded later", failure);
                  return true;
                })
            .thenAccept(this::onPassEnded);
    return lastPass;
  }

  private void onPassEnded(boolean needsRetry) {
    retry.ifPresent(Scheduler.Cancellation::cancel);
    if (needsRetry) {
      retry = Optional.of(scheduler.runAfter(retryDelay, this::recallRequested));
    }
    retryDelay = needsRetry ? RetryDelays.next(retryDelay, RETRY_DELAY_MAX) : RETRY_DELAY_MIN;
  }

  private boolean isAnyOffloaded(List<Reference> references) {
    return references.stream().anyMatch(one -> gc().offloaded().contains(one.id()));
  }

  /** Lists references. Those whose download has failed come last, so that they delay no others. */
  private CompletableFuture<List<Reference>> find(Predicate<Reference> filter) {
    List<Reference> found = new ArrayList<>();
    long version = gc().offloaded().version();
    return jobs.run(JobRunner.Policy.CONTINUOUS, gc().offloaded().visitJob(found::add))
        .thenApply(
            _ -> {
              idleVersion = found.stream().allMatch(this::isIdle) ? version : -1;
              return found.stream()
                  .filter(filter)
                  .sorted(Comparator.comparing(one -> failed().contains(one.id())))
                  .toList();
            });
  }

  /** Most offloaded attachments of a phone are photos of others, which need no repeated scans. */
  private boolean isIdle(Reference reference) {
    return gc().offloaded().isUnread(reference.id())
        && uploader.isPrivate(reference.scope())
        && !gc().localAttachments().isUnsent(reference.scope(), reference.id());
  }

  private CompletableFuture<Void> download(List<Reference> rest, boolean mayGiveUp) {
    if (rest.isEmpty()) {
      return done();
    }
    List<Reference> batch = rest.subList(0, Math.min(DOWNLOADS_AT_ONCE, rest.size()));
    CompletableFuture<Void> all = jobs.run(JobRunner.Policy.CONTINUOUS, () -> false);
    long batchBytes = 0;
    for (Reference one : batch) {
      long bytes = gc().offloaded().bytesOf(one.id());
      // An unsent attachment may exceed the limit, because only an excess starts an eviction.
      boolean mayExceed =
          batchBytes == 0
              && !gc().isOverLimit()
              && gc().localAttachments().isUnsent(one.scope(), one.id());
      if (bytes > 0
          && (mayExceed || gc().hasCapacityFor(batchBytes + bytes))
          && hasDiskSpace.getAsBoolean()) {
        batchBytes += bytes;
        all = all.thenCombine(gc().inventory().download(one), (_, done) -> done);
      }
    }
    return all.thenCompose(
        _ -> {
          batch.forEach(this::onDownloadEnded);
          return mayGiveUp && batch.stream().allMatch(one -> failed().contains(one.id()))
              ? done()
              : download(rest.subList(batch.size(), rest.size()), mayGiveUp);
        });
  }

  private void onDownloadEnded(Reference reference) {
    boolean hasFailed = gc().offloaded().contains(reference.id());
    gc().offloaded().setUnavailable(reference, hasFailed);
    if (!hasFailed) {
      retryDelay = RETRY_DELAY_MIN; // Under a storage limit, each pass moves only some attachments.
      uploader.scheduleRounds();
      events.notifyAttachmentListeners(
          listener -> listener.attachmentReferenceChanged(reference.scope()));
    }
    events.notifySyncStateChanged(reference.scope());
  }

  /**
   * The host of a public database neither lists its attachments nor searches histories, so a new
   * host is asked to download each attachment that this device must deliver.
   */
  private CompletableFuture<Void> offerToPublicHost(PeerId peer, List<Reference> references) {
    CompletableFuture<Void> all = done();
    for (ScopeId scope : references.stream().map(Reference::scope).distinct().toList()) {
      CompletableFuture<Boolean> isHost =
          questions
              .ask(peer, scope, Set.of(Flag.WAIT))
              .thenApply(answer -> answer.has(Flag.HOSTS_ATTACHMENTS));
      for (Reference one : references) {
        if (one.scope().equals(scope)) {
          all = all.thenCompose(_ -> isHost).thenCompose(is -> is ? offer(peer, one) : done());
        }
      }
    }
    return all;
  }

  private CompletableFuture<Void> offer(PeerId host, Reference reference) {
    ScopeId scope = reference.scope();
    Digest id = reference.id();
    if (!(gc().localAttachments().isNeeded(scope, id) || gc().offloaded().isUnread(id))
        || gc().localAttachments().isConfirmedBy(host, scope, id)) {
      return done();
    }
    LocalAttachment attachment = new LocalAttachment(id, gc().offloaded().bytesOf(id));
    return questions
        .askToFetch(host, scope, attachment, reference.document())
        .thenAccept(
            answer -> {
              if (answer.has(Flag.HAS_ATTACHMENT)) {
                gc().localAttachments().confirm(host, scope, List.of(id));
              } else if (answer.has(Flag.SHARES)) {
                gc().offloaded().markMissing(List.of(id));
              }
            });
  }

  private static CompletableFuture<Void> done() {
    return CompletableFuture.completedFuture(null);
  }
}
