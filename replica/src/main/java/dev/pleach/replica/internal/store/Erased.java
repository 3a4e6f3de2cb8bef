package dev.pleach.replica.internal.store;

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
 *   <li>State record {@code erased/} plus a scope id in hexadecimal: the {@link Losses} as
 *       erasures(8) discards(8), followed by the scope's secret(32) if the whole scope is erased
 * </ul>
 *
 * <p>May be read from any thread, but is written only on the engine thread. The table is not
 * queried for a scope without such a state record.
 */
public final class Erased {
  private static final String TABLE = StoreSchema.Tables.TOMBSTONES;
  private static final String RECORD = StoreSchema.Records.SCOPE_REMOVALS;
  private static final int COUNTS = 2 * Long.BYTES;

  /** The reason why a name no longer refers to a document. */
  public enum Mark {
    ERASED,
    REPLACED
  }

  /**
   * The counters of the removals from one scope.
   *
   * @param erasures increases whenever names in the scope get tombstones
   * @param discards increases whenever documents are removed that may be received again
   * @param whole the scope's secret, if the whole scope is erased
   */
  public record Losses(long erasures, long discards, Optional<ScopeSecret> whole) {
    public static final Losses NONE = new Losses(0, 0, Optional.empty());

    public Losses withErasure() {
      return new Losses(erasures + 1, discards, whole);
    }

    public Losses withDiscard() {
      return new Losses(erasures, discards + 1, whole);
    }

    public Losses withWhole(Optional<ScopeSecret> secret) {
      return new Losses(erasures, discards, secret);
    }
  }

  private final Store store;
  private final Map<ScopeId, Losses> losses = new ConcurrentHashMap<>();

  /**
   * The tombstone changes of the batch that is being built. Views that are updated in the same
   * batch must see these changes.
   */
  private final Map<DocumentId, Optional<Mark>> upcoming = new ConcurrentHashMap<>();

  public Erased(Store store) {
    this.store = store;
    store
        .states()
        .forEach(
            RECORD,
            (name, value) ->
                losses.put(ScopeId.parse(name.substring(RECORD.length())), read(value)));
  }

  private static Losses read(byte[] value) {
    ByteBuffer in = ByteBuffer.wrap(value);
    Optional<ScopeSecret> whole =
        value.length == COUNTS
            ? Optional.empty()
            : Optional.of(ScopeSecret.of(Arrays.copyOfRange(value, COUNTS, value.length)));
    return new Losses(in.getLong(), in.getLong(), whole);
  }

  public Losses losses(ScopeId scope) {
    return losses.getOrDefault(scope, Losses.NONE);
  }

  /** Returns true if a name in the scope may have a tombstone. */
  public boolean isAny(ScopeId scope) {
    return !upcoming.isEmpty() || losses(scope).erasures() > 0;
  }

  /** Returns true if the whole scope is erased. */
  public boolean isWhole(ScopeId scope) {
    return losses(scope).whole().isPresent();
  }

  /** Returns the scopes that are erased completely, with their secrets. */
  public SortedMap<ScopeId, ScopeSecret> wholeScopes() {
    SortedMap<ScopeId, ScopeSecret> found = new TreeMap<>();
    losses.forEach((scope, lost) -> lost.whole().ifPresent(secret -> found.put(scope, secret)));
    return found;
  }

  public Optional<Mark> mark(DocumentName name) {
    return isAny(name.scope()) ? mark(name.documentId()) : Optional.empty();
  }

  private Optional<Mark> mark(DocumentId document) {
    Optional<Mark> soon = upcoming.get(document);
    return soon != null
        ? soon
        : store
            .indexes()
            .get(TABLE, document.bytes())
            .map(value -> value[0] == 0 ? Mark.ERASED : Mark.REPLACED);
  }

  /**
   * Returns true if a document has a tombstone or its scope is erased. No block of such a document
   * is accepted.
   */
  public boolean isGone(ScopeId scope, DocumentId document) {
    return isWhole(scope) || isAny(scope) && mark(document).isPresent();
  }

  /** Returns true if the id of a document with a tombstone starts with these 8 bytes. */
  public boolean hasDoc8(ScopeId scope, long doc8) {
    boolean[] isFound = {false};
    if (isAny(scope)) {
      byte[] prefix = ByteBuffer.allocate(Long.BYTES).putLong(doc8).array();
      store
          .indexes()
          .scan(
              TABLE,
              prefix,
              prefix,
              (key, value) -> {
                isFound[0] = true;
                return false;
              });
    }
    return isFound[0];
  }

  // ---- successor names

  /** Returns the name under which a document continues after its history is purged. */
  public static DocumentName nextEdition(DocumentName name) {
    return after(name, "edition1");
  }

  /**
   * Returns the name that a key gets after an erasure, given the first generation of the erased
   * document.
   */
  public static DocumentName nextLife(DocumentName first) {
    return after(first, "life1");
  }

  private static DocumentName after(DocumentName name, String word) {
    Digest idHash =
        Digest.hmacSha256(name.idHash().bytes(), word.getBytes(StandardCharsets.US_ASCII));
    return new DocumentName(name.scope(), name.rootType(), idHash);
  }

  /** Returns the name of the first generation of the incarnation that is not erased. */
  public DocumentName life(DocumentName name) {
    DocumentName first = name;
    while (mark(first).equals(Optional.of(Mark.ERASED))) {
      first = nextLife(first);
    }
    return first;
  }

  /** Returns the current name of a document. */
  public DocumentName current(DocumentName name) {
    DocumentName at = name;
    for (Optional<Mark> mark = mark(at); mark.isPresent(); mark = mark(at)) {
      at = mark.get() == Mark.ERASED ? nextLife(at) : nextEdition(at);
    }
    return at;
  }

  // ---- writing

  /**
   * Sets or clears a tombstone in memory immediately, and returns the row that persists the change.
   */
  public IndexRow put(DocumentId document, Optional<Mark> mark) {
    upcoming.put(document, mark);
    return mark.map(one -> IndexRow.put(TABLE, document.bytes(), new byte[] {(byte) one.ordinal()}))
        .orElseGet(() -> IndexRow.delete(TABLE, document.bytes()));
  }

  public static StateRecord record(ScopeId scope, Losses lost) {
    byte[] secret = lost.whole().map(ScopeSecret::bytes).orElse(new byte[0]);
    ByteBuffer value = ByteBuffer.allocate(COUNTS + secret.length);
    value.putLong(lost.erasures()).putLong(lost.discards()).put(secret);
    return StateRecord.put(RECORD + scope.hex(), value.array());
  }

  /** Returns true if the store contains exactly these counters for the scope. */
  public boolean isStored(ScopeId scope, Losses lost) {
    return store.states().get(RECORD + scope.hex()).map(Erased::read).equals(Optional.of(lost));
  }

  /** Updates the counters in memory after their records were stored. */
  public void written(Map<ScopeId, Losses> records) {
    losses.putAll(records);
  }

  /**
   * Drops the pending tombstone changes after the batch was written or has failed. Lookups then use
   * only the store.
   */
  public void settled() {
    upcoming.clear();
  }
}
