package dev.pleach.replica.internal.feature.erasure.legacy;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.codec.CborWriter;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.port.IndexRow;
import dev.pleach.port.IndexStore;
import dev.pleach.replica.internal.feature.erasure.Erasure;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import dev.pleach.replica.internal.kernel.store.Tombstones;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Stores the history purges that wait for the next history generation of their document. A document
 * is replaced only once its next generation is stored here. Otherwise the document could be lost if
 * a connection ends, or if the device that wrote the generation is lost.
 *
 * <p>Table {@code edition}: document id (32) of the next generation, digest (32) of its awaited
 * block → scope (32), the {@link Erasure.Entry}.
 *
 * <p>Must be used only on the engine thread.
 */
final class PendingPurges {
  private static final String TABLE = StoreSchema.Tables.PENDING_PURGES;
  private static final int ID_BYTES = 32;

  /**
   * The block that an unauthorized entry waits for. Such an entry replaces nothing, but records
   * that the next generation exists, so that the generation is erased together with its document.
   */
  private static final Optional<Cid> NONEXISTENT_BLOCK =
      Optional.of(Cid.ofBlock(Digest.of(new byte[ID_BYTES])));

  /** A pending erasure entry, and the document that it replaces. */
  record PendingPurge(DocumentName name, Erasure.Entry entry) {
    static PendingPurge of(DocumentName name, Erasure.Entry entry, boolean isAuthorized) {
      return new PendingPurge(
          name, isAuthorized ? entry : new Erasure.Entry(name, entry.seen(), NONEXISTENT_BLOCK));
    }

    DocumentName next() {
      return Tombstones.nextGeneration(name);
    }

    Cid block() {
      return entry.nextGenerationBlock().orElseThrow();
    }

    private byte[] key() {
      return ByteBuffer.allocate(2 * ID_BYTES)
          .put(next().documentId().bytes())
          .put(block().digest().bytes())
          .array();
    }
  }

  private final IndexStore index;

  /** The generations that are, or were, awaited. */
  private final Set<DocumentId> awaited = new HashSet<>();

  PendingPurges(IndexStore index) {
    this.index = index;
  }

  /** Loads and returns the generations that were awaited when the process ended. */
  List<DocumentId> resume() {
    List<DocumentId> all = new ArrayList<>();
    index.scan(
        TABLE,
        new byte[0],
        new byte[0],
        (key, _) -> all.add(DocumentId.of(Arrays.copyOf(key, ID_BYTES))));
    awaited.addAll(all);
    return all;
  }

  List<DocumentId> awaited() {
    return awaited.stream().sorted().toList();
  }

  boolean isAwaited(DocumentId generation) {
    return awaited.contains(generation);
  }

  /** Returns the entries that wait for a generation. */
  List<PendingPurge> waitingFor(DocumentId generation) {
    List<PendingPurge> found = new ArrayList<>();
    if (isAwaited(generation)) {
      index.scan(
          TABLE, generation.bytes(), generation.bytes(), (_, value) -> found.add(read(value)));
    }
    return found;
  }

  /**
   * Removes a generation from the in-memory set if no entry waits for it any more, which avoids
   * further lookups.
   */
  void evictIfDone(DocumentId generation) {
    if (waitingFor(generation).isEmpty()) {
      awaited.remove(generation);
    }
  }

  private static PendingPurge read(byte[] value) {
    byte[] rest = Arrays.copyOfRange(value, ID_BYTES, value.length);
    Erasure.Entry entry = DagCbor.decodeLenient(rest, rest.length, Erasure.Entry::read).orThrow();
    return new PendingPurge(entry.name(ScopeId.of(Arrays.copyOf(value, ID_BYTES))), entry);
  }

  IndexRow put(PendingPurge purge) {
    awaited.add(purge.next().documentId());
    byte[] entry = CborWriter.write(128, purge.entry()::write);
    byte[] scope = purge.name().scope().bytes();
    return IndexRow.put(
        TABLE,
        purge.key(),
        ByteBuffer.allocate(ID_BYTES + entry.length).put(scope).put(entry).array());
  }

  static IndexRow delete(PendingPurge purge) {
    return IndexRow.delete(TABLE, purge.key());
  }
}
