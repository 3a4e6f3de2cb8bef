package dev.pleach.replica.internal.feature.attachment;

import dev.pleach.dag.Digest;
import dev.pleach.dag.ScopeId;
import dev.pleach.replica.internal.kernel.scheduling.BackgroundJob;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the chunks that a host must not serve, because only the databases of blocked users
 * reference them. A request names only a hash, so the hashes of these databases are kept in memory.
 * Must be used only on the engine thread.
 */
public final class BlockedChunks {
  private final Scopes scopes;
  private final ChunkRefCounts refCounts;
  private final AttachmentInventory inventory;

  /** For each attachment of a blocked scope, the scope of each blocked reference. */
  private final Map<Digest, List<ScopeId>> references = new HashMap<>();

  private final Map<Digest, Digest> attachmentsByChunk = new HashMap<>();
  private boolean isLoaded;

  BlockedChunks(Scopes scopes, ChunkRefCounts refCounts, AttachmentInventory inventory) {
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
        references.getOrDefault(id, List.of()).stream().filter(scopes::isBlocked).count();
    return refCounts
        .find(id)
        .filter(set -> blocked > 0 && set.everReferencing <= blocked)
        .isPresent();
  }

  private void load() {
    if (isLoaded) {
      return;
    }
    invalidate();
    BackgroundJob scan =
        inventory.visitJob(
            reference -> {
              if (scopes.isBlocked(reference.scope())) {
                references
                    .computeIfAbsent(reference.id(), _ -> new ArrayList<>())
                    .add(reference.scope());
              }
            });
    while (scan.step()) {
      // No chunk may be served before all references are known.
    }
    for (Digest id : references.keySet()) {
      inventory
          .chunksOf(id, Optional.empty(), Integer.MAX_VALUE)
          .forEach(chunk -> attachmentsByChunk.put(chunk, id));
    }
    isLoaded = true;
  }

  /** Discards the hashes, because a user has been blocked or unblocked. */
  public void invalidate() {
    isLoaded = false;
    references.clear();
    attachmentsByChunk.clear();
  }

  void onScopeChanged(ScopeId scope) {
    if (isLoaded && scopes.isBlocked(scope)) {
      invalidate();
    }
  }

  void onChunksStored(Digest id, List<Digest> chunks) {
    if (references.containsKey(id)) {
      chunks.forEach(chunk -> attachmentsByChunk.put(chunk, id));
    }
  }
}
