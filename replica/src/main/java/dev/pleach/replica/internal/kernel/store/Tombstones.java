package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Stores the tombstones of erased and replaced documents, and resolves a name to the name that has
 * replaced it.
 *
 * <p>After a history purge, a document continues as its next <i>history generation</i>. After an
 * erasure, the document's key may be reused for a new <i>incarnation</i>. Both names are derived
 * from the previous name, so all devices compute the same name without coordination. The stored
 * data, with sizes in bytes, is:
 *
 * <ul>
 *   <li>Table {@code erased}: document id(32) → 0 if the document is erased, 1 if its next
 *       generation has replaced it
 *   <li>State record {@code erased/} plus a scope id in hexadecimal: the {@link Removals} as
 *       erasures(8) discards(8), followed by the scope's secret(32) if the whole scope is erased
 * </ul>
 *
 * <p>May be read from any thread, but is written only on the engine thread. The table is not
 * queried for a scope without such a state record.
 */
public final class Tombstones {
  private static final String TABLE = StoreSchema.Tables.TOMBSTONES;
  private static final String RECORD = StoreSchema.Records.SCOPE_REMOVALS;
  private static final int COUNTERS_BYTES = 2 * Long.BYTES;

  /** The reason why a name no longer refers to a document. */
  public enum Tombstone {
    ERASED,
    REPLACED
  }

  /**
   * The counters of the removals from one scope.
   *
   * @param erasures increases whenever names in the scope get tombstones
   * @param discards increases whenever documents are removed that may be received again
   * @param erasedScopeSecret the scope's secret, if the whole scope is erased
   */
  public record Removals(long erasures, long discards, Optional<ScopeSecret> erasedScopeSecret) {
    public static final Removals NONE = new Removals(0, 0, Optional.empty());

    public Removals withErasure() {
      return new Removals(erasures + 1, discards, erasedScopeSecret);
    }

    public Removals withDiscard() {
      return new Removals(erasures, discards + 1, erasedScopeSecret);
    }

    public Removals withErasedScope(Optional<ScopeSecret> secret) {
      return new Removals(erasures, discards, secret);
    }
  }

  private final Store store;
  private final Map<ScopeId, Removals> removals = new ConcurrentHashMap<>();

  /**
   * The tombstone changes of the batch that is being built. Views that are updated in the same
   * batch must see these changes.
   */
  private final Map<DocumentId, Optional<Tombstone>> pending = new ConcurrentHashMap<>();

  public Tombstones(Store store) {
    this.store = store;
    store
        .states()
        .forEach(
            RECORD,
            (name, value) ->
                removals.put(ScopeId.parse(name.substring(RECORD.length())), decode(value)));
  }

  private static Removals decode(byte[] value) {
    ByteBuffer in = ByteBuffer.wrap(value);
    Optional<ScopeSecret> erasedScopeSecret =
        value.length == COUNTERS_BYTES
            ? Optional.empty()
            : Optional.of(ScopeSecret.of(Arrays.copyOfRange(value, COUNTERS_BYTES, value.length)));
    return new Removals(in.getLong(), in.getLong(), erasedScopeSecret);
  }

  public Removals removals(ScopeId scope) {
    return removals.getOrDefault(scope, Removals.NONE);
  }

  /** Returns true if a name in the scope may have a tombstone. */
  public boolean mayHaveTombstones(ScopeId scope) {
    return !pending.isEmpty() || removals(scope).erasures() > 0;
  }

  /** Returns true if the whole scope is erased. */
  public boolean isScopeErased(ScopeId scope) {
    return removals(scope).erasedScopeSecret().isPresent();
  }

  /** Returns the scopes that are erased completely, with their secrets. */
  public SortedMap<ScopeId, ScopeSecret> erasedScopes() {
    SortedMap<ScopeId, ScopeSecret> found = new TreeMap<>();
    removals.forEach(
        (scope, counters) ->
            counters.erasedScopeSecret().ifPresent(secret -> found.put(scope, secret)));
    return found;
  }

  public Optional<Tombstone> find(DocumentName name) {
    return mayHaveTombstones(name.scope()) ? find(name.documentId()) : Optional.empty();
  }

  private Optional<Tombstone> find(DocumentId document) {
    Optional<Tombstone> pendingChange = pending.get(document);
    return pendingChange != null
        ? pendingChange
        : store
            .indexes()
            .get(TABLE, document.bytes())
            .map(value -> value[0] == 0 ? Tombstone.ERASED : Tombstone.REPLACED);
  }

  /**
   * Returns true if a document has a tombstone or its scope is erased. No block of such a document
   * is accepted.
   */
  public boolean isErased(ScopeId scope, DocumentId document) {
    return isScopeErased(scope) || mayHaveTombstones(scope) && find(document).isPresent();
  }

  /** Returns true if the id of a document with a tombstone starts with these 8 bytes. */
  public boolean hasIdPrefix(ScopeId scope, long idPrefix) {
    boolean[] isFound = {false};
    if (mayHaveTombstones(scope)) {
      byte[] prefix = ByteBuffer.allocate(Long.BYTES).putLong(idPrefix).array();
      store
          .indexes()
          .scan(
              TABLE,
              prefix,
              prefix,
              (_, _) -> {
                isFound[0] = true;
                return false;
              });
    }
    return isFound[0];
  }

  /** Returns true if any name is replaced. Scans the table up to the first such name. */
  public boolean hasReplacedNames() {
    boolean[] isFound = {false};
    store
        .indexes()
        .scan(
            TABLE,
            new byte[0],
            new byte[0],
            (_, value) -> {
              isFound[0] = value[0] != 0;
              return !isFound[0];
            });
    return isFound[0];
  }

  // ---- successor names

  /** Returns the name under which a document continues after its history is purged. */
  public static DocumentName nextGeneration(DocumentName name) {
    return deriveName(name, "edition1");
  }

  /**
   * Returns the name that a key gets after an erasure, given the first generation of the erased
   * document.
   */
  public static DocumentName nextIncarnation(DocumentName first) {
    return deriveName(first, "life1");
  }

  private static DocumentName deriveName(DocumentName name, String label) {
    Digest idHash =
        Digest.hmacSha256(name.idHash().bytes(), label.getBytes(StandardCharsets.US_ASCII));
    return new DocumentName(name.scope(), name.rootType(), idHash);
  }

  /** Returns the name of the first generation of the incarnation that is not erased. */
  public DocumentName currentIncarnation(DocumentName name) {
    DocumentName first = name;
    while (find(first).equals(Optional.of(Tombstone.ERASED))) {
      first = nextIncarnation(first);
    }
    return first;
  }

  /** Returns the current name of a document. */
  public DocumentName current(DocumentName name) {
    DocumentName current = name;
    for (Optional<Tombstone> tombstone = find(current);
        tombstone.isPresent();
        tombstone = find(current)) {
      current =
          tombstone.get() == Tombstone.ERASED ? nextIncarnation(current) : nextGeneration(current);
    }
    return current;
  }

  // ---- writing

  /**
   * Sets or clears a tombstone in memory immediately, and returns the row that persists the change.
   */
  public IndexRow put(DocumentId document, Optional<Tombstone> tombstone) {
    pending.put(document, tombstone);
    return tombstone
        .map(value -> IndexRow.put(TABLE, document.bytes(), new byte[] {(byte) value.ordinal()}))
        .orElseGet(() -> IndexRow.delete(TABLE, document.bytes()));
  }

  public static StateRecord record(ScopeId scope, Removals counters) {
    byte[] secret = counters.erasedScopeSecret().map(ScopeSecret::bytes).orElse(new byte[0]);
    ByteBuffer value = ByteBuffer.allocate(COUNTERS_BYTES + secret.length);
    value.putLong(counters.erasures()).putLong(counters.discards()).put(secret);
    return StateRecord.put(RECORD + scope.hex(), value.array());
  }

  /** Returns true if the store contains exactly these counters for the scope. */
  public boolean isStored(ScopeId scope, Removals counters) {
    return store
        .states()
        .get(RECORD + scope.hex())
        .map(Tombstones::decode)
        .equals(Optional.of(counters));
  }

  /** Updates the counters in memory after their records were stored. */
  public void onWritten(Map<ScopeId, Removals> records) {
    removals.putAll(records);
  }

  /**
   * Drops the pending tombstone changes after the batch was written or has failed. Lookups then use
   * only the store.
   */
  public void clearPending() {
    pending.clear();
  }
}
