package dev.pleach.replica.internal.feature.erasure;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.Tombstones;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Extends the erasures in a restored scope to the hidden scope. An admin who erases a copied
 * document also means its source, which would otherwise be copied again. Must be used only on the
 * engine thread.
 */
record LaterErasures(
    LocalStore local,
    Scopes scopes,
    ErasureApplier applier,
    ScopeId list,
    ScopeMembership hidden,
    ScopeId restored) {
  /** Returns the names whose erasure does not precede a revoked erasure of the whole scope. */
  private Set<DocumentName> find() {
    List<Block> history =
        local.blocks().history(ScopeMembership.erasureListName(list).documentId());
    Set<Cid> earlier = new HashSet<>();
    Set<DocumentName> names = new HashSet<>();
    for (int i = history.size() - 1; i >= 0; i--) {
      Block block = history.get(i);
      Optional<Erasure> erasure =
          Erasure.of(block).filter(one -> one.scope(scopes.require(list)).equals(restored));
      if (earlier.contains(block.cid()) || erasure.filter(Erasure::isEntireScope).isPresent()) {
        earlier.addAll(block.links());
      } else {
        erasure.ifPresent(one -> one.entries().forEach(entry -> names.add(entry.name(restored))));
      }
    }
    return names;
  }

  /** Returns true if such an erasure is in effect for a key of the restored scope. */
  boolean hasErased(DocumentName first) {
    DocumentName current = local.tombstones().currentIncarnation(first);
    Set<DocumentName> names = current.equals(first) ? Set.of() : find();
    for (DocumentName at = first; !at.equals(current); at = Tombstones.nextIncarnation(at)) {
      if (names.contains(at)) {
        return true;
      }
    }
    return false;
  }

  /** Erases a stored document of the hidden scope. Requires an admin. */
  void erase(DocumentName source) {
    int _ = new ErasureWriter(local, scopes, applier, list, hidden).erase(List.of(source));
  }
}
