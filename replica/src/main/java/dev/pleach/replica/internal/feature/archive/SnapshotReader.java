package dev.pleach.replica.internal.feature.archive;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.block.Tip;
import dev.pleach.dag.sync.internal.DocumentBlocks;
import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.ChunkSet;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.kernel.access.ScopeAccess;
import dev.pleach.replica.internal.kernel.event.CommitEvent;
import dev.pleach.replica.internal.kernel.event.CommitListener;
import dev.pleach.replica.internal.kernel.event.DocumentRemovalListener;
import dev.pleach.replica.internal.kernel.scope.BlockOpener;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.scope.StoredDocument;
import dev.pleach.replica.internal.kernel.store.DocumentRows;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.PurgeIndex;
import dev.pleach.replica.internal.kernel.store.PurgeRecord;
import dev.pleach.replica.internal.kernel.store.RowKeys;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Reads documents of a running replica in slices, so that the result is consistent as of one
 * moment. The reader first reads all documents in the order of their ids. It then rereads, round by
 * round, the documents that changed in the meantime, until a slice ends with no changed document
 * left. Slices grow with each round, so that a writer cannot keep the reader running forever. Must
 * be used only on the engine thread.
 */
final class SnapshotReader implements CommitListener, DocumentRemovalListener {
  private static final int BLOCKS_PER_SLICE = 256;
  private static final int ENTRIES_PER_PAGE = 1_024;

  /**
   * The blocks that were read in one time slice.
   *
   * @param firstRead the runs of the first round, in order
   * @param reread the runs of later rounds; an empty run invalidates all earlier runs of its
   *     document
   * @param sets the references of these blocks to chunk sets
   */
  record Slice(
      List<BlockRun> firstRead, List<BlockRun> reread, List<Reference> sets, boolean isLast) {}

  record Reference(DocumentName document, ChunkSet set) {}

  /**
   * Describes the search for references to chunk sets.
   *
   * @param isSearched selects the scopes to search; the others need no member log
   * @param onLogUsed is told each database whose member log has decrypted blocks
   */
  record ReferenceSearch(
      Predicate<ScopeId> isSearched, ChunkSet.Finder finder, Consumer<DatabaseId> onLogUsed) {}

  private record DocumentCursor(DocumentName name, Iterator<SignedBlock> blocks) {}

  private final LocalStore local;
  private final Scopes scopes;

  private final Predicate<DocumentName> isWanted;
  private final Predicate<ScopeId> isInScope;
  private final ReferenceSearch search;
  private final Deque<DocumentId> queue = new ArrayDeque<>();
  private final List<BlockRun> invalidated = new ArrayList<>();
  private final Set<DocumentId> changedDocuments = new HashSet<>();

  /** For each document that was read again, the tips up to which it has been read. */
  private final Map<DocumentId, List<Cid>> tips = new HashMap<>();

  /** The selected documents that a removal is about to delete. */
  private final Map<DocumentId, DocumentName> removing = new HashMap<>();

  /** The private scopes that can be decrypted without being joined, such as dropped collections. */
  private final Map<ScopeId, ScopeMembership> listedScopes = new HashMap<>();

  private Optional<byte[]> from;
  private Optional<DocumentCursor> cursor = Optional.empty();
  private int round;

  private SnapshotReader(
      LocalStore local,
      Scopes scopes,
      Predicate<ScopeId> isInScope,
      Predicate<DocumentName> isWanted,
      ReferenceSearch search,
      Optional<byte[]> from) {
    this.local = local;
    this.scopes = scopes;

    this.isInScope = isInScope;
    this.isWanted = isWanted;
    this.search = search;
    this.from = from;
  }

  static SnapshotReader ofScopes(
      LocalStore local,
      Scopes scopes,
      Predicate<ScopeId> isInScope,
      List<DatabaseId> databases,
      ReferenceSearch search) {
    SnapshotReader reader =
        new SnapshotReader(local, scopes, isInScope, _ -> true, search, Optional.of(new byte[0]));
    for (DatabaseId database : databases) {
      if (!scopes.scopesOf(database).isEmpty()) {
        scopes.logs().log(database).state().scopes().stream()
            .map(secret -> ScopeMembership.closed(secret, database))
            .forEach(scope -> reader.listedScopes.put(scope.scopeId(), scope));
      }
    }
    return reader;
  }

  static SnapshotReader ofDocuments(LocalStore local, Scopes scopes, List<DocumentName> names) {
    List<DocumentId> ids = names.stream().map(DocumentName::documentId).toList();
    SnapshotReader reader =
        new SnapshotReader(
            local,
            scopes,
            scope -> names.stream().anyMatch(name -> name.scope().equals(scope)),
            name -> names.contains(name) || isRecordOfAny(local, name, ids),
            new ReferenceSearch(_ -> false, _ -> List.of(), _ -> {}),
            Optional.empty());
    Set<DocumentId> withRecords = new TreeSet<>(ids);
    names.forEach(
        name ->
            local
                .purges()
                .entries(new PurgeIndex.Target(name.scope(), name.documentId()))
                .forEach(entry -> withRecords.add(entry.id())));
    reader.queue.addAll(withRecords);
    return reader;
  }

  private static boolean isRecordOfAny(
      LocalStore local, DocumentName name, List<DocumentId> targets) {
    return local
        .purges()
        .read(name)
        .filter(record -> targets.contains(record.target()))
        .isPresent();
  }

  @Override
  public void beforeDocumentRemoved(DocumentName name) {
    if (isInScope.test(name.scope()) && isWanted.test(name)) {
      removing.put(name.documentId(), name);
    }
  }

  @Override
  public void changed(CommitEvent change) {
    if (change.cause() == ChangeCause.COMMITTED && isInScope.test(change.scope())) {
      changedDocuments.add(change.document());
    } else if (change.isRemoval()) {
      change
          .documents()
          .forEach(id -> Optional.ofNullable(removing.remove(id)).ifPresent(this::invalidate));
    }
  }

  private void invalidate(DocumentName name) {
    invalidated.add(new BlockRun(name, List.of()));
    tips.remove(name.documentId());
    cursor = cursor.filter(one -> !one.name().equals(name));
  }

  Slice next() {
    Slice slice =
        new Slice(new ArrayList<>(), new ArrayList<>(invalidated), new ArrayList<>(), false);
    invalidated.clear();
    long budget = (long) BLOCKS_PER_SLICE << Math.min(round, Integer.SIZE);
    while (budget > 0) {
      if (cursor.isPresent()) {
        budget -= 1 + read(cursor.get(), slice);
      } else if (!queue.isEmpty()) {
        beginDocument(queue.remove(), slice);
        budget--;
      } else if (from.isPresent()) {
        enqueuePage(from.get());
        budget -= BLOCKS_PER_SLICE / 2;
      } else if (changedDocuments.isEmpty()) {
        return new Slice(slice.firstRead(), slice.reread(), slice.sets(), true);
      } else {
        queue.addAll(changedDocuments);
        changedDocuments.clear();
        round++;
      }
    }
    return slice;
  }

  private void enqueuePage(byte[] start) {
    List<DocumentId> seen = new ArrayList<>();
    local
        .rows()
        .forEachEntry(
            start,
            (document, entry) -> {
              if (isInScope.test(entry.name().scope())) {
                queue.add(document);
              }
              return seen.add(document) && seen.size() < ENTRIES_PER_PAGE;
            });
    from = RowKeys.afterPage(seen, ENTRIES_PER_PAGE);
  }

  private void beginDocument(DocumentId id, Slice slice) {
    Optional<DocumentRows.Entry> entry =
        local
            .rows()
            .entry(id)
            .filter(found -> isWanted.test(found.name()) && !isHidden(found.name()));
    if (entry.isEmpty()) {
      return;
    }
    DocumentName name = entry.get().name();
    StoredDocument view =
        new StoredDocument(local.store(), local.rows(), local.signatureBlocks(), id, entry.get());
    List<Cid> known = tips.getOrDefault(id, List.of());
    changedDocuments.remove(id);
    if (round > 0 && tips.put(id, view.tips().stream().map(Tip::cid).toList()) == null) {
      slice.reread().add(new BlockRun(name, List.of()));
    }
    cursor = Optional.of(new DocumentCursor(name, DocumentBlocks.above(view, known)));
  }

  /**
   * Reads the next blocks of a document, and returns the amount of work in blocks of typical
   * length.
   */
  private long read(DocumentCursor document, Slice slice) {
    List<SignedBlock> blocks = new ArrayList<>();
    long work = 0;
    while (work < BLOCKS_PER_SLICE && document.blocks().hasNext()) {
      SignedBlock next = document.blocks().next();
      blocks.add(next);
      work += 1 + next.block().length() / (ArchiveFormat.LIST_BYTES_THRESHOLD / BLOCKS_PER_SLICE);
    }
    if (!blocks.isEmpty()) {
      findReferences(document.name(), blocks, slice);
      (round == 0 ? slice.firstRead() : slice.reread()).add(new BlockRun(document.name(), blocks));
    }
    cursor = cursor.filter(one -> one.blocks().hasNext());
    return work;
  }

  private void findReferences(DocumentName document, List<SignedBlock> blocks, Slice slice) {
    ScopeId scope = document.scope();
    if (!search.isSearched().test(scope)) {
      return;
    }
    ScopeAccess access =
        Optional.ofNullable(listedScopes.get(scope))
            .filter(_ -> scopes.find(scope).isEmpty())
            .map(listed -> scopes.logs().accessFor(listed))
            .orElseGet(() -> scopes.access(scope));
    var opener = BlockOpener.views(local.purges()).opener(scope, access);
    for (SignedBlock block : blocks) {
      search
          .finder()
          .in(opener.apply(block.block()).payload())
          .forEach(set -> slice.sets().add(new Reference(document, set)));
    }
    scopes.find(scope).flatMap(ScopeMembership::closedDatabase).ifPresent(search.onLogUsed());
  }

  private boolean isHidden(DocumentName name) {
    return local
        .hidden()
        .contains(local.purges().read(name).map(PurgeRecord::target).orElse(name.documentId()));
  }
}
