package dev.pleach.replica.internal.feature.erasure;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Tip;
import dev.pleach.dag.member.internal.MemberState;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.kernel.access.ScopeAccess;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.Tombstones;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A block of an erasure list that a decision has revoked, so that its documents return from every
 * device that still has them.
 *
 * @param scope the scope of the documents
 * @param documents the documents that return; if the whole scope returns, the id of its erasure
 *     list
 * @param acknowledgement the tip that an admin accepts to keep the documents. Its CID is the hash
 *     of the block's digest, because accepting the block itself could give the erasure effect.
 */
public record RevokedErasure(ScopeId scope, List<DocumentId> documents, Tip acknowledgement) {
  /** Returns true if the erasure was that of a whole scope. */
  public boolean isEntireScope() {
    return documents.contains(listId(scope));
  }

  private static DocumentId listId(ScopeId scope) {
    return ScopeMembership.erasureListName(scope).documentId();
  }

  /**
   * Returns the revoked erasures in the list of a joined scope that no admin has repeated or
   * acknowledged. Must be called on the engine thread.
   */
  public static List<RevokedErasure> findAll(
      LocalStore local, Scopes scopes, MemberState state, ScopeMembership list) {
    ScopeAccess access = scopes.access(list.scopeId());
    DocumentId id = listId(list.scopeId());
    if (local.corruption().isCorrupt(id)
        || local.rows().tips(id).stream()
            .map(tip -> state.rights(tip.author(), list.scopeId()))
            .allMatch(rights -> rights.writes().isAll() && !rights.hasLostRole())) {
      return List.of();
    }
    List<Block> blocks = local.blocks().history(id);
    Predicate<Block> takesEffect = access.erasureFilter(() -> blocks);
    Set<DocumentName> staysHidden = new HashSet<>();
    Set<Cid> scopeErasures = new HashSet<>();
    for (Block block : blocks) {
      for (DocumentName name : namesIn(block, list)) {
        if (takesEffect.test(block)) {
          staysHidden.add(name);
        } else if (Erasure.isErasureList(name)) {
          scopeErasures.add(block.cid());
        } else {
          staysHidden.add(Tombstones.nextIncarnation(name));
        }
      }
    }
    List<RevokedErasure> found = new ArrayList<>();
    for (Block block : blocks) {
      // The block after the erasure of a collection only erases its entry in the catalogue.
      if (!access.isFromAdmin(block) || block.back().filter(scopeErasures::contains).isPresent()) {
        continue;
      }
      List<DocumentName> names =
          namesIn(block, list).stream()
              .filter(name -> !staysHidden.contains(name))
              .filter(name -> !staysHidden.contains(ScopeMembership.erasureListName(name.scope())))
              .toList();
      Cid cid = Cid.ofBlock(Digest.sha256(block.cid().digest().bytes()));
      if (!names.isEmpty() && !state.rights(block.author(), names.get(0).scope()).isAccepted(cid)) {
        found.add(
            new RevokedErasure(
                names.get(0).scope(),
                names.stream().map(name -> local.tombstones().current(name).documentId()).toList(),
                new Tip(block.author(), block.seq(), cid)));
      }
    }
    return List.copyOf(found);
  }

  /** Returns the names that a block erases. The name of its erasure list stands for a scope. */
  private static List<DocumentName> namesIn(Block block, ScopeMembership list) {
    Erasure erasure = Erasure.of(block).orElse(null);
    if (erasure == null) {
      return List.of();
    }
    ScopeId scope = erasure.scope(list);
    return erasure.isEntireScope()
        ? List.of(ScopeMembership.erasureListName(scope))
        : erasure.entries().stream()
            .filter(entry -> entry.nextGenerationBlock().isEmpty())
            .map(entry -> entry.name(scope))
            .filter(name -> !Erasure.isErasureList(name))
            .toList();
  }
}
