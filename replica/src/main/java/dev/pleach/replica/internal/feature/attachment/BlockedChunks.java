package dev.pleach.replica.internal.feature.attachment;

import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the chunks that a host must not serve, because only the databases of blocked users
 * reference them. A request names only a hash, so the hashes of these databases are kept in memory.
 * Only the documents of blocked scopes are read, and after a change only the changed documents.
 * Must be used only on the engine thread.
 */
public final class BlockedChunks {
  private final LocalStore local;
  private final Scopes scopes;
  private final ChunkRefCounts refCounts;
  private final AttachmentInventory inventory;

  /** For each attachment, the documents that have referenced it while their scope was blocked. */
  private final Map<Digest, Set<DocumentId>> referrers = new HashMap<>();

  private final Map<Digest, Digest> attachmentsByChunk = new HashMap<>();
  private final Set<ScopeId> loadedScopes = new HashSet<>();
  private final Set<DocumentId> unreadDocuments = new LinkedHashSet<>();
  private boolean knowsScopes;

  BlockedChunks(
      LocalStore local, Scopes scopes, ChunkRefCounts refCounts, AttachmentInventory inventory) {
    this.local = local;
    this.scopes = scopes;
    this.refCounts = refCounts;
    this.inventory = inventory;
  }

  /**
   * Returns true if a chunk is blocked. Anybody can copy a reference, so an attachment that another
   * database also references is not blocked.
   */
  public boolean contains(Digest chunk) {
    if (!scopes.hasBlocked()) {
      return false;
    }
    load();
    Digest id = attachmentsByChunk.get(chunk);
    if (id == null) {
      return false;
    }
    long blocked =
        referrers.getOrDefault(id, Set.of()).stream().filter(one -> isBlocked(one, id)).count();
    return refCounts
        .find(id)
        .filter(set -> blocked > 0 && set.everReferencing <= blocked)
        .isPresent();
  }

  private boolean isBlocked(DocumentId document, Digest id) {
    return refCounts.get(ReferenceRow.TABLE, ReferenceRow.key(document, id)).isPresent()
        && local.name(document).filter(name -> scopes.isBlocked(name.scope())).isPresent();
  }

  private void load() {
    if (!knowsScopes) {
      for (ScopeId scope : scopes.all().keySet()) {
        if (!loadedScopes.contains(scope) && scopes.isBlocked(scope)) {
          unreadDocuments.addAll(local.rows().pageOfScope(scope, new byte[0], Integer.MAX_VALUE));
          loadedScopes.add(scope);
        }
      }
      knowsScopes = true;
    }
    while (!unreadDocuments.isEmpty() && inventory.updateSome()) {
      // No chunk may be served before all references are known.
    }
    unreadDocuments.forEach(this::read);
    unreadDocuments.clear();
  }

  private void read(DocumentId document) {
    for (ChunkRefCounts.Row row :
        refCounts.page(
            ReferenceRow.TABLE, document.bytes(), ChunkRefCounts.EMPTY_KEY, Integer.MAX_VALUE)) {
      Digest id = ChunkRefCounts.secondId(row.key());
      if (!referrers.containsKey(id)) {
        inventory
            .chunksOf(id, Optional.empty(), Integer.MAX_VALUE)
            .forEach(chunk -> attachmentsByChunk.put(chunk, id));
      }
      referrers.computeIfAbsent(id, _ -> new HashSet<>(2)).add(document);
    }
  }

  /** Records that a user has been blocked or unblocked. */
  public void onBlockChanged() {
    knowsScopes = false;
    if (!scopes.hasBlocked()) {
      invalidate();
    }
  }

  void invalidate() {
    knowsScopes = false;
    loadedScopes.clear();
    unreadDocuments.clear();
    referrers.clear();
    attachmentsByChunk.clear();
  }

  void onScopeJoined(ScopeId scope) {
    knowsScopes &= !scopes.isBlocked(scope);
  }

  void onChanged(ScopeId scope, List<DocumentId> documents) {
    if (loadedScopes.contains(scope)) {
      if (scopes.isBlocked(scope)) {
        unreadDocuments.addAll(documents);
      } else {
        loadedScopes.remove(scope);
      }
    }
  }

  void onChunksStored(Digest id, List<Digest> chunks) {
    if (referrers.containsKey(id)) {
      chunks.forEach(chunk -> attachmentsByChunk.put(chunk, id));
    }
  }
}
