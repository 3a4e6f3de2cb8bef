package dev.pleach.docdb.internal.history;

import dev.pleach.crdt.ContainerRef;
import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.DeleteOverride;
import dev.pleach.crdt.DocumentCrdt;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.DocumentState;
import dev.pleach.crdt.EventGraph;
import dev.pleach.crdt.OpKind;
import dev.pleach.crdt.Path;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Frontier;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Conflict;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.FieldChange;
import dev.pleach.docdb.FieldRevision;
import dev.pleach.docdb.Revision;
import dev.pleach.docdb.internal.store.CollectionScope;
import dev.pleach.docdb.internal.store.DocumentIdMapper;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.replica.Replica;
import dev.pleach.replica.Transaction;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the commits of one document, and the state of the document at any of these commits. */
public final class DocumentHistory {
  private final Replica replica;
  private final CollectionScope scope;
  private final Value id;
  private final DocumentId document;

  public DocumentHistory(CollectionScope scope, Replica replica, Value id) {
    this.replica = replica;
    this.scope = scope;
    this.id = id;
    this.document = scope.idMapper().currentName(id).documentId();
  }

  public CompletionStage<List<Revision>> history() {
    return read().thenApply(LoadedHistory::revisions);
  }

  /** Loads all data that history queries need. The result can be queried on any thread. */
  public CompletionStage<LoadedHistory> read() {
    return replica.purgers(document).thenCompose(this::read);
  }

  private CompletionStage<LoadedHistory> read(Map<Cid, AuthorId> purgers) {
    return replica
        .history(document)
        .thenCompose(
            blocks ->
                replica
                    .hidden(document)
                    .thenCompose(
                        excluded ->
                            replica
                                .uncounted(document)
                                .thenCombine(
                                    memberNames(
                                        Stream.concat(
                                                blocks.stream().map(Block::author),
                                                purgers.values().stream())
                                            .collect(Collectors.toCollection(TreeSet::new))),
                                    (revoked, names) ->
                                        new LoadedHistory(
                                            blocks, excluded, revoked, names, purgers))));
  }

  private CompletionStage<Map<AuthorId, String>> memberNames(Set<AuthorId> authors) {
    scope.requireOpen(); // Requesting the members of a database that was left would join the
    // database again.
    Optional<DatabaseId> privateDatabase = scope.membership().closedDatabase();
    return privateDatabase.isEmpty()
        ? CompletableFuture.completedFuture(Map.of())
        : replica
            .internal()
            .members(privateDatabase.get())
            .thenCompose(members -> MemberNames.ofAuthors(members, List.copyOf(authors)));
  }

  /**
   * Moves each block that restores the document to just before its first successor. The block is
   * concurrent with the delete, and could otherwise be listed before the delete.
   */
  private static List<Block> withOverridesAfterDeletes(List<Block> blocks) {
    Map<Cid, Block> postponed = new LinkedHashMap<>();
    List<Block> ordered = new ArrayList<>(blocks.size());
    for (Block block : blocks) {
      block.links().stream().map(postponed::remove).filter(Objects::nonNull).forEach(ordered::add);
      if (DeleteOverride.isOverride(block)) {
        postponed.put(block.cid(), block);
      } else {
        ordered.add(block);
      }
    }
    ordered.addAll(postponed.values());
    return ordered;
  }

  /** The history of the document at the time when it was read. */
  public final class LoadedHistory {
    private final List<Block> blocks;
    private final Set<Cid> excluded;
    private final Set<Cid> revoked;
    private final Map<AuthorId, String> names;
    private final Map<Cid, AuthorId> purgers;

    LoadedHistory(
        List<Block> blocks,
        Set<Cid> excluded,
        Set<Cid> revoked,
        Map<AuthorId, String> names,
        Map<Cid, AuthorId> purgers) {
      this.purgers = purgers;
      this.blocks = withOverridesAfterDeletes(blocks);
      this.excluded = excluded;
      this.revoked = revoked;
      this.names = names;
    }

    List<Revision> revisions() {
      return List.copyOf(toRevisions(blocks, revoked, names, purgers).values());
    }

    public List<FieldChange> diff(Frontier from, Frontier to) {
      return FieldChange.between(
          versionAt(blocks, from, excluded).orElse(Document.EMPTY),
          versionAt(blocks, to, excluded).orElse(Document.EMPTY));
    }

    /** Returns a version without marks, or throws if the version lacks purged content. */
    public Optional<Document> restorableAt(Frontier heads) {
      List<Block> ancestors = withAncestors(blocks, heads);
      DocumentState state = replay(DocumentCrdt.MAP.empty(), ancestors, excluded);
      Optional<Document> version = toDocument(state);
      if (version.isPresent() && ancestors.size() < blocks.size() && state.lacksPurgedContent()) {
        throw new IllegalArgumentException(
            "this version of "
                + Document.of(Document.ID, id).toJson()
                + " cannot be restored, because some of its values were purged; choose a later version, or read this version with 'at' and write the remaining values");
      }
      return version;
    }

    /**
     * Returns the revisions that changed a field. Applies the blocks one at a time to a single
     * state.
     */
    public List<FieldRevision> revisionsOf(FieldPath field) {
      Path path = new Path(field.parts());
      Map<Cid, Revision> revisions = toRevisions(blocks, revoked, names, purgers);
      List<FieldRevision> found = new ArrayList<>();
      EventGraph<Payload> graph = new EventGraph<>();
      DocumentState state = DocumentState.markingPurgedValues(ContainerType.MAP);
      Optional<Value> visible = Optional.empty();
      for (int i = 0; i < blocks.size(); i++) {
        Block block = blocks.get(i);
        graph.append(block, Payload.of(block), !excluded.contains(block.cid()));
        Revision revision = revisions.get(block.cid());
        if (revision == null) {
          continue;
        }
        Optional<Value> value =
            DocumentCrdt.MAP.advance(state, graph, state.eventCount()).get(path);
        if (i == blocks.size() - 1 && blocks.stream().anyMatch(Block::isStub)) {
          value =
              replay(DocumentCrdt.MAP.empty(), blocks, excluded)
                  .get(path); // The current version has no marks.
        }
        // Purged values look equal, so only the ops show that a commit has changed the value.
        boolean isPurgedWrite =
            block.isStub()
                && !excluded.contains(block.cid())
                && value.equals(Optional.of(DocumentState.PURGED_VALUE))
                && setsField(block, field);
        if (isPurgedWrite || !value.equals(visible)) {
          found.add(new FieldRevision(revision, value));
          visible = value;
        }
      }
      return found;
    }
  }

  public CompletionStage<Frontier> heads() {
    return replica.heads(document);
  }

  public CompletionStage<List<Value>> conflicts(FieldPath path) {
    return replica
        .read(document)
        .thenApply(state -> state.map(s -> s.conflicts(new Path(path.parts()))).orElse(List.of()));
  }

  /**
   * Returns all conflicts of the document, except for conflicts of the {@code _id}, which are
   * irrelevant.
   */
  public CompletionStage<List<Conflict>> conflicts() {
    return replica
        .read(document)
        .thenApply(
            state ->
                state.map(DocumentSnapshot::conflicts).orElse(Map.of()).entrySet().stream()
                    .filter(entry -> !entry.getKey().steps().get(0).equals(Document.ID))
                    .map(entry -> new Conflict(id, entry.getKey().toString(), entry.getValue()))
                    .toList());
  }

  public CompletionStage<List<Document>> spans(FieldPath path) {
    return replica
        .read(document)
        .thenApply(
            state ->
                state.flatMap(s -> s.spans(new Path(path.parts()))).orElse(List.of()).stream()
                    .map(span -> ApiBridge.mergedDocument((Value.MapValue) span))
                    .toList());
  }

  public CompletionStage<Optional<Document>> at(Frontier heads) {
    return replica
        .history(document)
        .thenCombine(
            replica.hidden(document), (blocks, excluded) -> versionAt(blocks, heads, excluded));
  }

  /**
   * Returns a version with its purged values marked. The current version has no marks, like the
   * result of a query.
   */
  private Optional<Document> versionAt(List<Block> blocks, Frontier heads, Set<Cid> excluded) {
    List<Block> ancestors = withAncestors(blocks, heads);
    DocumentState empty =
        ancestors.size() == blocks.size()
            ? DocumentCrdt.MAP.empty()
            : DocumentState.markingPurgedValues(ContainerType.MAP);
    return toDocument(replay(empty, ancestors, excluded));
  }

  private static boolean setsField(Block block, FieldPath field) {
    List<Value> path = field.parts().stream().<Value>map(Value::of).toList();
    return Payload.of(block).ops().stream()
        .filter(op -> op.kind() == OpKind.SET || op.kind() == OpKind.SET_TIMED)
        .anyMatch(op -> keysOf(op.container()).equals(path));
  }

  static List<Value> keysOf(ContainerRef container) {
    List<Value> keys = new ArrayList<>();
    for (ContainerRef at = container; at.parent().isPresent(); at = at.parent().get()) {
      keys.add(0, at.key().orElse(Value.NULL));
    }
    return keys;
  }

  /**
   * Returns the state of a deleted document before its deletion, or empty if the document is not
   * deleted. Purged values and waiting blocks are absent.
   */
  CompletionStage<Optional<Document>> stateBeforeDeletion() {
    return replica
        .internal()
        .visibleHistory(document)
        .thenCombine(
            replica.hidden(document),
            (blocks, excluded) ->
                blocks.isEmpty()
                        || replay(DocumentCrdt.MAP.empty(), blocks, excluded).snapshot().exists()
                    ? Optional.empty()
                    : lastState(blocks.subList(0, blocks.size() - 1), excluded));
  }

  /** Returns the last state in which the document exists, including any waiting blocks. */
  CompletionStage<Optional<Document>> lastStoredState() {
    return replica.history(document).thenCombine(replica.hidden(document), this::lastState);
  }

  private Optional<Document> lastState(List<Block> blocks, Set<Cid> excluded) {
    Optional<Document> visible = Optional.empty();
    for (int end = blocks.size(); end > 0 && visible.isEmpty(); end--) {
      visible = toDocument(replay(DocumentCrdt.MAP.empty(), blocks.subList(0, end), excluded));
    }
    return visible;
  }

  /** Returns the heads and all their ancestors, in the original topological order. */
  public static List<Block> withAncestors(List<Block> blocks, Frontier heads) {
    Set<Cid> pending = new HashSet<>(heads.heads());
    List<Block> ancestors = new ArrayList<>();
    for (int i = blocks.size() - 1; i >= 0; i--) {
      Block block = blocks.get(i);
      if (pending.remove(block.cid())) {
        pending.addAll(block.links());
        ancestors.add(block);
      }
    }
    if (!pending.isEmpty()) {
      throw new IllegalArgumentException(
          "these commits are not in the local history of this document: " + pending);
    }
    Collections.reverse(ancestors);
    return ancestors;
  }

  static DocumentState replay(DocumentState empty, List<Block> blocks, Set<Cid> excluded) {
    EventGraph<Payload> graph = new EventGraph<>();
    blocks.forEach(
        block -> graph.append(block, Payload.of(block), !excluded.contains(block.cid())));
    return DocumentCrdt.MAP.advance(empty, graph, 0);
  }

  private Optional<Document> toDocument(DocumentState state) {
    DocumentSnapshot snapshot = state.snapshot();
    return snapshot.exists()
        ? Optional.of(DocumentIdMapper.materialize(id, snapshot))
        : Optional.empty();
  }

  /**
   * Converts the blocks of a document, which must be in topological order, to revisions. The blocks
   * of a large edit give one revision with the id of the last block, because the other blocks end
   * in truncated values.
   */
  private static Map<Cid, Revision> toRevisions(
      List<Block> blocks,
      Set<Cid> revoked,
      Map<AuthorId, String> names,
      Map<Cid, AuthorId> purgers) {
    Map<Cid, Long> times = new HashMap<>();
    Map<Cid, Revision> revisions = new LinkedHashMap<>();
    Map<Cid, Revision> continued = new HashMap<>();
    for (Block block : blocks) {
      long time = Payload.of(block).time().orElse(0);
      for (Cid parent : block.links()) {
        time = Math.max(time, times.getOrDefault(parent, 0L));
      }
      times.put(block.cid(), time);
      String member = names.getOrDefault(block.author(), "");
      Revision revision =
          toRevision(
              block,
              block.back().map(continued::remove),
              !revoked.contains(block.cid()),
              time,
              member,
              Optional.ofNullable(purgers.get(block.cid())).map(names::get).orElse(""));
      (Transaction.isContinued(block) ? continued : revisions).put(block.cid(), revision);
    }
    return revisions;
  }

  private static Revision toRevision(
      Block block,
      Optional<Revision> start,
      boolean isAuthorized,
      long time,
      String member,
      String purgedBy) {
    return new Revision(
        block.cid(),
        block.author(),
        block.seq(),
        block.height(),
        block.opCount() + start.map(Revision::opCount).orElse(0),
        start.map(Revision::parents).orElse(block.links()),
        isAuthorized,
        time == 0 ? Optional.empty() : Optional.of(Instant.ofEpochSecond(time)),
        member,
        block.isStub(),
        purgedBy);
  }
}
