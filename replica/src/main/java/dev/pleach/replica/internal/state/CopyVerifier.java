package dev.pleach.replica.internal.state;

import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerId;
import dev.pleach.replica.internal.CopyStatus;
import dev.pleach.replica.internal.CopyStatus.State;
import dev.pleach.replica.internal.UploadOutcome;
import dev.pleach.replica.internal.feature.attachment.StoredCopy;
import dev.pleach.replica.internal.feature.question.Answer;
import dev.pleach.replica.internal.feature.question.ScopeReport.Flag;
import dev.pleach.replica.internal.kernel.peers.PeerLinks;
import dev.pleach.replica.internal.kernel.scheduling.JobRunner;
import dev.pleach.replica.internal.kernel.scope.PeerCopy;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.CommitSequence;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.state.receipt.DocumentQuestions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Verifies in steps that one peer has the documents and attachments of some scopes, and sends the
 * attachments that the peer lacks. The ordinary sync sends the documents.
 *
 * <p>Two copies are rarely equal while devices write. If the digests differ, the verifier therefore
 * asks about the documents page by page. Must be used only on the engine thread.
 */
public final class CopyVerifier {
  private static final Duration SILENCE_MAX = Duration.ofSeconds(30);
  private static final int ATTACHMENTS_PER_STEP = 16;

  private final SyncStateService state;
  private final DocumentQuestions documents;
  private final JobRunner jobs;
  private final LocalStore local;
  private final Scopes scopes;
  private final PeerLinks links;
  private final PeerId peer;
  private final long startCommit;
  private final List<ScopeCheck> checks = new ArrayList<>();
  private final Set<Digest> confirmedAttachments = new HashSet<>();
  private boolean hasProgressed;

  CopyVerifier(
      SyncStateService state,
      DocumentQuestions documents,
      JobRunner jobs,
      LocalStore local,
      Scopes scopes,
      PeerLinks links,
      PeerId peer,
      Set<ScopeId> all) {
    this.state = state;
    this.documents = documents;
    this.jobs = jobs;
    this.local = local;
    this.scopes = scopes;
    this.links = links;
    this.peer = peer;
    startCommit = CommitSequence.read(local.store().indexes()).current();
    all.stream().sorted().forEach(scope -> checks.add(new ScopeCheck(scope)));
  }

  /** Asks the peer once about each scope that is not confirmed yet. */
  public CompletableFuture<CopyStatus> step() {
    hasProgressed = false;
    CompletableFuture<State> worst = completed(State.COMPLETE);
    for (ScopeCheck check : checks) {
      worst =
          worst.thenCombine(check.step(), (first, next) -> Collections.max(List.of(first, next)));
    }
    return worst.thenApply(
        result ->
            new CopyStatus(
                result,
                checks.stream().mapToLong(check -> check.confirmedDocuments).sum(),
                confirmedAttachments.size(),
                hasProgressed));
  }

  private static <T> CompletableFuture<T> completed(T value) {
    return CompletableFuture.completedFuture(value);
  }

  private <T> CompletableFuture<T> withDeadline(CompletableFuture<T> request, T silent) {
    links.startDeadline(peer, request, SILENCE_MAX, () -> request.complete(silent));
    return request;
  }

  /** Verifies the documents of one scope, and then its attachments. */
  private final class ScopeCheck {
    private final ScopeId scope;
    private final boolean isExact;
    private final List<DocumentId> page = new ArrayList<>();
    private byte[] nextKey = {};
    private long confirmedDocuments;

    /** The number of blocks that the peer has of the unconfirmed documents of the page. */
    private long partialBlocks;

    /** Present after the peer has confirmed the documents. */
    private Optional<List<StoredCopy>> remainingAttachments = Optional.empty();

    ScopeCheck(ScopeId scope) {
      this.scope = scope;
      isExact = scopes.isFrozen(scope);
    }

    CompletableFuture<State> step() {
      if (remainingAttachments.isPresent()) {
        return verifyAttachments(remainingAttachments.get());
      }
      if (links.shares(peer, scope)) {
        return withDeadline(state.questions().ask(peer, scope, Set.of()), Answer.none(peer))
            .thenCompose(this::onAnswer);
      }
      boolean isUnused =
          scopes.find(scope).isEmpty()
              || state.inactive().contains(scope)
              || local.tombstones().isScopeErased(scope);
      if (isUnused && local.rows().pageOfScope(scope, new byte[0], 1).isEmpty()) {
        return completed(State.COMPLETE);
      }
      state.inactive().askToJoin(peer, scope);
      return completed(State.NOT_SHARED);
    }

    private CompletableFuture<State> onAnswer(Answer answer) {
      if (!answer.has(Flag.SHARES)) {
        return completed(State.NOT_SHARED);
      }
      // Until the peer is a complete source too, a new device could not finish its first sync.
      boolean mustBecomeComplete =
          isExact && state.completeness().isComplete(scope) && !answer.has(Flag.COMPLETE);
      State lacking = answer.has(Flag.OVER_QUOTA) ? State.NO_SPACE : State.LACKS_DOCUMENTS;
      if (answer.hasAllLocalData() && !mustBecomeComplete) {
        confirmedDocuments = state.documentCount(scope);
        return listAttachments();
      }
      return verifyPage()
          .thenCompose(
              isFinished ->
                  isFinished && !mustBecomeComplete ? listAttachments() : completed(lacking));
    }

    /** Completes with true if no document remains. */
    private CompletableFuture<Boolean> verifyPage() {
      if (page.isEmpty()) {
        page.addAll(local.rows().pageOfScope(scope, nextKey, PeerCopy.Inquirer.PAGE_SIZE));
        if (page.isEmpty()) {
          return completed(true);
        }
        byte[] last = page.get(page.size() - 1).bytes();
        nextKey = Arrays.copyOf(last, last.length + 1);
      }
      hasProgressed |= page.removeIf(this::isOmitted) && page.isEmpty();
      return withDeadline(documents.ask(peer, scope, List.copyOf(page)), Map.of())
          .thenApply(
              copies -> {
                onCopies(copies);
                return false;
              });
    }

    private boolean isOmitted(DocumentId document) {
      return local
          .rows()
          .entry(document)
          .filter(entry -> isExact || entry.lastChange() <= startCommit)
          .isEmpty();
    }

    private void onCopies(Map<DocumentId, PeerCopy> copies) {
      long blocks = 0;
      for (PeerCopy copy : copies.values()) {
        confirmedDocuments += copy.hasLocalBlocks() ? 1 : 0;
        blocks += copy.hasLocalBlocks() ? 0 : copy.blocks();
      }
      hasProgressed |= blocks > partialBlocks;
      hasProgressed |=
          page.removeIf(
              one ->
                  Optional.ofNullable(copies.get(one))
                      .filter(PeerCopy::hasLocalBlocks)
                      .isPresent());
      partialBlocks = copies.isEmpty() ? partialBlocks : blocks;
    }

    private CompletableFuture<State> listAttachments() {
      hasProgressed = true;
      List<StoredCopy> found = new ArrayList<>();
      return jobs.runNow(JobRunner.Policy.CONTINUOUS, state.receipts().visitJob(scope, found::add))
          .thenApply(
              _ -> {
                remainingAttachments = Optional.of(found);
                return found.isEmpty() ? State.COMPLETE : State.LACKS_ATTACHMENTS;
              });
    }

    private CompletableFuture<State> verifyAttachments(List<StoredCopy> remaining) {
      if (remaining.isEmpty()) {
        return completed(State.COMPLETE);
      }
      List<StoredCopy> batch =
          remaining.subList(Math.max(0, remaining.size() - ATTACHMENTS_PER_STEP), remaining.size());
      // A receipt is valid for one scope, although several scopes may reference the attachment.
      Set<Digest> accepted = new HashSet<>();
      return state
          .receipts()
          .handOverTo(peer, scope, List.copyOf(batch), accepted)
          .thenCompose(
              _ -> {
                confirmedAttachments.addAll(accepted);
                hasProgressed |= batch.removeIf(copy -> accepted.contains(copy.id()));
                return uploadHosted(batch);
              });
    }

    /** The peer cannot download the attachments that this node hosts for a private database. */
    private CompletableFuture<State> uploadHosted(List<StoredCopy> missing) {
      List<Digest> ids =
          missing.stream().filter(copy -> copy.document().isEmpty()).map(StoredCopy::id).toList();
      return withDeadline(
              state.attachments().uploader().copyHosted(peer, scope, ids),
              UploadOutcome.INTERRUPTED)
          .thenApply(
              outcome ->
                  switch (outcome) {
                    case NO_SPACE -> State.NO_SPACE;
                    case NEEDS_ADMIN -> State.DENIED;
                    default -> State.LACKS_ATTACHMENTS;
                  });
    }
  }
}
