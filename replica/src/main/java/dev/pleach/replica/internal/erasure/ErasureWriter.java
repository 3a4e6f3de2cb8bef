package dev.pleach.replica.internal.erasure;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.Transcript;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Tip;
import dev.pleach.replica.DocumentEdit;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.commit.DocumentCache;
import dev.pleach.replica.internal.commit.LocalCommitQueue;
import dev.pleach.replica.internal.commit.LocalEdit;
import dev.pleach.replica.internal.scope.Scopes;
import dev.pleach.replica.internal.store.LocalStore;
import dev.pleach.replica.internal.store.Tombstones;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Writes erasures to an erasure list, with one durable commit per call. {@link ErasureApplier} then
 * applies them in the same way as erasures from other devices. Must be used only on the engine
 * thread.
 */
public final class ErasureWriter {
  /** The maximum number of documents per commit. */
  public static final int DOCUMENTS_MAX = ErasureApplier.DOCUMENTS_PER_STEP;

  /** The size in bytes at which a block accepts no further entries. */
  private static final int BLOCK_BYTES = 65_536;

  private final LocalStore local;
  private final Scopes scopes;
  private final DocumentCache documents;

  private final LocalCommitQueue commits;
  private final Tombstones tombstones;
  private final DocumentName list;
  private final ScopeMembership scope;

  /**
   * Creates a writer for the erasures of one scope.
   *
   * @param list the scope whose erasure list is written
   * @throws IllegalArgumentException if the two scopes have different policies
   */
  public ErasureWriter(
      LocalStore local,
      Scopes scopes,
      DocumentCache documents,
      LocalCommitQueue commits,
      ScopeId list,
      ScopeMembership scope) {
    if (!Arrays.equals(
        scopes.require(list).policy().canonicalBytes(), scope.policy().canonicalBytes())) {
      throw new IllegalArgumentException(
          "the erasures of scope "
              + scope.scopeId()
              + " must be stored in a scope with the same policy, but "
              + list
              + " has a different policy");
    }
    this.local = local;
    this.scopes = scopes;
    this.documents = documents;

    this.commits = commits;
    this.tombstones = local.tombstones();
    this.list = ScopeMembership.erasureListName(list);
    this.scope = scope;
  }

  /** Erases documents, and returns how many of them were stored here. */
  public int erase(List<DocumentName> names) {
    List<Erasure.Entry> entries = new ArrayList<>();
    int storedCount = addEntries(names, entries);
    commits.commitNow(List.of(erasureListEdit(scope, () -> entries)), List.of());
    return storedCount;
  }

  private int addEntries(List<DocumentName> names, List<Erasure.Entry> entries) {
    int storedCount = 0;
    for (DocumentName name : names) {
      DocumentName first = tombstones.currentIncarnation(name);
      List<Tip> tips = local.rows().tips(tombstones.current(first).documentId());
      // A repeated call must not erase a new document that another device has created under the
      // same key.
      if (!tips.isEmpty() || first.equals(name)) {
        entries.add(new Erasure.Entry(first, observedBlocks(tips, List.of()), Optional.empty()));
      }
      storedCount += tips.isEmpty() ? 0 : 1;
    }
    return storedCount;
  }

  /**
   * Erases the entire scope.
   *
   * @param additionalDocuments documents of the list's own scope that are erased in the same commit
   */
  public void eraseScope(List<DocumentName> additionalDocuments) {
    List<Erasure.Entry> entries = new ArrayList<>();
    addEntries(additionalDocuments, entries);
    byte[] payload = new Erasure(scope.secret(), true, List.of()).toBytes();
    commits.commitNow(
        List.of(
            new LocalEdit<>(
                list, document -> document.appendErasure(payload), (document, blocks) -> blocks),
            erasureListEdit(scopes.require(list.scope()), () -> entries)),
        List.of());
  }

  /**
   * Purges the history of documents: writes the next history generation of each document, and an
   * entry that replaces the current generation with it. Returns the number of purged documents.
   *
   * @param edits the edits to apply to the next generations in the same commit
   */
  public int purgeHistory(List<DocumentEdit> edits) {
    List<Erasure.Entry> entries = new ArrayList<>();
    List<LocalEdit<?>> all = new ArrayList<>();
    for (DocumentEdit edit : edits) {
      DocumentName name = tombstones.current(edit.name());
      Optional<DocumentSnapshot> state =
          local
              .name(name.documentId())
              .map(stored -> documents.open(stored).snapshot())
              .filter(DocumentSnapshot::exists);
      // A generation that is stored before its erasure entry comes from another device that has
      // purged the same document.
      DocumentName next = Tombstones.nextGeneration(name);
      boolean isDone =
          local.rows().entry(next.documentId()).isPresent() || tombstones.find(next).isPresent();
      if (state.isPresent() && !isDone) {
        all.add(nextGenerationEdit(name, state.get(), edit.edit(), entries));
      }
    }
    all.add(erasureListEdit(scope, () -> entries));
    commits.commitNow(all, List.of());
    return entries.size();
  }

  private LocalEdit<?> nextGenerationEdit(
      DocumentName name,
      DocumentSnapshot state,
      DocumentEdit.Edit extraEdit,
      List<Erasure.Entry> entries) {
    DocumentId id = name.documentId();
    SeenBlockSet observed = observedBlocks(local.rows().tips(id), local.blocks().history(id));
    DocumentName next = Tombstones.nextGeneration(name);
    List<DocumentEdit> edits =
        List.of(
            new DocumentEdit(next, (editor, nothing) -> Transcript.writeOnce(state, editor)),
            new DocumentEdit(next, extraEdit));
    return new LocalEdit<>(
        next,
        document -> {
          List<Block> blocks = new ArrayList<>();
          edits.forEach(
              edit -> blocks.addAll(LocalEdit.withCommitsOnly(edit).change().apply(document)));
          return blocks;
        },
        (document, blocks) ->
            !blocks.isEmpty()
                && entries.add(
                    new Erasure.Entry(
                        name, observed, Optional.of(blocks.get(blocks.size() - 1).cid()))));
  }

  /**
   * Encodes the observed blocks. If a document has very many authors, only their tips are listed.
   */
  private static SeenBlockSet observedBlocks(List<Tip> tips, List<Block> history) {
    SeenBlockSet observed = SeenBlockSet.of(tips, history);
    if (observed.bytes().length <= Erasure.SEEN_BYTES_MAX) {
      return observed;
    }
    if (history.isEmpty()) {
      return new SeenBlockSet(Arrays.copyOf(observed.bytes(), Erasure.SEEN_BYTES_MAX));
    }
    return observedBlocks(tips, List.of());
  }

  private LocalEdit<?> erasureListEdit(
      ScopeMembership target, Supplier<List<Erasure.Entry>> entries) {
    return new LocalEdit<>(
        list,
        document -> {
          List<Block> blocks = new ArrayList<>();
          for (List<Erasure.Entry> group : splitIntoBlocks(entries.get())) {
            blocks.addAll(
                document.appendErasure(new Erasure(target.secret(), false, group).toBytes()));
          }
          return blocks;
        },
        (document, blocks) -> blocks);
  }

  private static List<List<Erasure.Entry>> splitIntoBlocks(List<Erasure.Entry> entries) {
    List<List<Erasure.Entry>> blocks = new ArrayList<>();
    int bytes = BLOCK_BYTES;
    for (Erasure.Entry entry : entries) {
      if (bytes >= BLOCK_BYTES) {
        blocks.add(new ArrayList<>());
        bytes = 0;
      }
      blocks.get(blocks.size() - 1).add(entry);
      bytes += entry.seen().bytes().length;
    }
    return blocks;
  }
}
