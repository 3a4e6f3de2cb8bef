package dev.pleach.replica.internal.engine;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Tip;
import dev.pleach.port.Batch;
import dev.pleach.port.PeerId;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.Changes;
import dev.pleach.replica.Position;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.commit.LocalAuthor;
import dev.pleach.replica.internal.peers.PeerLinks;
import dev.pleach.replica.internal.peers.PeerNotices;
import dev.pleach.replica.internal.scheduling.BackgroundJob;
import dev.pleach.replica.internal.scheduling.EngineExecutor;
import dev.pleach.replica.internal.scheduling.JobRunner;
import dev.pleach.replica.internal.scope.Scopes;
import dev.pleach.replica.internal.scope.StoredReplica;
import dev.pleach.replica.internal.store.ChangeLog;
import dev.pleach.replica.internal.store.LocalStore;
import dev.pleach.replica.internal.store.PartialScopeRecord;
import dev.pleach.replica.internal.store.ReplicaEvents;
import dev.pleach.replica.internal.store.StoreSchema;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leaves a scope only after a peer or a remote storage has the changes that exist only on this
 * device. Until then the scope is <i>leaving</i>, and syncs as before. Must be used only on the
 * engine thread.
 *
 * <p>Two devices that both leave a scope must not rely on each other. A device therefore asks the
 * peer that has received its changes, and leaves only if that peer stays. The peer may now have the
 * only copy of those changes, so the peer will not leave without asking either.
 *
 * <p>The state record {@code leaving/<scope>} contains one byte, which is 1 if the documents are to
 * be deleted, and the caller's label in UTF-8. The state record {@code handed-over/<scope>} exists
 * after a peer has asked this device.
 */
public final class DeferredLeaves implements ReplicaEvents.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(DeferredLeaves.class);
  private static final String LEAVING = StoreSchema.Records.LEAVING_SCOPES;
  private static final String HANDED_OVER = StoreSchema.Records.HANDED_OVER_SCOPES;
  private static final int PAGE_SIZE = 256;
  private static final int SCOPE_ID_BYTES = 32;

  /** The commit sequence number that stands for a scope that was never sent. */
  private static final long NEVER = -1;

  private final EngineExecutor executor;
  private final JobRunner jobs;
  private final LocalStore local;
  private final Scopes scopes;
  private final StoredReplica stored;
  private final LocalAuthor author;
  private final PeerLinks links;
  private final Consumer<ScopeId> leave;
  private final Function<ScopeId, CompletionStage<Void>> discard;
  private final Consumer<ScopeId> retainAttachments;
  private final Map<ScopeId, Request> requests = new TreeMap<>();

  /** The commit sequence number up to which each scope was uploaded since the start. */
  private final Map<ScopeId, Long> uploaded = new HashMap<>();

  private static final class Request {
    final boolean deletesDocuments;
    final String label;
    final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** True for a member log that is sent, and only waits for the other scopes of its database. */
    boolean isSent;

    Request(boolean deletesDocuments, String label) {
      this.deletesDocuments = deletesDocuments;
      this.label = label;
    }

    byte[] toBytes() {
      byte[] text = label.getBytes(StandardCharsets.UTF_8);
      return ByteBuffer.allocate(1 + text.length)
          .put((byte) (deletesDocuments ? 1 : 0))
          .put(text)
          .array();
    }

    static Request read(byte[] bytes) {
      return new Request(
          bytes[0] == 1, new String(bytes, 1, bytes.length - 1, StandardCharsets.UTF_8));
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
      Scopes scopes,
      StoredReplica stored,
      LocalAuthor author,
      PeerLinks links,
      Consumer<ScopeId> leave,
      Function<ScopeId, CompletionStage<Void>> discard,
      Consumer<ScopeId> retainAttachments) {
    this.retainAttachments = retainAttachments;
    this.executor = executor;
    this.jobs = jobs;
    this.local = local;
    this.scopes = scopes;
    this.stored = stored;
    this.author = author;
    this.links = links;
    this.leave = leave;
    this.discard = discard;
    links.notices().setHandler(PeerNotices.Kind.LEAVING, this::onPeerLeaving);
    links.notices().setHandler(PeerNotices.Kind.STAYING, this::onPeerStaying);
  }

  void resume() {
    local
        .store()
        .states()
        .forEach(
            LEAVING,
            (name, value) ->
                requests.put(ScopeId.parse(name.substring(LEAVING.length())), Request.read(value)));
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
  public CompletionStage<Boolean> request(ScopeId scope, boolean deletesDocuments, String label) {
    Request request = new Request(deletesDocuments, label);
    if (scopes.find(scope).isEmpty()) {
      if (deletesDocuments) {
        retainAttachments.accept(scope);
      }
      return leaveNow(scope, request).thenApply(left -> true);
    }
    write(StateRecord.put(LEAVING + scope.hex(), request.toBytes()));
    Request former = requests.put(scope, request);
    if (former != null) {
      var unused = request.ended.thenRun(() -> former.ended.complete(null));
    }
    long sentUpTo =
        former != null || isHandedOver(scope)
            ? NEVER
            : Math.max(
                stored.lastAgreement(scope).orElse(NEVER), uploaded.getOrDefault(scope, NEVER));
    return leaveIfSent(scope, sentUpTo)
        .thenApply(
            hasLeft -> {
              if (!hasLeft) {
                links.peersInSync(scope).forEach(peer -> peerAcknowledged(peer, scope));
                stored.events().notifyListeners(listener -> listener.scopeLeaving(scope));
              }
              return hasLeft;
            });
  }

  /** Keeps a leaving scope, because the application has joined the scope again. */
  void cancel(ScopeId scope) {
    if (isLeaving(scope)) {
      write(StateRecord.delete(LEAVING + scope.hex()));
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
    uploaded.remove(scope);
    Optional.ofNullable(requests.remove(scope)).ifPresent(one -> one.ended.complete(null));
    new TreeMap<>(requests)
        .forEach(
            (log, request) -> {
              if (request.isSent) {
                logFailure(
                    log,
                    executor.call(() -> leaveUnlessNeeded(log, request)).thenCompose(left -> left));
              }
            });
  }

  // ---- confirmations

  @Override
  public void peerAcknowledged(PeerId peer, ScopeId scope) {
    if (!isLeaving(scope)) {
      return;
    }
    if (links.notices().ignoresNotices(peer)) { // An earlier release has no leaving scopes.
      executor.run(() -> onPeerStaying(peer, scope.bytes()));
    } else {
      links.notices().send(peer, PeerNotices.Kind.LEAVING, scope.bytes());
    }
  }

  private void onPeerLeaving(PeerId peer, byte[] payload) {
    sharedScope(peer, payload)
        .ifPresent(
            scope -> {
              recordHandOver(scope);
              if (!isLeaving(scope) && !PartialScopeRecord.exists(local.store(), scope)) {
                links.notices().send(peer, PeerNotices.Kind.STAYING, payload);
              }
            });
  }

  /** Records that a peer relies on this device to keep the changes in a scope. */
  void recordHandOver(ScopeId scope) {
    if (!isHandedOver(scope)) {
      write(StateRecord.put(HANDED_OVER + scope.hex(), new byte[] {1}));
    }
  }

  /**
   * Returns true if this device has edited a document, or if a peer relies on this device for its
   * scope.
   */
  boolean mayBeOnlyCopy(DocumentName name) {
    return isHandedOver(name.scope()) || hasLocalEdits(name.documentId());
  }

  private void onPeerStaying(PeerId peer, byte[] payload) {
    sharedScope(peer, payload)
        .filter(this::isLeaving)
        .ifPresent(
            scope ->
                stored
                    .lastAgreement(peer, scope)
                    .ifPresent(sequence -> logFailure(scope, leaveIfSent(scope, sequence))));
  }

  private Optional<ScopeId> sharedScope(PeerId peer, byte[] payload) {
    return Optional.of(payload)
        .filter(bytes -> bytes.length == SCOPE_ID_BYTES)
        .map(ScopeId::of)
        .filter(scope -> links.shares(peer, scope));
  }

  @Override
  public void scopeUploaded(ScopeId scope, long commitSequence) {
    if (scopes.find(scope).isPresent()) {
      uploaded.put(scope, commitSequence);
    }
    if (isLeaving(scope)) {
      logFailure(scope, leaveIfSent(scope, commitSequence));
    }
  }

  // ---- leaving

  /**
   * Leaves a scope unless it has unsent changes after a commit. The search follows the change log,
   * so the search also finds the edits that are made meanwhile.
   */
  private CompletionStage<Boolean> leaveIfSent(ScopeId scope, long sentUpTo) {
    Request request = Objects.requireNonNull(requests.get(scope));
    ChangeLog log = new ChangeLog(local.store().indexes());
    Position[] position = {sentUpTo == NEVER ? Position.START : ChangeLog.positionAfter(sentUpTo)};
    List<CompletionStage<Boolean>> result = new ArrayList<>(1);
    BackgroundJob search =
        () -> {
          Changes page = log.changes(scope, position[0], PAGE_SIZE);
          position[0] = page.next();
          if (page.documents().isEmpty()) {
            result.add(leaveUnlessNeeded(scope, request));
          } else if (isHandedOver(scope)
              || page.documents().stream().anyMatch(this::hasLocalEdits)) {
            result.add(CompletableFuture.completedFuture(false));
          }
          return result.isEmpty();
        };
    return jobs.runNow(JobRunner.Policy.CONTINUOUS, search).thenCompose(done -> result.get(0));
  }

  private boolean hasLocalEdits(DocumentId document) {
    return local.rows().tips(document).stream()
        .map(Tip::author)
        .anyMatch(one -> one.equals(author.id()) || author.formerAuthors().contains(one));
  }

  private boolean isHandedOver(ScopeId scope) {
    return local.store().states().get(HANDED_OVER + scope.hex()).isPresent();
  }

  /** The other scopes of a private database cannot sync without its member log. */
  private CompletionStage<Boolean> leaveUnlessNeeded(ScopeId scope, Request request) {
    if (requests.get(scope) != request) {
      return CompletableFuture.completedFuture(scopes.find(scope).isEmpty());
    }
    request.isSent =
        scopes
            .find(scope)
            .filter(ScopeMembership::isMemberLog)
            .flatMap(ScopeMembership::closedDatabase)
            .filter(database -> scopes.scopesOf(database).size() > 1)
            .isPresent();
    if (request.deletesDocuments && !request.isSent) {
      retainAttachments.accept(
          scope); // Peers sync documents, but fetch attachments only on demand.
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
      return discard.apply(scope);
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

  private void write(StateRecord record) {
    local.store().commit(Batch.ofStates(List.of(record)));
  }
}
