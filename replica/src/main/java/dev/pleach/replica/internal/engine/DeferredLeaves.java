package dev.pleach.replica.internal.engine;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.Batch;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.Changes;
import dev.pleach.replica.Position;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.commit.Committer;
import dev.pleach.replica.internal.event.AcknowledgementListener;
import dev.pleach.replica.internal.event.SyncStateListener;
import dev.pleach.replica.internal.scheduling.BackgroundJob;
import dev.pleach.replica.internal.scheduling.EngineExecutor;
import dev.pleach.replica.internal.scheduling.JobRunner;
import dev.pleach.replica.internal.scope.Acceptance;
import dev.pleach.replica.internal.scope.ScopeCompleteness;
import dev.pleach.replica.internal.scope.Scopes;
import dev.pleach.replica.internal.scope.StoredReplica;
import dev.pleach.replica.internal.state.SyncStateService;
import dev.pleach.replica.internal.store.ChangeLog;
import dev.pleach.replica.internal.store.LocalStore;
import dev.pleach.replica.internal.store.StoreSchema;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leaves a scope only after a peer has accepted its data for this request, or after an upload to a
 * remote storage. Until then the scope is <i>leaving</i>, and syncs as before. Must be used only on
 * the engine thread.
 *
 * <p>The state record {@code leaving/<scope>} contains the ordinal of a {@link Mode} in one byte,
 * and the caller's label in UTF-8.
 */
public final class DeferredLeaves implements AcknowledgementListener, SyncStateListener {
  private static final Logger LOG = LoggerFactory.getLogger(DeferredLeaves.class);
  private static final String LEAVING = StoreSchema.Records.LEAVING_SCOPES;
  private static final String HANDED_OVER = StoreSchema.Records.HANDED_OVER_SCOPES;
  private static final int PAGE_SIZE = 256;

  /** The commit sequence number that stands for a scope that was never sent. */
  private static final long NEVER = -1;

  private final EngineExecutor executor;
  private final JobRunner jobs;
  private final LocalStore local;
  private final Committer committer;
  private final Scopes scopes;
  private final StoredReplica stored;
  private final SyncStateService state;
  private final Consumer<ScopeId> leave;
  private final Function<ScopeId, CompletionStage<Void>> discard;
  private final Consumer<ScopeId> retainAttachments;
  private final Map<ScopeId, Request> requests = new TreeMap<>();
  private final JobRunner.Handle uploadCheck;

  /** The way in which a scope is left. The ordinals are stored. */
  public enum Mode {
    LEAVE,
    /** Also deletes the documents. */
    DISCARD,
    /** Also waits for the scopes whose labels start with the label of this request. */
    LEAVE_LAST
  }

  private static final class Request {
    final Mode mode;
    final boolean deletesDocuments;
    final String label;
    final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** True for a scope that is sent, and only waits for the other scopes of its database. */
    boolean isSent;

    /** True while only the upload of attachments prevents the scope from being left. */
    boolean awaitsUploads;

    /** Completes when the documents are deleted, if the deletion has begun. */
    CompletionStage<Void> deleted = CompletableFuture.completedFuture(null);

    Optional<Acceptance.Request> acceptance = Optional.empty();

    Request(Mode mode, String label) {
      this.mode = mode;
      this.deletesDocuments = mode == Mode.DISCARD;
      this.label = label;
    }

    byte[] toBytes() {
      byte[] text = label.getBytes(StandardCharsets.UTF_8);
      return ByteBuffer.allocate(1 + text.length).put((byte) mode.ordinal()).put(text).array();
    }

    static Request read(byte[] bytes) {
      return new Request(
          Mode.values()[bytes[0]], new String(bytes, 1, bytes.length - 1, StandardCharsets.UTF_8));
    }
  }

  /**
   * Creates the component.
   *
   * @param leave leaves a scope at once
   * @param discard leaves a scope at once, and deletes its documents
   * @param retainAttachments keeps those attachments of a scope that may exist only on this device
   */
  DeferredLeaves(
      EngineExecutor executor,
      JobRunner jobs,
      LocalStore local,
      Committer committer,
      Scopes scopes,
      StoredReplica stored,
      SyncStateService state,
      Consumer<ScopeId> leave,
      Function<ScopeId, CompletionStage<Void>> discard,
      Consumer<ScopeId> retainAttachments) {
    this.retainAttachments = retainAttachments;
    this.executor = executor;
    this.jobs = jobs;
    this.local = local;
    this.committer = committer;
    this.scopes = scopes;
    this.stored = stored;
    this.state = state;
    this.leave = leave;
    this.discard = discard;
    uploadCheck = jobs.register(JobRunner.Policy.RETRYING, this::checkUploads);
  }

  void resume() {
    local
        .store()
        .states()
        .forEach(
            LEAVING,
            (name, value) ->
                requests.put(ScopeId.parse(name.substring(LEAVING.length())), Request.read(value)));
    requests.forEach(this::askPeers);
  }

  /** Returns true if a store records that a scope is leaving. May be called from any thread. */
  public static boolean isLeaving(Store store, ScopeId scope) {
    return store.states().get(LEAVING + scope.hex()).isPresent();
  }

  boolean isLeaving(ScopeId scope) {
    return requests.containsKey(scope);
  }

  /** Returns the label of each leaving scope. */
  public Map<ScopeId, String> labels() {
    Map<ScopeId, String> labels = new TreeMap<>();
    requests.forEach((scope, request) -> labels.put(scope, request.label));
    return labels;
  }

  /** Completes when a scope is not leaving any more, because it was left or joined again. */
  public CompletionStage<Void> whenEnded(ScopeId scope) {
    Request request = requests.get(scope);
    return request == null
        ? CompletableFuture.completedFuture(null)
        : request.ended.thenApply(result -> result);
  }

  /** Leaves a scope now or later. Completes with true if the scope was left now. */
  public CompletionStage<Boolean> request(ScopeId scope, Mode mode, String label) {
    Request request = new Request(mode, label);
    if (scopes.find(scope).isEmpty()) {
      if (request.deletesDocuments) {
        retainAttachments.accept(scope);
      }
      return leaveNow(scope, request).thenApply(left -> true);
    }
    write(scope, StateRecord.put(LEAVING + scope.hex(), request.toBytes()));
    Request former = requests.put(scope, request);
    if (former != null) {
      former.acceptance.ifPresent(Acceptance.Request::close);
      var unused = request.ended.thenRun(() -> former.ended.complete(null));
    }
    askPeers(scope, request);
    stored.events().notifyScopeListeners(listener -> listener.scopeLeaving(scope));
    // A member log is never deleted, and an empty scope has nothing to lose.
    if (stored.isMemberLog(scope)) {
      return leaveIfSent(scope);
    }
    return leaveUnlessChanged(scope, request, NEVER, any -> true);
  }

  /**
   * Leaves a leaving scope without an acceptance, if its local edits have been sent at some time.
   */
  public CompletionStage<Boolean> leaveIfSent(ScopeId scope) {
    Request request = requests.get(scope);
    return request == null
        ? CompletableFuture.completedFuture(true)
        : leaveUnlessChanged(
            scope,
            request,
            stored.sentUpTo(scope).orElse(NEVER),
            document -> state.policy().mayBeOnlyCopy(scope, document));
  }

  /**
   * Waits briefly for the connected peers to accept a leaving scope. Completes with true if the
   * scope was left.
   */
  public CompletionStage<Boolean> awaitAnswers(ScopeId scope) {
    Request request = requests.get(scope);
    CompletionStage<Void> answered =
        request == null
            ? CompletableFuture.completedFuture(null)
            : request
                .acceptance
                .orElseThrow()
                .answered()
                .thenCompose(done -> executor.call(() -> request.deleted))
                .thenCompose(deleted -> deleted);
    return answered.thenApply(done -> scopes.find(scope).isEmpty());
  }

  /** Keeps a leaving scope, because the application has joined the scope again. */
  void cancel(ScopeId scope) {
    if (isLeaving(scope)) {
      write(scope, StateRecord.delete(LEAVING + scope.hex()));
      Objects.requireNonNull(requests.remove(scope)).ended.complete(null);
    }
  }

  /** Returns the deletions that must be written when a scope is left. */
  static List<StateRecord> deletions(ScopeId scope) {
    return List.of(
        StateRecord.delete(LEAVING + scope.hex()), StateRecord.delete(HANDED_OVER + scope.hex()));
  }

  /** Ends the request of a scope that was left for any reason. */
  void onLeft(ScopeId scope) {

    Optional.ofNullable(requests.remove(scope)).ifPresent(one -> one.ended.complete(null));
    retrySentRequests();
  }

  private void retrySentRequests() {
    new TreeMap<>(requests)
        .forEach(
            (scope, request) -> {
              if (request.isSent) {
                logFailure(
                    scope,
                    executor
                        .call(() -> leaveUnlessNeeded(scope, request))
                        .thenCompose(left -> left));
              }
            });
  }

  // ---- confirmations

  private void askPeers(ScopeId scope, Request request) {
    Acceptance.Request asking =
        state.request(scope, acceptance -> onAccepted(scope, request, acceptance));
    request.acceptance = Optional.of(asking);
    var unused = request.ended.thenRun(asking::close);
  }

  private CompletionStage<Boolean> onAccepted(
      ScopeId scope, Request request, Acceptance acceptance) {
    Predicate<DocumentId> isExcluded =
        document ->
            acceptance.coversOnlyCopies()
                || state.policy().mayBeOnlyCopy(scope, document)
                || local
                    .rows()
                    .entry(document)
                    .filter(entry -> entry.lastChange() > acceptance.upTo())
                    .isPresent();
    CompletionStage<Boolean> left =
        state
            .attachments()
            .handOver(acceptance.peer(), scope)
            .thenCompose(
                done ->
                    leaveUnlessChanged(
                        scope,
                        request,
                        acceptance.coversOnlyCopies() ? acceptance.upTo() : NEVER,
                        isExcluded));
    logFailure(scope, left);
    return left;
  }

  @Override
  public void scopeUploaded(ScopeId scope, long commitSequence) {
    // The log of a tentative scope is marked, and only this device may be able to remove the mark.
    boolean isTentative = stored.completeness().stateOf(scope) == ScopeCompleteness.State.TENTATIVE;
    Optional.ofNullable(requests.get(scope))
        .filter(request -> !isTentative || !request.deletesDocuments)
        .ifPresent(
            request ->
                logFailure(scope, leaveUnlessChanged(scope, request, commitSequence, any -> true)));
  }

  @Override
  public void syncStateChanged() {
    if (!requests.isEmpty() && requests.values().stream().anyMatch(one -> one.awaitsUploads)) {
      uploadCheck.start();
    }
  }

  /** Asks for a new acceptance after an upload, because the earlier acceptance may be old. */
  private boolean checkUploads() {
    new TreeMap<>(requests)
        .forEach(
            (scope, request) -> {
              if (request.awaitsUploads && !hasPendingUploads(scope, request)) {
                request.awaitsUploads = false;
                request.acceptance.ifPresent(Acceptance.Request::close);
                askPeers(scope, request);
              }
            });
    return false;
  }

  /**
   * Nothing uploads the attachments of a scope that was left. A leaving database keeps all its
   * scopes meanwhile, because a collection cannot sync without the erasures in the catalogue.
   */
  private boolean hasPendingUploads(ScopeId scope, Request request) {
    return state.attachments().hasPendingUploads(scope, !request.deletesDocuments);
  }

  // ---- leaving

  /**
   * Leaves a scope unless a matching document has changed after a commit. The search follows the
   * change log, so the search also finds the edits that are made meanwhile.
   */
  private CompletionStage<Boolean> leaveUnlessChanged(
      ScopeId scope, Request request, long sentUpTo, Predicate<DocumentId> filter) {
    ChangeLog log = new ChangeLog(local.store().indexes());
    Position[] position = {sentUpTo == NEVER ? Position.START : ChangeLog.positionAfter(sentUpTo)};
    List<CompletionStage<Boolean>> result = new ArrayList<>(1);
    BackgroundJob search =
        () -> {
          Changes page = log.changes(scope, position[0], PAGE_SIZE);
          position[0] = page.next();
          if (page.documents().isEmpty()) {
            result.add(leaveUnlessNeeded(scope, request));
          } else if (page.documents().stream().anyMatch(filter)) {
            result.add(CompletableFuture.completedFuture(false));
          }
          return result.isEmpty();
        };
    return jobs.runNow(JobRunner.Policy.CONTINUOUS, search).thenCompose(done -> result.get(0));
  }

  /** Collections cannot sync without the member log, or without the erasures in the catalogue. */
  private boolean isNeeded(ScopeId scope, Request request) {
    if (request.mode == Mode.LEAVE_LAST) {
      return requests.values().stream()
          .anyMatch(
              other -> other != request && !other.isSent && other.label.startsWith(request.label));
    }
    return scopes
        .find(scope)
        .filter(ScopeMembership::isMemberLog)
        .flatMap(ScopeMembership::closedDatabase)
        .filter(database -> scopes.scopesOf(database).size() > 1)
        .isPresent();
  }

  private CompletionStage<Boolean> leaveUnlessNeeded(ScopeId scope, Request request) {
    if (requests.get(scope) != request) {
      return CompletableFuture.completedFuture(scopes.find(scope).isEmpty());
    }
    request.awaitsUploads = hasPendingUploads(scope, request);
    if (request.awaitsUploads) {
      return CompletableFuture.completedFuture(false);
    }
    boolean wasSent = request.isSent;
    request.isSent = isNeeded(scope, request);
    if (request.isSent && !wasSent) {
      retrySentRequests();
    }
    if (request.deletesDocuments && !request.isSent) {
      // Peers sync documents, but fetch attachments only on demand.
      retainAttachments.accept(scope);
    }
    return request.isSent
        ? CompletableFuture.completedFuture(false)
        : leaveNow(scope, request).thenApply(left -> true);
  }

  /** Carries out the request of a leaving scope, although the scope may have unsent changes. */
  public CompletionStage<Void> leaveNow(ScopeId scope) {
    Request request = requests.get(scope);
    return request == null ? CompletableFuture.completedFuture(null) : leaveNow(scope, request);
  }

  private CompletionStage<Void> leaveNow(ScopeId scope, Request request) {
    if (request.deletesDocuments) {
      request.deleted = discard.apply(scope);
      return request.deleted;
    }
    leave.accept(scope);
    return CompletableFuture.completedFuture(null);
  }

  /** The next sync repeats an attempt that has failed. */
  private static void logFailure(ScopeId scope, CompletionStage<Boolean> attempt) {
    attempt.whenComplete(
        (hasLeft, failure) -> {
          if (failure != null) {
            LOG.debug("scope {} is not left now", scope, failure);
          }
        });
  }

  /** Returns the record that stores the current request of a scope, or its absence. */
  StateRecord currentRecord(ScopeId scope) {
    Request request = requests.get(scope);
    return request == null
        ? StateRecord.delete(LEAVING + scope.hex())
        : StateRecord.put(LEAVING + scope.hex(), request.toBytes());
  }

  /** Returns the stored record of the changes that peers have handed over to this device. */
  Optional<StateRecord> handOverRecord(ScopeId scope) {
    String name = HANDED_OVER + scope.hex();
    return local.store().states().get(name).map(value -> StateRecord.put(name, value));
  }

  private void write(ScopeId scope, StateRecord record) {
    committer.commitRecords(
        List.of(record), () -> local.store().commit(Batch.ofStates(List.of(currentRecord(scope)))));
  }
}
