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
import dev.pleach.replica.internal.store.Erased;
import dev.pleach.replica.internal.store.LocalStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Writes erasures to an erasure list, with one durable commit per call. {@link ErasureLists} then
 * applies them in the same way as erasures from other devices. Must be used only on the engine
 * thread.
 */
public final class Eraser {
  /** The maximum number of documents per commit. */
  public static final int DOCUMENTS_MAX = ErasureLists.DOCUMENTS_PER_STEP;

  /** The size in bytes at which a block accepts no further entries. */
  private static final int BLOCK_BYTES = 65_536;

  private final LocalStore local;
  private final Scopes scopes;
  private final DocumentCache documents;

  private final LocalCommitQueue commits;
  private final Erased erased;
  private final DocumentName list;
  private final ScopeMembership scope;

  /**
   * Creates a writer for the erasures of one scope.
   *
   * @param list the scope whose erasure list is written
   * @throws IllegalArgumentException if the two scopes have different policies
   */
  public Eraser(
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
    this.erased = local.erased();
    this.list = ScopeMembership.erasureListName(list);
    this.scope = scope;
  }

  /** Erases documents, and returns how many of them were stored here. */
  public int erase(List<DocumentName> names) {
    List<Erasure.Entry> entries = new ArrayList<>();
    int here = entries(names, entries);
    commits.commitNow(List.of(write(scope, () -> entries)), List.of());
    return here;
  }

  private int entries(List<DocumentName> names, List<Erasure.Entry> entries) {
    int here = 0;
    for (DocumentName name : names) {
      DocumentName first = erased.life(name);
      List<Tip> tips = local.rows().tips(erased.current(first).documentId());
      // A repeated call must not erase a new document that another device has created under the
      // same key.
      if (!tips.isEmpty() || first.equals(name)) {
        entries.add(new Erasure.Entry(first, seen(tips, List.of()), Optional.empty()));
      }
      here += tips.isEmpty() ? 0 : 1;
    }
    return here;
  }

  /**
   * Erases the entire scope.
   *
   * @param along documents of the list's own scope that are erased in the same commit
   */
  public void eraseWhole(List<DocumentName> along) {
    List<Erasure.Entry> entries = new ArrayList<>();
    entries(along, entries);
    byte[] whole = new Erasure(scope.secret(), true, List.of()).toBytes();
    commits.commitNow(
        List.of(
            new LocalEdit<>(
                list, document -> document.appendErasure(whole), (document, made) -> made),
            write(scopes.require(list.scope()), () -> entries)),
        List.of());
  }

  /**
   * Purges the history of documents: writes the next history generation of each document, and an
   * entry that replaces the current generation with it. Returns the number of purged documents.
   *
   * @param edits the edits to apply to the next generations in the same commit
   */
  public int forget(List<DocumentEdit> edits) {
    List<Erasure.Entry> entries = new ArrayList<>();
    List<LocalEdit<?>> all = new ArrayList<>();
    for (DocumentEdit edit : edits) {
      DocumentName name = erased.current(edit.name());
      Optional<DocumentSnapshot> state =
          local
              .name(name.documentId())
              .map(stored -> documents.open(stored).snapshot())
              .filter(DocumentSnapshot::exists);
      // A generation that is stored before its erasure entry comes from another device that has
      // purged the same document.
      DocumentName next = Erased.nextEdition(name);
      boolean isDone =
          local.rows().entry(next.documentId()).isPresent() || erased.mark(next).isPresent();
      if (state.isPresent() && !isDone) {
        all.add(edition(name, state.get(), edit.edit(), entries));
      }
    }
    all.add(write(scope, () -> entries));
    commits.commitNow(all, List.of());
    return entries.size();
  }

  private LocalEdit<?> edition(
      DocumentName name,
      DocumentSnapshot state,
      DocumentEdit.Edit more,
      List<Erasure.Entry> entries) {
    DocumentId id = name.documentId();
    SeenChains seen = seen(local.rows().tips(id), local.blocks().history(id));
    DocumentName next = Erased.nextEdition(name);
    List<DocumentEdit> edits =
        List.of(
            new DocumentEdit(next, (editor, nothing) -> Transcript.writeOnce(state, editor)),
            new DocumentEdit(next, more));
    return new LocalEdit<>(
        next,
        document -> {
          List<Block> made = new ArrayList<>();
          edits.forEach(
              edit -> made.addAll(LocalEdit.withCommitsOnly(edit).change().apply(document)));
          return made;
        },
        (document, made) ->
            !made.isEmpty()
                && entries.add(
                    new Erasure.Entry(name, seen, Optional.of(made.get(made.size() - 1).cid()))));
  }

  /**
   * Encodes the observed blocks. If a document has very many authors, only their tips are listed.
   */
  private static SeenChains seen(List<Tip> tips, List<Block> history) {
    SeenChains seen = SeenChains.of(tips, history);
    if (seen.bytes().length <= Erasure.SEEN_BYTES_MAX) {
      return seen;
    }
    if (history.isEmpty()) {
      return new SeenChains(Arrays.copyOf(seen.bytes(), Erasure.SEEN_BYTES_MAX));
    }
    return seen(tips, List.of());
  }

  private LocalEdit<?> write(ScopeMembership of, Supplier<List<Erasure.Entry>> entries) {
    return new LocalEdit<>(
        list,
        document -> {
          List<Block> made = new ArrayList<>();
          for (List<Erasure.Entry> some : blocks(entries.get())) {
            made.addAll(document.appendErasure(new Erasure(of.secret(), false, some).toBytes()));
          }
          return made;
        },
        (document, made) -> made);
  }

  private static List<List<Erasure.Entry>> blocks(List<Erasure.Entry> entries) {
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
