package dev.pleach.replica.internal.feature.archive;

import dev.pleach.dag.Digest;
import dev.pleach.dag.ScopeId;
import dev.pleach.replica.internal.feature.attachment.AttachmentInventory;
import dev.pleach.replica.internal.feature.attachment.chunk.ChunkTable;
import dev.pleach.replica.internal.feature.remote.BlockingEngineCalls;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Exports the attachments that a device keeps for evicted documents. No stored document has their
 * keys, so the chunks are taken from the index, in the order of their hashes.
 *
 * <p>Not thread-safe. Must not be used on the engine thread.
 */
public final class RetainedChunks {
  private static final int NAMES_PER_PAGE = 1_024;

  private final BlockingEngineCalls engineCalls;
  private final ChunkTable chunks;
  private final Supplier<Optional<AttachmentInventory>> inventory;
  private final Map<Digest, Long> bytesById = new LinkedHashMap<>();
  private long corruptChunks;

  /**
   * Creates an exporter without attachments.
   *
   * @param inventory is called on the engine thread, and returns empty if the replica does not
   *     manage attachments
   */
  public RetainedChunks(
      BlockingEngineCalls engineCalls,
      ChunkTable chunks,
      Supplier<Optional<AttachmentInventory>> inventory) {
    this.engineCalls = engineCalls;
    this.chunks = chunks;
    this.inventory = inventory;
  }

  /**
   * Selects the attachments of some scopes. The snapshot must be complete, because the attachments
   * of a document that is evicted during the snapshot are needed too.
   */
  public void select(Predicate<ScopeId> scopes, ArchiveSnapshot snapshot) {
    bytesById.putAll(
        engineCalls.call(
            () -> inventory.get().map(one -> one.retainedBytes(scopes)).orElse(Map.of())));
    snapshot.sets().forEach(set -> bytesById.remove(set.id()));
  }

  /** Returns the approximate number of selected chunks. */
  public long count() {
    return bytesById.values().stream().mapToLong(bytes -> 1 + bytes / ChunkTable.BYTES_MAX).sum();
  }

  /** Visits the intact chunks of the selected attachments that are still stored. */
  public void visit(Consumer<byte[]> visitor) {
    for (Digest id : bytesById.keySet()) {
      Optional<Digest> after = Optional.empty();
      do {
        List<Digest> names = page(id, after);
        for (Digest name : names) {
          Optional<byte[]> chunk = chunks.find(name);
          chunk.ifPresent(visitor);
          if (chunk.isEmpty() && isStored(id)) {
            corruptChunks++;
          }
        }
        after =
            names.size() < NAMES_PER_PAGE
                ? Optional.empty()
                : Optional.of(names.get(names.size() - 1));
      } while (after.isPresent());
    }
  }

  private List<Digest> page(Digest id, Optional<Digest> after) {
    return engineCalls.call(
        () -> inventory.get().orElseThrow().chunksOf(id, after, NAMES_PER_PAGE));
  }

  /** A peer may accept an attachment during the export, which allows its deletion. */
  private boolean isStored(Digest id) {
    return engineCalls.call(() -> inventory.get().orElseThrow().storedBytes(id) > 0);
  }

  /** Returns the number of chunks that {@link #visit} has omitted because they are corrupt. */
  public long corruptChunks() {
    return corruptChunks;
  }
}
