package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Tip;
import dev.pleach.dag.member.internal.Seen;
import dev.pleach.port.CorruptDataException;
import dev.pleach.replica.internal.kernel.access.ScopeAccess;
import dev.pleach.replica.internal.kernel.scope.BlockOpener;
import dev.pleach.replica.internal.kernel.scope.HistoryReader;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Reads the stored parts of transactions, and tests whether a revocation affects the parts. Must be
 * used only on the engine thread.
 */
final class StoredParts {
  private static final int CACHED_MAX = 256;

  /** The blocks of an author in the document with the given tips. */
  private record Chain(AuthorId author, List<Tip> tips) {}

  /** The sequence number of the last listed block of a chain. */
  private record Cutoff(Seen listed, long seq) {}

  private final Map<Chain, Cutoff> cache = new HashMap<>();
  private final LocalStore local;
  private final HistoryReader histories;

  StoredParts(LocalStore local, HistoryReader histories) {
    this.local = local;
    this.histories = histories;
  }

  /**
   * Returns true if the author of a part has lost write access, and neither the stored blocks nor
   * the pending blocks of the part's document give the part effect.
   */
  boolean isRevoked(TransactionMarker.Dependency dependency, List<Block> pending) {
    TransactionMarker.Part part = dependency.part();
    Seen listed = histories.access(part.scope()).visibleWrites(dependency.author());
    return !listed.isAll()
        && pending.stream()
            .filter(block -> block.author().equals(dependency.author()))
            .noneMatch(block -> block.seq() >= part.seq() && listed.names(block.cid()))
        && !isListed(part.document(), dependency.author(), part.seq(), listed);
  }

  /**
   * Returns true if the position of a part has only blocks of other edits in effect. A device that
   * is restored from a snapshot reuses the positions of the commits that the restore has discarded.
   *
   * @param nonce the nonce of the transaction
   * @param pending the unwritten blocks of the part's document
   */
  boolean hasOnlyOtherEdits(
      TransactionMarker.Dependency dependency, long nonce, List<Block> pending) {
    TransactionMarker.Part part = dependency.part();
    Set<Cid> candidates =
        new HashSet<>(local.rows().blocksAt(part.document(), dependency.author(), part.seq()));
    pending.stream()
        .filter(block -> block.seq() == part.seq() && block.author().equals(dependency.author()))
        .forEach(block -> candidates.add(block.cid()));
    ScopeAccess access = histories.access(part.scope());
    if (candidates.size() > 1 && !access.isFullyAuthorized(dependency.author())) {
      // A decision may keep the other edit, and revoke the part.
      Set<Block> all = new LinkedHashSet<>(local.blocks().history(part.document()));
      all.addAll(pending);
      candidates.removeAll(access.excludedBlocks(List.copyOf(all)));
    }
    return !candidates.isEmpty()
        && candidates.stream().noneMatch(last -> mayEndPart(part, last, nonce, pending));
  }

  /** Searches backwards for the marker, which is in the first block of a part. */
  private boolean mayEndPart(
      TransactionMarker.Part part, Cid last, long nonce, List<Block> pending) {
    BlockOpener opener = histories.opener(part.scope());
    try {
      for (Optional<Cid> next = Optional.of(last); next.isPresent(); ) {
        Cid cid = next.orElseThrow();
        Block block =
            opener.open(
                pending.stream()
                    .filter(one -> one.cid().equals(cid))
                    .findFirst()
                    .orElseGet(() -> local.blocks().require(part.document(), cid).block()));
        Optional<Long> found = nonceOf(block);
        if (found.isPresent() || TransactionMarker.mayBeAbsentFrom(block)) {
          return found.orElse(nonce) == nonce;
        }
        next = block.back();
      }
      return false;
    } catch (CorruptDataException _) {
      return true;
    }
  }

  /** Returns false if a stored block is excluded because its author has lost write access. */
  boolean hasEffect(Block block) {
    Seen listed = histories.access(block.document()).visibleWrites(block.author());
    return isListed(block.document(), block.author(), block.seq(), listed);
  }

  private boolean isListed(DocumentId document, AuthorId author, long seq, Seen listed) {
    return lastListedSeq(document, author, listed) >= seq;
  }

  /** Returns the sequence number of the last stored block of an author that is listed, or 0. */
  long lastListedSeq(DocumentId document, AuthorId author, Seen listed) {
    Chain chain = new Chain(author, local.rows().tips(document));
    Cutoff cutoff = cache.get(chain);
    if (cutoff == null || !cutoff.listed().equals(listed)) {
      long last = local.rows().seq(document, author);
      while (last > 0
          && local.rows().blocksAt(document, author, last).stream().noneMatch(listed::names)) {
        last--;
      }
      if (cache.size() >= CACHED_MAX) {
        cache.clear();
      }
      cutoff = new Cutoff(listed, last);
      cache.put(chain, cutoff);
    }
    return cutoff.seq();
  }

  /** Returns the readable views of the blocks of a document that have lost or gained effect. */
  List<Block> withChangedEffect(DocumentName name, Predicate<Block> wasListed) {
    List<Block> changed = new ArrayList<>();
    BlockOpener opener = histories.opener(name.scope());
    for (Tip tip : local.rows().tips(name.documentId())) {
      Seen listed = histories.access(name.scope()).visibleWrites(tip.author());
      boolean hadEffect = false;
      boolean hasEffect = false;
      Optional<Cid> next = Optional.of(tip.cid());
      while (next.isPresent() && !(hadEffect && hasEffect)) {
        Block block = local.blocks().require(name.documentId(), next.orElseThrow()).block();
        hadEffect |= wasListed.test(block);
        hasEffect |= listed.names(block.cid());
        if (hadEffect != hasEffect) {
          changed.add(opener.open(block));
        }
        next = block.back();
      }
    }
    changed.sort(Block.TOPOLOGICAL);
    return changed;
  }

  /** Returns a readable block, and the first blocks of the stored parts that markers lead to. */
  List<Block> reachableFrom(Block first) {
    List<Block> found = new ArrayList<>(List.of(first));
    Set<DocumentId> visited = new HashSet<>(Set.of(first.document()));
    for (int i = 0; i < found.size(); i++) {
      for (TransactionMarker.Dependency next : TransactionMarker.dependenciesIn(found.get(i))) {
        if (visited.add(next.part().document())) {
          firstBlock(next)
              .filter(block -> nonceOf(block).equals(nonceOf(first)))
              .ifPresent(found::add);
        }
      }
    }
    return found;
  }

  /** Returns the readable blocks with a marker that an author has in a scope, by their nonce. */
  Map<Long, List<Block>> byNonce(ScopeId scope, AuthorId author) {
    Map<Long, List<Block>> found = new HashMap<>();
    for (DocumentId document : local.documentsOf(scope)) {
      if (local.rows().seq(document, author) > 0 && !local.corruption().isCorrupt(document)) {
        histories.read(document).stream()
            .filter(block -> block.author().equals(author))
            .forEach(
                block ->
                    nonceOf(block)
                        .ifPresent(
                            nonce ->
                                found.computeIfAbsent(nonce, _ -> new ArrayList<>()).add(block)));
      }
    }
    return found;
  }

  private static Optional<Long> nonceOf(Block block) {
    return TransactionMarker.read(block).map(TransactionMarker.Marker::nonce);
  }

  private Optional<Block> firstBlock(TransactionMarker.Dependency dependency) {
    TransactionMarker.Part part = dependency.part();
    Optional<DocumentName> name =
        local.name(part.document()).filter(one -> one.scope().equals(part.scope()));
    List<Cid> blocks =
        name.isEmpty()
            ? List.of()
            : histories.editsAt(name.orElseThrow(), dependency.author(), part.seq());
    while (blocks.size() == 1) {
      Block block = histories.read(name.orElseThrow(), blocks.get(0));
      if (nonceOf(block).isPresent()) {
        return Optional.of(block);
      }
      blocks = block.back().stream().toList();
    }
    return Optional.empty();
  }
}
