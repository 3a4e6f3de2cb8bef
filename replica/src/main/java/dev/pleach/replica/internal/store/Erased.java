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
 * The names that hold nothing any more, and the names that stand in their place.
 *
 * <p>A document whose history is forgotten goes on as its next <i>edition</i>; one that is erased
 * may begin a new <i>life</i>. Both have names that follow from the one before, so everybody comes
 * to the same without being told.
 *
 * <ul>
 *   <li>table {@code erased}: d(32) → 0 if it is erased, 1 if its next edition has replaced it
 *   <li>state record {@code erased/} and a scope in hexadecimal: {@link Losses} as erasures(8)
 *       discards(8), and the scope's secret(32) if all of it is erased
 * </ul>
 *
 * <p>Read by any thread, written on the engine's lane alone. Nothing is looked up for a scope
 * without such a record.
 */
public final class Erased {
  private static final String TABLE = StoreSchema.Tables.TOMBSTONES;
  private static final String RECORD = StoreSchema.Records.SCOPE_REMOVALS;
  private static final int COUNTS = 2 * Long.BYTES;

  /** Why a name holds nothing. */
  public enum Mark {
    ERASED,
    REPLACED
  }

  /**
   * What has left a scope.
   *
   * @param erasures rises whenever names of it are marked
   * @param discards rises whenever documents leave that may come back
   * @param whole the scope's secret, if all of it is erased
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

  /** Marks of the batch that is being made: views that follow it are to see them. */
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

  /** True if some name of a scope may be marked. */
  public boolean isAny(ScopeId scope) {
    return !upcoming.isEmpty() || losses(scope).erasures() > 0;
  }

  /** True if all of a scope is erased. */
  public boolean isWhole(ScopeId scope) {
    return losses(scope).whole().isPresent();
  }

  /** Returns the scopes of which all is erased, with their secrets. */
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

  /** True if no block of a document is taken in any more. */
  public boolean isGone(ScopeId scope, DocumentId document) {
    return isWhole(scope) || isAny(scope) && mark(document).isPresent();
  }

  /** True if a marked name begins with these 8 bytes. */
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

  // ---- what stands in the place of a name

  /** Returns the name under which a document goes on once its history is forgotten. */
  public static DocumentName nextEdition(DocumentName name) {
    return after(name, "edition1");
  }

  /** Returns the name that the same key has once the document of this first edition is erased. */
  public static DocumentName nextLife(DocumentName first) {
    return after(first, "life1");
  }

  private static DocumentName after(DocumentName name, String word) {
    Digest idHash =
        Digest.hmacSha256(name.idHash().bytes(), word.getBytes(StandardCharsets.US_ASCII));
    return new DocumentName(name.scope(), name.rootType(), idHash);
  }

  /** Returns the first edition of the life that is not erased. */
  public DocumentName life(DocumentName name) {
    DocumentName first = name;
    while (mark(first).equals(Optional.of(Mark.ERASED))) {
      first = nextLife(first);
    }
    return first;
  }

  /** Returns the name that holds the document now. */
  public DocumentName current(DocumentName name) {
    DocumentName at = name;
    for (Optional<Mark> mark = mark(at); mark.isPresent(); mark = mark(at)) {
      at = mark.get() == Mark.ERASED ? nextLife(at) : nextEdition(at);
    }
    return at;
  }

  // ---- writing

  /** Marks a name, or takes its mark, from now on; returns the row that makes it last. */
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

  /** True if the store has this record of a scope. */
  public boolean isStored(ScopeId scope, Losses lost) {
    return store.states().get(RECORD + scope.hex()).map(Erased::read).equals(Optional.of(lost));
  }

  /** These records are in the store. */
  public void written(Map<ScopeId, Losses> records) {
    losses.putAll(records);
  }

  /** The batch is written, or has failed: the store alone says what is marked. */
  public void settled() {
    upcoming.clear();
  }
}
