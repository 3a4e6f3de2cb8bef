package dev.pleach.replica.internal.commit;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Frontier;
import dev.pleach.port.Batch;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.HeadMove;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.replica.DocumentChange;
import dev.pleach.replica.internal.scope.StoredReplica;
import dev.pleach.replica.internal.store.Damage;
import dev.pleach.replica.internal.store.DocumentRows;
import dev.pleach.replica.internal.store.Erased;
import dev.pleach.replica.internal.store.MovedDocuments;
import dev.pleach.replica.internal.store.StoreTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Documents on their way out of the store: one atomic batch takes their blocks, their rows and
 * those of all views, and shows the documents that stand in their place. Whoever begins one ends it
 * in the same task. For the engine's lane alone.
 */
public final class Removal {
  private static final Logger LOG = LoggerFactory.getLogger(Removal.class);

  private final Committer committer;
  private final Store store;
  private final HotDocuments documents;
  private final Subscriptions subscriptions;
  private final StoredReplica replica;
  private final boolean isErasure;

  private final Map<DocumentId, DocumentName> gone = new LinkedHashMap<>();
  private final Map<DocumentId, Frontier> heads = new HashMap<>();

  /** What the documents showed, as far as somebody watches. */
  private final Map<DocumentId, DocumentSnapshot> shown = new HashMap<>();

  /** Documents that stand in the place of others, and those. */
  private final Map<DocumentName, DocumentName> successors = new LinkedHashMap<>();

  private final Map<ScopeId, Erased.Losses> losses = new TreeMap<>();
  private final List<IndexRow> rows = new ArrayList<>();
  private final List<StateRecord> states = new ArrayList<>();

  /**
   * Begins with nothing.
   *
   * @param isErasure false if the documents leave this device alone, and nobody is told of each
   */
  Removal(
      Committer committer,
      HotDocuments documents,
      Subscriptions subscriptions,
      StoredReplica replica,
      boolean isErasure) {
    this.committer = committer;
    this.store = committer.store();
    this.documents = documents;
    this.subscriptions = subscriptions;
    this.replica = replica;
    this.isErasure = isErasure;
  }

  /** Takes a document out, if it is here. */
  public void remove(DocumentName name) {
    if (committer.rows().entry(name.documentId()).isPresent()) {
      gone.put(name.documentId(), name);
      committer.events().tell(any -> any.removing(name));
    }
  }

  /** Marks a name, or takes its mark; it counts from now on. */
  public void mark(DocumentName name, Optional<Erased.Mark> mark) {
    rows.add(replica.erased().put(name.documentId(), mark));
    note(name.scope(), mark.isPresent() ? Erased.Losses::withErasure : Erased.Losses::withDiscard);
  }

  /** Changes what is known of the losses of a scope. */
  public void note(ScopeId scope, UnaryOperator<Erased.Losses> change) {
    losses.put(scope, change.apply(losses.getOrDefault(scope, replica.erased().losses(scope))));
  }

  /** Has a document shown anew, if it is here: it stands in the place of another one now. */
  public void succeed(DocumentName successor, DocumentName former) {
    successors.put(successor, former);
  }

  public void put(IndexRow row) {
    rows.add(row);
  }

  public void put(StateRecord record) {
    states.add(record);
  }

  /**
   * Writes the batch and tells of it.
   *
   * @param isLocal whether this device has asked for it
   * @throws StoreException if the store fails
   */
  public void commit(boolean isLocal) {
    if (gone.isEmpty() && rows.isEmpty() && states.isEmpty()) {
      return;
    }
    committer.takeIn();
    successors.keySet().removeIf(name -> !isToShow(name.documentId()));
    Batch batch = batch();
    try {
      Committer.require(store.commit(batch));
    } catch (StoreException e) {
      committer.unsure(() -> settleIfWritten(isLocal));
      throw e;
    }
    settle(isLocal);
  }

  private boolean isToShow(DocumentId document) {
    return !gone.containsKey(document)
        && committer.rows().entry(document).isPresent()
        && !committer.damage().isDamaged(document);
  }

  private Batch batch() {
    long time = StoreTime.read(store.indexes()).next().now();
    List<HeadMove> moves = new ArrayList<>();
    List<Cid> dropped = new ArrayList<>();
    gone.forEach(
        (id, name) -> {
          heads.put(id, store.heads().heads(id));
          moves.add(new HeadMove(id, heads.get(id), Frontier.EMPTY));
          committer.rows().loose(id).forEach(placed -> dropped.add(placed.tip().cid()));
          rows.addAll(MovedDocuments.forget(committer.rows(), id));
          rows.addAll(committer.rows().deleteForked(id));
          if (isErasure) {
            rows.add(MovedDocuments.gone(name, time));
            readIfWatched(name);
          }
          if (committer.damage().isDamaged(id)) {
            states.add(Damage.removal(id));
          }
        });
    dropVouchers(dropped);
    losses.forEach((scope, lost) -> states.add(Erased.record(scope, lost)));
    List<DocumentId> again = successors.keySet().stream().map(DocumentName::documentId).toList();
    rows.addAll(new MovedDocuments(store.indexes()).again(again));
    rows.add(StoreTime.read(store.indexes()).next().row());
    Batch own = new Batch(List.of(), moves, rows, states, dropped);
    return Batch.of(List.of(own, committer.following(gone.values(), successors.keySet())));
  }

  private void readIfWatched(DocumentName name) {
    if (subscriptions.isWatched(name.scope(), name.documentId())) {
      read(name).ifPresent(state -> shown.put(name.documentId(), state));
    }
  }

  private Optional<DocumentSnapshot> read(DocumentName name) {
    try {
      return Optional.of(documents.glance(name));
    } catch (CorruptDataException e) {
      LOG.debug("nobody is told what {} showed: {}", name.documentId(), e.getMessage());
      return Optional.empty();
    }
  }

  private void dropVouchers(List<Cid> dropped) {
    if (committer.vouchers().mayBeAny() && !gone.isEmpty()) {
      committer
          .rows()
          .forEachVoucher(
              (document, cid) -> {
                if (gone.containsKey(document)) {
                  dropped.add(cid);
                  store
                      .blocks()
                      .get(cid)
                      .ifPresent(kept -> rows.addAll(DocumentRows.deleteVoucher(kept.block())));
                }
              });
    }
  }

  /** A server that went before it could answer may have written the batch all the same. */
  private void settleIfWritten(boolean isLocal) {
    boolean isWritten =
        gone.keySet().stream().allMatch(id -> committer.rows().entry(id).isEmpty())
            && losses.entrySet().stream()
                .allMatch(one -> replica.erased().isStored(one.getKey(), one.getValue()));
    if (isWritten) {
      settle(isLocal);
    }
  }

  private void settle(boolean isLocal) {
    replica.erased().written(losses);
    replica.erased().settled();
    Map<ScopeId, List<DocumentName>> byScope = new TreeMap<>();
    losses.keySet().forEach(scope -> byScope.put(scope, new ArrayList<>()));
    gone.forEach(
        (id, name) -> {
          committer.rows().packs().changed(id);
          documents.evict(id);
          replica.moved(name.scope(), id, heads.getOrDefault(id, Frontier.EMPTY), Frontier.EMPTY);
          committer.damage().forget(id);
          byScope.computeIfAbsent(name.scope(), any -> new ArrayList<>()).add(name);
        });
    replica.allMoved();
    shown.keySet().stream().sorted().forEach(id -> tellGone(id, isLocal));
    successors.forEach((name, former) -> tellSuccessor(name, former, isLocal));
    byScope.forEach(
        (scope, names) -> committer.events().tell(any -> any.removed(scope, names, isErasure)));
  }

  private void tellGone(DocumentId id, boolean isLocal) {
    DocumentName name = Objects.requireNonNull(gone.get(id));
    DocumentSnapshot before = Objects.requireNonNull(shown.get(id));
    DocumentSnapshot nothing = documents.empty(name).snapshot();
    subscriptions.tell(
        new DocumentChange(name.scope(), id, isLocal, before, nothing, Frontier.EMPTY, List.of()));
  }

  private void tellSuccessor(DocumentName name, DocumentName former, boolean isLocal) {
    DocumentId id = name.documentId();
    if (subscriptions.isWatched(name.scope(), id)) {
      DocumentSnapshot before =
          shown.getOrDefault(former.documentId(), documents.empty(name).snapshot());
      read(name)
          .ifPresent(
              after ->
                  subscriptions.tell(
                      new DocumentChange(
                          name.scope(),
                          id,
                          isLocal,
                          before,
                          after,
                          store.heads().heads(id),
                          committer.history(id, List.of()))));
    }
  }
}
