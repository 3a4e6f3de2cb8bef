package dev.pleach.docdb;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.Value;
import dev.pleach.replica.DocumentEdit;
import dev.pleach.replica.EditResult;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/** What a transaction has read of one collection, and written into it. For any thread. */
final class Uncommitted {
  private final Transaction transaction;
  private final CollectionScope scope;
  private final Map<DocumentName, Value> ids = new ConcurrentHashMap<>();

  /** What the transaction leaves of documents. */
  private final Map<Value, Optional<Document>> written = new ConcurrentHashMap<>();

  /** What documents were when it first wrote them. */
  private final Map<Value, Optional<Document>> before = new ConcurrentHashMap<>();

  /** What documents have to be at the commit, since its function has seen them. */
  private final Map<Value, Optional<Document>> relied = new ConcurrentHashMap<>();

  private volatile boolean hasSeenTwo;

  Uncommitted(Transaction transaction, CollectionScope scope) {
    this.transaction = transaction;
    this.scope = scope;
  }

  /** Returns a document as the transaction has it. */
  Optional<Document> get(Value id) {
    transaction.requireOpen();
    Optional<Document> own = written.get(id);
    return own != null ? own : scope.get(id);
  }

  /**
   * Returns what matches, in the order of a sort.
   *
   * @param stored runs the query in the store, for so many documents more than are wanted
   */
  Stream<Document> find(Filter filter, Sort sort, IntFunction<Stream<Document>> stored) {
    transaction.requireOpen();
    Map<Value, Optional<Document>> own = new HashMap<>(written);
    Stream<Document> others =
        stored.apply(own.size()).filter(one -> !own.containsKey(one.id().orElseThrow()));
    return own.isEmpty()
        ? others
        : Stream.concat(
                others, own.values().stream().flatMap(Optional::stream).filter(filter::matches))
            .sorted(sort.comparator());
  }

  boolean hasWritten() {
    return !written.isEmpty();
  }

  /** The function is given what {@link #get} or {@link #find} have returned of a document. */
  void seen(Value id, Optional<Document> shown) {
    Optional<Document> stored = written.containsKey(id) ? before.getOrDefault(id, shown) : shown;
    Optional<Document> first = relied.putIfAbsent(id, stored);
    hasSeenTwo = hasSeenTwo || (first != null && !first.equals(stored));
  }

  Recording recording() {
    return transaction.recording();
  }

  /** Returns the name for the edits of a document. */
  DocumentName name(Value id) {
    DocumentName name = scope.naming().first(id);
    ids.put(name, id);
    return name;
  }

  CompletionStage<List<EditResult>> edit(List<DocumentEdit> edits) {
    List<Value> edited =
        edits.stream().map(one -> Objects.requireNonNull(ids.get(one.name()))).toList();
    int known = before.size();
    for (Value id : edited) {
      if (!written.containsKey(id)) {
        before.put(id, scope.get(id));
      }
    }
    return transaction.edit(
        edits,
        before.size() - known,
        results -> {
          for (int i = 0; i < edited.size(); i++) {
            Value id = edited.get(i);
            written.put(
                id,
                Optional.of(results.get(i).after())
                    .filter(DocumentSnapshot::exists)
                    .map(after -> Naming.shown(id, after)));
          }
        });
  }

  /** For the lane, where no commit comes between this and the transaction's. */
  boolean isValid() {
    scope.requireOpen();
    return !hasSeenTwo
        && relied.entrySet().stream()
            .allMatch(one -> scope.get(one.getKey()).equals(one.getValue()));
  }
}
