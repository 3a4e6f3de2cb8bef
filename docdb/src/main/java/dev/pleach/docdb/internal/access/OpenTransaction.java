package dev.pleach.docdb.internal.access;

import dev.pleach.dag.Cid;
import dev.pleach.dag.ScopeId;
import dev.pleach.docdb.internal.undo.UndoManagers;
import dev.pleach.docdb.internal.undo.UndoRecording;
import dev.pleach.port.support.ObservedFuture;
import dev.pleach.replica.DocumentEdit;
import dev.pleach.replica.EditResult;
import dev.pleach.replica.Replica;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The state of one run of a transaction, across all its collections. Thread-safe. */
public final class OpenTransaction {
  private final dev.pleach.replica.Transaction replicaTransaction;
  private final UndoManagers undoManagers;
  private final Map<ScopeId, TransactionalAccess> collections = new ConcurrentHashMap<>();

  /** The number of running writes, plus 1 until the transaction function returns. */
  private final AtomicInteger pendingWrites = new AtomicInteger(1);

  private final CompletableFuture<Boolean> writesFinished = new CompletableFuture<>();
  private final AtomicLong documentCount = new AtomicLong();
  private final UndoRecording recording = new UndoRecording();
  private final CompletableFuture<Boolean> isCommitted = new CompletableFuture<>();
  private final Set<Throwable> unobservedFailures = new LinkedHashSet<>(); // Guarded by this.
  private volatile boolean hasEnded;
  private volatile boolean hasFunctionReturned;

  OpenTransaction(Replica replica, UndoManagers undoManagers) {
    this.replicaTransaction = replica.transaction();
    this.undoManagers = undoManagers;
  }

  /** Returns the access to a collection, which is created at the first call. */
  TransactionalAccess access(ScopeId scope, Supplier<TransactionalAccess> factory) {
    requireOpen();
    return collections.computeIfAbsent(scope, id -> factory.get());
  }

  void requireOpen() {
    if (hasEnded) {
      throw new IllegalStateException(
          "the transaction has ended: outside the transaction function, get collections"
              + " from the database");
    }
  }

  /**
   * Applies edits within the transaction, without committing them.
   *
   * @param newDocumentCount the number of documents that the transaction writes for the first time
   * @param onApplied receives the results if the edits succeed
   */
  CompletionStage<List<EditResult>> edit(
      List<DocumentEdit> newEdits, int newDocumentCount, Consumer<List<EditResult>> onApplied) {
    requireOpen();
    CommitLimit.requireWithinLimit(
        documentCount.addAndGet(newDocumentCount), 2); // Each document is in memory twice.
    return replicaTransaction
        .edit(newEdits)
        .thenApply(
            results -> {
              onApplied.accept(results);
              return results;
            });
  }

  /** Counts a write as running until its dependent actions, which may start writes, have run. */
  <T> CompletionStage<T> trackWrite(CompletionStage<T> write) {
    if (write instanceof ObservedFuture) {
      return write; // One write method has called another.
    }
    pendingWrites.incrementAndGet();
    CompletableFuture<T> tracked = new ObservedFuture<>(this::onObserved);
    var unused =
        write.whenComplete(
            (result, failure) -> {
              if (failure == null) {
                tracked.complete(result);
              } else {
                onFailed(failure);
                tracked.completeExceptionally(failure);
              }
              onWriteEnded();
            });
    return tracked;
  }

  private synchronized void onFailed(Throwable failure) {
    unobservedFailures.add(causeOf(failure));
  }

  private synchronized void onObserved(Throwable failure) {
    unobservedFailures.remove(causeOf(failure));
  }

  private synchronized Optional<Throwable> firstUnobservedFailure() {
    return unobservedFailures.stream().findFirst();
  }

  private static Throwable causeOf(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? cause : failure;
  }

  /**
   * Completes when all writes have ended. Fails if the application has not received the failure of
   * a write. Must be called once, when the transaction function has returned.
   */
  CompletionStage<Boolean> finishWrites() {
    hasFunctionReturned = true;
    onWriteEnded();
    return writesFinished;
  }

  private void onWriteEnded() {
    if (pendingWrites.decrementAndGet() == 0) {
      end();
      firstUnobservedFailure()
          .ifPresentOrElse(
              writesFinished::completeExceptionally, () -> writesFinished.complete(true));
    }
  }

  long documentCount() {
    return documentCount.get();
  }

  UndoRecording recording() {
    return recording;
  }

  /** Runs an action after {@link #close} or the commit, with true after the commit. */
  void afterEnd(Consumer<Boolean> action) {
    var unused = isCommitted.thenAccept(action);
  }

  /** Must be called last, whether or not the transaction has committed. */
  void close() {
    end();
    isCommitted.complete(false);
  }

  private void end() {
    hasEnded = true;
  }

  /**
   * Commits the transaction, and returns the CIDs of the new blocks. Writes nothing and returns
   * empty if a document that the transaction has read has changed.
   */
  CompletionStage<Optional<List<Cid>>> commit() {
    end();
    if (hasFunctionReturned && pendingWrites.get() > 0) {
      throw new IllegalStateException(
          "nothing was committed, because a write of the transaction is still running:"
              + " wait for each Async call before the transaction function returns");
    }
    recording.clear();
    return replicaTransaction
        .commit(() -> collections.values().stream().allMatch(TransactionalAccess::isValid))
        .thenApply(
            commits -> {
              commits.ifPresent(any -> undoManagers.onCommit(recording.parts(), true));
              isCommitted.complete(commits.isPresent());
              return commits;
            });
  }
}
