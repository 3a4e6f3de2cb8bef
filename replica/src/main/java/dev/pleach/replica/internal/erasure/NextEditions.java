package dev.pleach.replica.internal.erasure;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.codec.CborWriter;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.port.IndexRow;
import dev.pleach.port.IndexStore;
import dev.pleach.replica.internal.store.Erased;
import dev.pleach.replica.internal.store.StoreSchema;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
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
final class NextEditions {
  private static final String TABLE = StoreSchema.Tables.PENDING_PURGES;
  private static final int ID = 32;

  /** A pending erasure entry, and the document that it replaces. */
  record Waiting(DocumentName name, Erasure.Entry entry) {
    DocumentName next() {
      return Erased.nextEdition(name);
    }

    Cid block() {
      return entry.edition().orElseThrow();
    }

    private byte[] key() {
      return ByteBuffer.allocate(2 * ID)
          .put(next().documentId().bytes())
          .put(block().digest().bytes())
          .array();
    }
  }

  private final IndexStore index;

  /** The generations that are, or were, awaited. */
  private final Set<DocumentId> awaited = new HashSet<>();

  NextEditions(IndexStore index) {
    this.index = index;
  }

  /** Loads and returns the generations that were awaited when the process ended. */
  List<DocumentId> resume() {
    List<DocumentId> all = new ArrayList<>();
    index.scan(
        TABLE,
        new byte[0],
        new byte[0],
        (key, value) -> all.add(DocumentId.of(Arrays.copyOf(key, ID))));
    awaited.addAll(all);
    return all;
  }

  List<DocumentId> awaited() {
    return awaited.stream().sorted().toList();
  }

  boolean isAwaited(DocumentId edition) {
    return awaited.contains(edition);
  }

  /** Returns the entries that wait for a generation. */
  List<Waiting> of(DocumentId edition) {
    List<Waiting> found = new ArrayList<>();
    if (isAwaited(edition)) {
      index.scan(TABLE, edition.bytes(), edition.bytes(), (key, value) -> found.add(read(value)));
    }
    return found;
  }

  /**
   * Removes a generation from the in-memory set if no entry waits for it any more, which avoids
   * further lookups.
   */
  void settled(DocumentId edition) {
    if (of(edition).isEmpty()) {
      awaited.remove(edition);
    }
  }

  private static Waiting read(byte[] value) {
    byte[] rest = Arrays.copyOfRange(value, ID, value.length);
    Erasure.Entry entry = DagCbor.decodeLenient(rest, rest.length, Erasure.Entry::read).orThrow();
    return new Waiting(entry.name(ScopeId.of(Arrays.copyOf(value, ID))), entry);
  }

  IndexRow put(Waiting waiting) {
    awaited.add(waiting.next().documentId());
    byte[] entry = CborWriter.write(128, waiting.entry()::write);
    byte[] scope = waiting.name().scope().bytes();
    return IndexRow.put(
        TABLE, waiting.key(), ByteBuffer.allocate(ID + entry.length).put(scope).put(entry).array());
  }

  static IndexRow delete(Waiting waiting) {
    return IndexRow.delete(TABLE, waiting.key());
  }
}
