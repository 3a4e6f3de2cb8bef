package dev.pleach.replica.internal.kernel.read;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.Changes;
import dev.pleach.replica.Position;
import dev.pleach.replica.ReplicaClosedException;
import dev.pleach.replica.internal.kernel.event.CommitEvent;
import dev.pleach.replica.internal.kernel.event.CommitListener;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.ChangeLog;
import dev.pleach.replica.internal.kernel.store.HiddenDocuments;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Serves reads of the change log, and completes waiting reads when a scope changes. Must be used
 * only on the engine thread.
 */
public final class ChangeLogReader implements CommitListener {
  private record Reader(Position after, int max, CompletableFuture<Changes> result) {}

  private final Scopes scopes;
  private final ChangeLog changeLog;
  private final Map<ScopeId, List<Reader>> waiting = new HashMap<>();

  private final HiddenDocuments hidden;

  public ChangeLogReader(Scopes scopes, ChangeLog changeLog, HiddenDocuments hidden) {
    this.hidden = hidden;
    this.scopes = scopes;
    this.changeLog = changeLog;
  }

  public Changes read(ScopeId scope, Position after, int max) {
    if (max < 1 || max > Changes.DOCUMENTS_MAX) {
      throw new IllegalArgumentException(
          "max must be between 1 and " + Changes.DOCUMENTS_MAX + " documents, got " + max);
    }
    scopes.require(scope);
    return visibleChanges(scope, after, max);
  }

  /** Omits the hidden documents, which a reader would take for deleted documents. */
  private Changes visibleChanges(ScopeId scope, Position after, int max) {
    List<DocumentId> found = new ArrayList<>();
    Position next = after;
    while (true) {
      Changes page = changeLog.changes(scope, next, max - found.size());
      next = page.next();
      page.documents().stream().filter(one -> !hidden.contains(one)).forEach(found::add);
      if (page.documents().stream().noneMatch(hidden::contains)) {
        return new Changes(found, next);
      }
    }
  }

  /** Completes the result like {@link #read}, as soon as there is at least one change. */
  public void await(ScopeId scope, Position after, int max, CompletableFuture<Changes> result) {
    Changes current = read(scope, after, max);
    if (current.documents().isEmpty()) {
      List<Reader> readers = waiting.computeIfAbsent(scope, _ -> new ArrayList<>());
      // A caller stops waiting by completing its result.
      readers.removeIf(reader -> reader.result().isDone());
      readers.add(new Reader(current.next(), max, result));
    } else {
      result.complete(current);
    }
  }

  private void completeWaiting(ScopeId scope) {
    List<Reader> readers = waiting.remove(scope);
    if (readers != null) {
      readers.forEach(reader -> complete(scope, reader));
    }
  }

  private void complete(ScopeId scope, Reader reader) {
    try {
      reader.result().complete(visibleChanges(scope, reader.after(), reader.max()));
    } catch (RuntimeException e) {
      reader.result().completeExceptionally(e);
    }
  }

  @Override
  public void changed(CommitEvent change) {
    if (waiting.containsKey(change.scope())
        && change.cause() != ChangeCause.DISCARDED
        && change.documents().stream().noneMatch(hidden::contains)) {
      completeWaiting(change.scope());
    }
  }

  public void close() {
    waiting
        .values()
        .forEach(
            readers ->
                readers.forEach(
                    reader -> reader.result().completeExceptionally(new ReplicaClosedException())));
    waiting.clear();
  }
}
