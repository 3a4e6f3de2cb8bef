package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.Batch;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/**
 * Stores the set of pinned documents, whose merged state always stays in memory. A document may be
 * pinned before its first block is stored. Must be used only on the engine thread.
 *
 * <p>Each pin is a state record named {@code pinned/} plus the document id in hexadecimal. The
 * value is scope (32 bytes), root type (1 byte), idHash (32 bytes).
 */
public final class PinnedDocuments {
  static final String RECORD = StoreSchema.Records.PINS;

  /**
   * The maximum number of pinned documents. Pinned documents do not count toward the cache limits.
   */
  public static final int PINNED_MAX = 1_024;

  private static final int ID_BYTES = 32;
  private static final int VALUE_BYTES = ID_BYTES + 1 + ID_BYTES;

  private final Store store;
  private final TreeMap<DocumentId, DocumentName> pinned = new TreeMap<>();

  public PinnedDocuments(Store store) {
    this.store = store;
  }

  public void resume() {
    store.states().forEach(RECORD, (name, value) -> addToMemory(decode(name, value)));
  }

  private void addToMemory(DocumentName name) {
    pinned.put(name.documentId(), name);
  }

  private static DocumentName decode(String record, byte[] value) {
    if (value.length != VALUE_BYTES) {
      throw new CorruptDataException("state record " + record + " is corrupt");
    }
    ByteBuffer in = ByteBuffer.wrap(value);
    ScopeId scope = ScopeId.of(readId(in));
    int rootType = in.get() & 0xff;
    return new DocumentName(scope, rootType, Digest.of(readId(in)));
  }

  private static byte[] readId(ByteBuffer in) {
    byte[] bytes = new byte[ID_BYTES];
    in.get(bytes);
    return bytes;
  }

  /**
   * Pins a document durably.
   *
   * @throws IllegalStateException if too many documents are pinned
   */
  public void add(DocumentName name) {
    if (contains(name.documentId())) {
      return;
    }
    if (pinned.size() >= PINNED_MAX) {
      throw new IllegalStateException("more than " + PINNED_MAX + " documents would be pinned");
    }
    byte[] value =
        ByteBuffer.allocate(VALUE_BYTES)
            .put(name.scope().bytes())
            .put((byte) name.rootType())
            .put(name.idHash().bytes())
            .array();
    store.commit(Batch.ofStates(List.of(StateRecord.put(recordName(name.documentId()), value))));
    addToMemory(name);
  }

  /** Unpins a document durably. Returns false if the document was not pinned. */
  public boolean remove(DocumentId document) {
    if (!contains(document)) {
      return false;
    }
    store.commit(Batch.ofStates(List.of(StateRecord.delete(recordName(document)))));
    pinned.remove(document);
    return true;
  }

  private static String recordName(DocumentId document) {
    return RECORD + document.hex();
  }

  boolean contains(DocumentId document) {
    return pinned.containsKey(document);
  }

  public List<DocumentName> all() {
    return List.copyOf(pinned.values());
  }

  /** Returns a live view of the ids of the pinned documents. */
  public Set<DocumentId> ids() {
    return Collections.unmodifiableSet(pinned.keySet());
  }
}
