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
import dev.pleach.replica.internal.commit.HotDocuments;
import dev.pleach.replica.internal.commit.LocalCommits;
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
 * Writes erasures into a list, one durable commit at a time; {@link ErasureLists} obeys them as it
 * does those of others. For the engine's lane alone.
 */
public final class Eraser {
  /** Documents of one commit. */
  public static final int DOCUMENTS_MAX = ErasureLists.DOCUMENTS_PER_STEP;

  /** Bytes after which a block takes no further entry. */
  private static final int BLOCK_BYTES = 65_536;

  private final LocalStore local;
  private final Scopes scopes;
  private final HotDocuments documents;

  private final LocalCommits commits;
  private final Erased erased;
  private final DocumentName list;
  private final ScopeMembership scope;

  /**
   * Makes one for a scope.
   *
   * @param list the scope in whose list is written
   * @throws IllegalArgumentException if the two have different policies
   */
  public Eraser(
      LocalStore local,
      Scopes scopes,
      HotDocuments documents,
      LocalCommits commits,
      ScopeId list,
      ScopeMembership scope) {
    if (!Arrays.equals(
        scopes.require(list).policy().canonicalBytes(), scope.policy().canonicalBytes())) {
      throw new IllegalArgumentException(
          "the erasures of scope "
              + scope.scopeId()
              + " stand in a scope of the same policy, which "
              + list
              + " is not");
    }
    this.local = local;
    this.scopes = scopes;
    this.documents = documents;

    this.commits = commits;
    this.erased = local.erased();
    this.list = ScopeMembership.erasureListName(list);
    this.scope = scope;
  }

  /** Erases documents; returns how many of them were here. */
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
      // Asked twice, it must not take whoever has come under the same key elsewhere.
      if (!tips.isEmpty() || first.equals(name)) {
        entries.add(new Erasure.Entry(first, seen(tips, List.of()), Optional.empty()));
      }
      here += tips.isEmpty() ? 0 : 1;
    }
    return here;
  }

  /**
   * Erases the whole scope.
   *
   * @param along documents of the list's own scope that are erased in the same commit
   */
  public void eraseWhole(List<DocumentName> along) {
    List<Erasure.Entry> entries = new ArrayList<>();
    entries(along, entries);
    byte[] whole = new Erasure(scope.secret(), true, List.of()).toBytes();
    commits.commitNow(
        List.of(
            new LocalEdit<>(list, document -> document.erase(whole), (document, made) -> made),
            write(scopes.require(list.scope()), () -> entries)),
        List.of());
  }

  /**
   * Writes the next edition of documents, and that it replaces them; returns of how many.
   *
   * @param edits each is made in the next edition, in the same commit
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
      // An edition that is here before its entry is somebody else's, who has done the same.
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
          edits.forEach(edit -> made.addAll(LocalEdit.untold(edit).change().apply(document)));
          return made;
        },
        (document, made) ->
            !made.isEmpty()
                && entries.add(
                    new Erasure.Entry(name, seen, Optional.of(made.get(made.size() - 1).cid()))));
  }

  /** Where very many have written, their tips alone are named. */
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
            made.addAll(document.erase(new Erasure(of.secret(), false, some).toBytes()));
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
