package dev.pleach.replica.internal.feature.erasure;

import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Tip;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.kernel.commit.LocalEdit;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.Tombstones;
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

  private final ErasureApplier applier;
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
      ErasureApplier applier,
      ScopeId list,
      ScopeMembership scope) {
    if (!Arrays.equals(scopes.require(list).policy(), scope.policy())) {
      throw new IllegalArgumentException(
          "the erasures of scope "
              + scope.scopeId()
              + " must be stored in a scope with the same policy, but "
              + list
              + " has a different policy");
    }
    this.local = local;
    this.scopes = scopes;

    this.applier = applier;
    this.tombstones = local.tombstones();
    this.list = ScopeMembership.erasureListName(list);
    this.scope = scope;
  }

  /** Erases documents, and returns how many of them were stored here. */
  public int erase(List<DocumentName> names) {
    List<Erasure.Entry> entries = new ArrayList<>();
    int storedCount = addEntries(names, entries);
    applier.commitErasures(List.of(erasureListEdit(scope, () -> entries)));
    return storedCount;
  }

  private int addEntries(List<DocumentName> names, List<Erasure.Entry> entries) {
    int storedCount = 0;
    for (DocumentName name : names) {
      DocumentName last = tombstones.currentIncarnation(name);
      storedCount += addEntry(last, entries) ? 1 : 0;
      // A reverted erasure hides later incarnations, which this erasure would make visible. An
      // incarnation that has merely arrived before its erasure was never shown, and must stay.
      while (!tips(nextAfter(last)).isEmpty() && isListed(last)) {
        last = nextAfter(last);
        addEntry(last, entries);
      }
    }
    return storedCount;
  }

  /** Returns true if a stored block of the erasure list contains a name, even a revoked block. */
  private boolean isListed(DocumentName name) {
    ScopeMembership listScope = scopes.require(list.scope());
    return local.blocks().history(list.documentId()).stream()
        .flatMap(block -> Erasure.of(block).stream())
        .flatMap(one -> one.entries().stream().map(entry -> entry.name(one.scope(listScope))))
        .anyMatch(name::equals);
  }

  /** Adds the entry for an incarnation, and returns true if the incarnation is stored here. */
  private boolean addEntry(DocumentName first, List<Erasure.Entry> entries) {
    List<Tip> tips = tips(first);
    entries.add(new Erasure.Entry(first, observedBlocks(tips), Optional.empty()));
    return !tips.isEmpty();
  }

  private DocumentName nextAfter(DocumentName first) {
    return tombstones.currentIncarnation(Tombstones.nextIncarnation(first));
  }

  private List<Tip> tips(DocumentName first) {
    return local.rows().tips(tombstones.current(first).documentId());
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
    applier.commitErasures(
        List.of(
            new LocalEdit<>(
                list, document -> document.appendErasure(payload), (_, blocks) -> blocks),
            erasureListEdit(scopes.require(list.scope()), () -> entries)));
  }

  /**
   * Encodes the observed blocks and the suffix. The list is truncated if a document has very many
   * authors.
   */
  private static SeenBlockSet observedBlocks(List<Tip> tips) {
    byte[] observed = SeenBlockSet.of(tips, List.of()).bytes();
    return new SeenBlockSet(
        Arrays.copyOf(
            observed,
            Math.min(observed.length + SeenBlockSet.SUFFIX_BYTES, Erasure.SEEN_BYTES_MAX)));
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
        (_, blocks) -> blocks);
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
