package dev.pleach.replica.internal.feature.partial;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.Path;
import dev.pleach.crdt.Reversible;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.Tip;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.port.Batch;
import dev.pleach.port.StateRecord;
import dev.pleach.port.support.internal.Stages;
import dev.pleach.replica.DocumentEdit;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.internal.PartialSync;
import dev.pleach.replica.internal.kernel.commit.LocalAuthor;
import dev.pleach.replica.internal.kernel.commit.LocalCommitQueue;
import dev.pleach.replica.internal.kernel.commit.LocalEdit;
import dev.pleach.replica.internal.kernel.commit.TransactionGate;
import dev.pleach.replica.internal.kernel.event.CommitEvent;
import dev.pleach.replica.internal.kernel.scheduling.JobRunner;
import dev.pleach.replica.internal.kernel.scope.StoredReplica;
import dev.pleach.replica.internal.kernel.store.EvictedWrites;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the offline writes to a document that this device has written before, and whose history
 * an eviction has deleted. Such a write cannot link to the earlier writes, so the write gets a new
 * author key, which avoids a fork. When the history returns, a further commit makes the assigned
 * fields replace their earlier values. Must be used only on the engine thread.
 *
 * <p>Until then, the state record {@code assigned/<document>} contains the assigned paths as
 * DAG-CBOR lists of keys.
 */
public final class DetachedWrites {
  private static final Logger LOG = LoggerFactory.getLogger(DetachedWrites.class);
  private static final String RECORD = StoreSchema.Records.ASSIGNED_PATHS;

  private final JobRunner jobs;
  private final LocalStore local;
  private final StoredReplica stored;
  private final LocalAuthor author;
  private final TransactionGate gate;
  private final LocalCommitQueue commits;
  private final Set<DocumentId> unmerged = new TreeSet<>();

  public DetachedWrites(
      JobRunner jobs,
      LocalStore local,
      StoredReplica stored,
      LocalAuthor author,
      TransactionGate gate,
      LocalCommitQueue commits) {
    this.jobs = jobs;
    this.local = local;
    this.stored = stored;
    this.author = author;
    this.gate = gate;
    this.commits = commits;
  }

  void resume() {
    local
        .store()
        .states()
        .forEach(
            RECORD, (name, _) -> unmerged.add(DocumentId.parse(name.substring(RECORD.length()))));
    List.copyOf(unmerged).forEach(this::mergeSoon);
  }

  /** Returns the row of a document whose earlier local writes are not stored. */
  Optional<EvictedWrites.Entry> missingHistory(ScopeId scope, DocumentId document) {
    return local
        .evictedWrites()
        .find(scope, document)
        .filter(
            entry ->
                local.name(document).isEmpty() || !local.blocks().contains(document, entry.last()));
  }

  /** Returns the last local block of an evicted document. The sequence number is unknown. */
  Optional<Tip> tipOf(EvictedWrites.Entry entry) {
    return author.all().stream()
        .filter(entry::isBy)
        .findFirst()
        .map(one -> new Tip(one, 1, entry.last()));
  }

  /**
   * Renews the author key if a write would fork its chain.
   *
   * @param isFetched true if the peers have just sent what they have of the document
   */
  PartialSync.History prepareWrite(ScopeId scope, DocumentId document, boolean isFetched) {
    Optional<EvictedWrites.Entry> missing = missingHistory(scope, document);
    if (missing.filter(entry -> entry.isBy(author.id())).isPresent()) {
      author.retireKey();
    }
    return missing
        .filter(_ -> !isFetched && !stored.completeness().isComplete(scope))
        .map(
            entry ->
                entry.existed() && !assignedPaths(document).contains(Value.of(List.<Value>of()))
                    ? PartialSync.History.EVICTED
                    : PartialSync.History.SUPERSEDED)
        .orElse(PartialSync.History.AVAILABLE);
  }

  void recordAssignments(DocumentId document, List<List<String>> paths) {
    Stages.ignore(
        jobs.runNow(
            JobRunner.Policy.RETRYING,
            () -> {
              Set<Value> all = new LinkedHashSet<>(assignedPaths(document));
              paths.forEach(path -> all.add(Value.of(path.stream().map(Value::of).toList())));
              local
                  .store()
                  .commit(
                      Batch.ofStates(
                          List.of(
                              StateRecord.put(
                                  RECORD + document.hex(),
                                  DagCbor.encode(Value.of(List.copyOf(all)))))));
              unmerged.add(document);
              mergeSoon(document);
              return false;
            }));
  }

  private List<Value> assignedPaths(DocumentId document) {
    return local
        .store()
        .states()
        .get(RECORD + document.hex())
        .flatMap(bytes -> DagCbor.decode(bytes, bytes.length + 1).value())
        .map(list -> ((Value.ListValue) list).values())
        .orElse(List.of());
  }

  void changed(CommitEvent change) {
    if (!unmerged.isEmpty()) {
      change.documents().stream().filter(unmerged::contains).forEach(this::mergeSoon);
    }
  }

  private void mergeSoon(DocumentId document) {
    Stages.ignore(
        jobs.run(
                JobRunner.Policy.RETRYING,
                () -> {
                  mergeIfComplete(document);
                  return false;
                })
            .exceptionally(
                failure -> {
                  LOG.warn(
                      "document {} keeps the conflicts between the writes of this device for now: {}",
                      document,
                      failure.toString());
                  return null;
                }));
  }

  /** Writes the assigned fields again if the history of the document has returned. */
  void mergeIfComplete(DocumentId document) {
    if (!unmerged.contains(document) || gate.contains(document)) {
      return;
    }
    Optional<DocumentName> name = local.name(document);
    if (name.filter(
            one ->
                stored.scope(one.scope()).isEmpty()
                    || missingHistory(one.scope(), document).isPresent())
        .isPresent()) {
      return;
    }
    List<StateRecord> deletion = List.of(StateRecord.delete(RECORD + document.hex()));
    List<LocalEdit<?>> edits = new ArrayList<>();
    name.flatMap(
            one ->
                local
                    .evictedWrites()
                    .find(one.scope(), document)
                    .flatMap(entry -> editFor(one, entry.last())))
        .ifPresent(edit -> edits.add(LocalEdit.withCommitsOnly(edit)));
    try {
      commits.commitNow(edits, deletion);
    } catch (NotAllowedException e) {
      LOG.debug("document {} keeps the conflicts between the writes of this device", document, e);
      commits.commitNow(List.of(), deletion);
    }
    unmerged.remove(document);
  }

  private Optional<DocumentEdit> editFor(DocumentName name, Cid lastEvicted) {
    Set<Cid> detached = new LinkedHashSet<>();
    for (Block block : gate.blocksAfter(name.documentId(), Frontier.of(List.of(lastEvicted)))) {
      if (author.isLocal(block.author()) && detached.containsAll(block.links())) {
        detached.add(block.cid());
      }
    }
    return detached.stream()
        .reduce((_, second) -> second)
        .map(
            last -> {
              DocumentSnapshot written =
                  gate.mergeUpTo(name, Frontier.of(List.of(last))).snapshot();
              DocumentSnapshot merged =
                  gate.mergeUpTo(name, Frontier.of(List.of(last, lastEvicted))).snapshot();
              Set<Path> paths = outermostPaths(name.documentId(), merged);
              // The commit inherits the time of its parents, so that later edits of other devices
              // stay visible.
              return new DocumentEdit(
                  name,
                  (editor, current) -> {
                    assign(editor.passive().writtenAt(0), paths, written, merged, current);
                    Reversible.markRewrite(editor, last);
                  });
            });
  }

  /**
   * Returns the assigned paths that are inside no other assigned path. The empty path stands for
   * all fields.
   */
  private Set<Path> outermostPaths(DocumentId document, DocumentSnapshot merged) {
    Set<List<String>> all = new LinkedHashSet<>();
    assignedPaths(document)
        .forEach(
            path ->
                all.add(
                    ((Value.ListValue) path)
                        .values().stream().map(key -> ((Value.Text) key).value()).toList()));
    if (all.remove(List.<String>of())) {
      ((Value.MapValue) merged.toValue())
          .entries()
          .keySet()
          .forEach(field -> all.add(List.of(field)));
    }
    Set<Path> paths = new LinkedHashSet<>();
    all.stream()
        .filter(
            path ->
                IntStream.range(1, path.size())
                    .noneMatch(length -> all.contains(path.subList(0, length))))
        .forEach(path -> paths.add(new Path(path)));
    return paths;
  }

  /** Leaves the fields alone that other devices have changed since the eviction. */
  private static void assign(
      DocumentEditor editor,
      Set<Path> paths,
      DocumentSnapshot written,
      DocumentSnapshot merged,
      DocumentSnapshot current) {
    if (!written.exists()) {
      if (current.exists() && current.toValue().equals(merged.toValue())) {
        editor.clear();
      }
      return;
    }
    Set<Value> atomic = new HashSet<>();
    addAtomicMaps(written, List.of(), written.toValue(), atomic);
    editor.treatAsScalar(atomic::contains);
    for (Path path : paths) {
      if (isEqual(current, merged, path) && !isEqual(merged, written, path)) {

        written
            .get(path)
            .ifPresentOrElse(value -> editor.set(path, value), () -> editor.unset(path));
      }
    }
  }

  private static boolean isEqual(DocumentSnapshot first, DocumentSnapshot second, Path path) {
    return first.get(path).equals(second.get(path))
        && first.conflicts(path).equals(second.conflicts(path));
  }

  /** Finds the maps that were written as one value, such as dates. */
  private static void addAtomicMaps(
      DocumentSnapshot state, List<String> path, Value value, Set<Value> found) {
    if (value instanceof Value.MapValue map) {
      if (!path.isEmpty() && !state.type(new Path(path)).equals(Optional.of(ContainerType.MAP))) {
        found.add(value);
      } else {
        map.entries()
            .forEach(
                (key, inner) ->
                    addAtomicMaps(
                        state,
                        Stream.concat(path.stream(), Stream.of(key)).toList(),
                        inner,
                        found));
      }
    }
  }
}
