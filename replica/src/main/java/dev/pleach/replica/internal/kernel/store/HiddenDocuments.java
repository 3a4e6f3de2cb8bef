package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Lists the evicted documents whose history is still stored and synced. Readers and views do not
 * see such a document. Must be used only on the engine thread.
 *
 * <p>Each document has a state record named {@code hidden/} plus its id in hexadecimal. The value
 * is a number that grows with each record (8 bytes), and the scope id (32 bytes).
 */
public final class HiddenDocuments {
  private static final String RECORD = StoreSchema.Records.HIDDEN_DOCUMENTS;
  private static final int VALUE_BYTES = Long.BYTES + 32;

  private final Store store;
  private final Map<DocumentId, ScopeId> scopes = new HashMap<>();
  private final Map<ScopeId, Set<DocumentId>> byScope = new HashMap<>();
  private long lastNumber;
  private boolean isStale = true;

  HiddenDocuments(Store store) {
    this.store = store;
  }

  public boolean contains(DocumentId document) {
    load();
    return scopes.containsKey(document);
  }

  /** Returns a view of the hidden documents of a scope, in the order in which they were hidden. */
  public Set<DocumentId> in(ScopeId scope) {
    load();
    return Collections.unmodifiableSet(byScope.getOrDefault(scope, Set.of()));
  }

  /** Returns the scopes that have a hidden document, sorted. */
  public List<ScopeId> scopes() {
    load();
    return byScope.keySet().stream().sorted().toList();
  }

  /** Returns the record that hides a document. Call {@link #add} once the record is stored. */
  public StateRecord record(DocumentName name) {
    load();
    byte[] number = ByteBuffer.allocate(Long.BYTES).putLong(++lastNumber).array();
    return StateRecord.put(
        RECORD + name.documentId().hex(), RowKeys.concat(number, name.scope().bytes()));
  }

  public static StateRecord deletion(DocumentId document) {
    return StateRecord.delete(RECORD + document.hex());
  }

  public void add(DocumentName name) {
    add(name.documentId(), name.scope());
  }

  private void add(DocumentId document, ScopeId scope) {
    scopes.put(document, scope);
    byScope.computeIfAbsent(scope, _ -> new LinkedHashSet<>()).add(document);
  }

  public void remove(DocumentId document) {
    ScopeId scope = scopes.remove(document);
    if (scope != null) {
      byScope.computeIfPresent(
          scope, (_, all) -> all.remove(document) && all.isEmpty() ? null : all);
    }
  }

  /** Reads the records again at the next use, because a write has failed. */
  public void invalidate() {
    isStale = true;
  }

  private void load() {
    if (isStale) {
      Map<Long, Map.Entry<String, byte[]>> ordered = new TreeMap<>();
      store
          .states()
          .forEach(
              RECORD,
              (name, value) -> {
                if (value.length != VALUE_BYTES) {
                  throw new CorruptDataException("state record " + name + " is corrupt");
                }
                ordered.put(ByteBuffer.wrap(value).getLong(), Map.entry(name, value));
              });
      scopes.clear();
      byScope.clear();
      ordered.forEach(
          (number, record) -> {
            lastNumber = Math.max(lastNumber, number);
            add(
                DocumentId.parse(record.getKey().substring(RECORD.length())),
                ScopeId.of(Arrays.copyOfRange(record.getValue(), Long.BYTES, VALUE_BYTES)));
          });
      isStale = false;
    }
  }
}
