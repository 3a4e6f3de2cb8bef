package dev.pleach.docdb.internal.network;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.ScopeId;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.HostedUser;
import dev.pleach.docdb.NotHostedException;
import dev.pleach.docdb.internal.catalog.JoinedDatabase;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.docdb.internal.executor.Tasks;
import dev.pleach.docdb.internal.executor.Waiter;
import dev.pleach.port.PeerId;
import dev.pleach.port.support.internal.Stages;
import dev.pleach.replica.Replica;
import dev.pleach.replica.internal.UploadOutcome;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Waits until a hosting node has stored a database. Must not be used on the engine thread. */
final class HostUpload {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /** The number of polls after which the node is asked for its state. */
  private static final int POLLS_PER_REQUEST = 20;

  /** Fewer bytes are no progress, because the repeated requests alone send some bytes. */
  private static final int PROGRESS_BYTES_MIN = 32_768;

  private final Replica replica;
  private final EngineInvoker executor;
  private final PeerId node;
  private final DatabaseId database;
  private final Waiter waiter;
  private final Supplier<CompletionStage<HostRequest.Response>> repeatRequest;
  private final Duration timeout;
  private final CompletableFuture<HostedUser> result = new CompletableFuture<>();
  private final Set<ScopeId> pending = new HashSet<>();
  private Duration idle = Duration.ZERO;
  private long bytesAtProgress;
  private int polls;
  private boolean hasUploadEnded;
  private Optional<CompletableFuture<UploadOutcome>> attachments = Optional.empty();

  HostUpload(
      Replica replica,
      EngineInvoker executor,
      Waiter waiter,
      PeerId node,
      DatabaseId database,
      Supplier<CompletionStage<HostRequest.Response>> repeatRequest,
      Duration timeout) {
    this.replica = replica;
    this.executor = executor;
    this.waiter = waiter;
    this.node = node;
    this.database = database;
    this.repeatRequest = repeatRequest;
    this.timeout = timeout;
  }

  /**
   * Completes with the usage after each scope has been in sync with the node and the node has
   * fetched the attachments, or after the quota is exhausted. Fails with {@link NotHostedException}
   * if the upload makes no progress within the timeout.
   *
   * @param usage the usage before the upload
   */
  CompletionStage<HostedUser> start(Set<ScopeId> scopes, HostedUser usage) {
    pending.addAll(scopes);
    poll(usage);
    return result;
  }

  private void poll(HostedUser usage) {
    if (usage.isFull()) {
      result.complete(usage);
      return;
    }
    polls++;
    boolean hasSynced =
        pending.removeAll(
            executor.await(() -> replica.internal().syncedScopes(node, Set.copyOf(pending))));
    UploadOutcome outcome = pending.isEmpty() ? pollAttachments() : UploadOutcome.INTERRUPTED;
    boolean hasEnded = outcome != UploadOutcome.INTERRUPTED;
    boolean hasJustEnded = hasEnded && !hasUploadEnded;
    hasUploadEnded = hasEnded;
    if (hasJustEnded || polls % POLLS_PER_REQUEST == 0) {
      continueAfter(
          refresh(usage),
          latest -> {
            if (hasEnded && !latest.isFetchingAttachments()) {
              finish(latest.user(), outcome);
            } else {
              pollLater(latest.user(), hasSynced || latest.user().bytes() != usage.bytes());
            }
          });
    } else {
      pollLater(usage, hasSynced);
    }
  }

  /**
   * Starts or repeats the upload of a private database's attachments. Returns {@code INTERRUPTED}
   * until the upload has ended.
   */
  private UploadOutcome pollAttachments() {
    if (!database.isPrivate()) {
      return UploadOutcome.STORED;
    }
    if (attachments
        .filter(upload -> !upload.isDone() || upload.join() != UploadOutcome.INTERRUPTED)
        .isEmpty()) {
      attachments =
          Optional.of(
              replica
                  .internal()
                  .syncStates()
                  .uploadAttachments(node, JoinedDatabase.commonScopeOf(database))
                  .toCompletableFuture());
    }
    CompletableFuture<UploadOutcome> upload = attachments.orElseThrow();
    return upload.isDone() ? upload.join() : UploadOutcome.INTERRUPTED;
  }

  private void finish(HostedUser usage, UploadOutcome outcome) {
    if (outcome != UploadOutcome.STORED && !usage.isFull()) {
      throw ApiBridge.newNotHostedException(
          "the node " + node + " has accepted the database; " + outcome.explanation());
    }
    result.complete(usage);
  }

  private void pollLater(HostedUser usage, boolean hasProgressed) {
    long bytes = polls % POLLS_PER_REQUEST == 0 ? bytesTransferred() : bytesAtProgress;
    idle = idle.plus(POLL_INTERVAL);
    if (hasProgressed || Math.abs(bytes - bytesAtProgress) > PROGRESS_BYTES_MIN) {
      idle = Duration.ZERO;
      bytesAtProgress = bytes;
    } else if (idle.compareTo(timeout) > 0) {
      throw ApiBridge.newNotHostedException(
          "the node "
              + node
              + " has accepted the database, but has received nothing more for "
              + timeout.toSeconds()
              + " s; the upload continues in the background, so call again to wait for its end");
    }
    CompletionStage<HostedUser> elapsed =
        replica.internal().withDeadline(POLL_INTERVAL, deadline -> deadline.thenApply(_ -> usage));
    continueAfter(waiter.waitFor(elapsed), this::poll);
  }

  private <T> void continueAfter(CompletionStage<T> stage, Consumer<T> step) {
    Stages.onEnd(
        stage.thenAccept(step),
        (_, failure) -> {
          if (failure != null) {
            result.completeExceptionally(failure);
          }
        });
  }

  /**
   * Returns the bytes that were sent to the node, or received from a former host or another peer.
   */
  private long bytesTransferred() {
    return executor.await(replica::status).peers().stream()
        .mapToLong(peer -> peer.peer().equals(node) ? peer.bytesOut() : peer.bytesIn())
        .sum();
  }

  /** A node may refuse a repeated request, for example because its tokens are valid only once. */
  private CompletionStage<HostRequest.Response> refresh(HostedUser known) {
    return repeatRequest
        .get()
        .exceptionally(
            failure -> {
              if (Tasks.unwrapped(failure) instanceof NotHostedException) {
                return new HostRequest.Response(known, false, 0);
              }
              throw Tasks.unwrapped(failure);
            });
  }
}
