package dev.pleach.replica.internal.ledger;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.replica.ChunkSet;
import dev.pleach.replica.internal.access.ScopeAccess;
import dev.pleach.replica.internal.chunk.ChunkTable;
import dev.pleach.replica.internal.scope.HistoryReader;
import dev.pleach.replica.internal.scope.Scopes;
import dev.pleach.replica.internal.store.DocumentRows;
import dev.pleach.replica.internal.store.LocalStore;
import dev.pleach.replica.internal.store.StoreSchema;
import dev.pleach.replica.internal.store.StoreTime;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Tracks which documents reference which chunk sets, across all scopes of the store.
 *
 * <p>The blocks of a document determine which sets it has ever referenced. Only for documents that
 * have referenced a set is the state read, to find the current references. If the state cannot be
 * read, the document is assumed to reference all of those sets. Must be used only on the engine
 * thread.
 *
 * <ul>
 *   <li>{@code chunk-named}: document (32) id of a set (32) → 1 if the reference is current, else 0
 *       (1)
 *   <li>{@code chunk-unread}: document (32) → empty value; the document's blocks could not be read
 *   <li>state record {@link ChunkTable#REFERENCE_SCAN_RECORD}: the {@link StoreTime} up to which
 *       all references are known (8)
 * </ul>
 */
final class Namers {
  static final String NAMED = StoreSchema.Tables.ATTACHMENT_REFERENCES;
  static final String UNREAD = StoreSchema.Tables.UNKNOWN_REFERENCES;

  private static final int ID_BYTES = 32;
  private static final int DOCUMENTS_PER_STEP = 256;
  private static final long STEP_MILLIS = 10;
  private static final int ENTRIES_PER_STEP = 1_024;

  /** The pending scan of one document. */
  private static final class Due {
    final Map<Digest, ChunkSet> mentioned = new HashMap<>();
    boolean isWhole;
  }

  private final Ledger ledger;
  private final Members members;
  private final LocalStore local;
  private final Scopes scopes;
  private final HistoryReader histories;

  private final Function<DocumentId, Optional<DocumentSnapshot>> states;
  private final ChunkSet.Finder finder;
  private final Map<DocumentId, Due> due = new LinkedHashMap<>();

  /**
   * The key at which the scan continues over documents that changed while no collector was
   * listening. Empty once the scan is complete.
   */
  private Optional<byte[]> behind;

  private long looked;
  private boolean hasRows;
  private boolean hasChunks;

  Namers(
      Ledger ledger,
      Members members,
      LocalStore local,
      Scopes scopes,
      HistoryReader histories,
      Function<DocumentId, Optional<DocumentSnapshot>> states,
      ChunkSet.Finder finder) {
    this.ledger = ledger;
    this.members = members;
    this.local = local;
    this.scopes = scopes;
    this.histories = histories;

    this.states = states;
    this.finder = finder;
    Optional<byte[]> record = local.store().states().get(ChunkTable.REFERENCE_SCAN_RECORD);
    looked = record.map(value -> ByteBuffer.wrap(value).getLong()).orElse(-1L);
    behind = looked == storeTime() ? Optional.empty() : Optional.of(Ledger.ANY);
    hasRows = ledger.hasAny(NAMED);
    hasChunks = ledger.hasAny(ChunkTable.CHUNK);
  }

  private long storeTime() {
    return StoreTime.read(local.store().indexes()).now();
  }

  /**
   * Records that the store has chunks. A store without chunks has nothing to delete, so it skips
   * the scan.
   */
  void chunksCame() {
    hasChunks = true;
  }

  /** Schedules a scan of all documents, because chunks with unknown references have been stored. */
  void lookAtAll() {
    hasChunks = true;
    looked = -1;
    behind = Optional.of(Ledger.ANY);
  }

  /**
   * Returns true if the reference counts do not reflect all documents yet. No chunk may be deleted
   * based on them in that case.
   */
  boolean isBehind() {
    return !due.isEmpty() || hasChunks && behind.isPresent();
  }

  void committed(ScopeId scope, DocumentId document, List<SignedBlock> added) {
    ScopeAccess access = scopes.access(scope);
    for (SignedBlock block : added) {
      for (ChunkSet set : finder.in(access.decrypt(block.block()).payload())) {
        dueOf(document).mentioned.put(set.id(), set);
        hasRows = true;
      }
    }
    moved(document);
  }

  /**
   * Records that the state of a document has changed, or that the document was removed from the
   * store.
   */
  void moved(DocumentId document) {
    if (hasRows) {
      Due unused = dueOf(document);
    }
  }

  /**
   * Reads the references of a document before the document is removed. Otherwise its chunks would
   * never be deleted.
   */
  void removing(DocumentName name) {
    Due known = due.get(name.documentId());
    if (hasChunks && (behind.isPresent() || known != null && known.isWhole)) {
      boolean unused = readHistory(name, dueOf(name.documentId()));
    }
  }

  /**
   * Schedules a scan of a document's entire history, for example because blocks have become
   * readable.
   */
  void again(DocumentId document) {
    dueOf(document).isWhole = true;
  }

  private Due dueOf(DocumentId document) {
    return due.computeIfAbsent(document, any -> new Due());
  }

  /** Scans some of the pending documents. */
  void step() {
    if (!isBehind()) {
      return;
    }
    if (due.size() < DOCUMENTS_PER_STEP) {
      behind.filter(any -> hasChunks).ifPresent(this::walk);
    }
    Ledger.Edit edit = ledger.edit();
    List<DocumentId> some = new ArrayList<>();
    long end = ledger.nowMillis() + STEP_MILLIS;
    for (DocumentId document : due.keySet().stream().limit(DOCUMENTS_PER_STEP).toList()) {
      look(document, dueOf(document), edit);
      some.add(document);
      if (ledger.nowMillis() > end) {
        break;
      }
    }
    edit.write();
    some.forEach(due::remove);
  }

  private void walk(byte[] from) {
    List<DocumentId> page = new ArrayList<>();
    local
        .rows()
        .forEachEntry(
            from,
            (document, entry) -> {
              if (entry.moved() > looked) {
                again(document);
              }
              return page.add(document) && page.size() < ENTRIES_PER_STEP;
            });
    behind =
        Optional.of(page)
            .filter(full -> full.size() == ENTRIES_PER_STEP)
            .map(full -> full.get(full.size() - 1).bytes())
            .map(last -> Arrays.copyOf(last, last.length + 1));
  }

  /**
   * Schedules a scan for those documents in one page of a table that left the store unnoticed, or
   * whose scope was joined again. Returns the key at which to continue.
   */
  Optional<byte[]> check(String table, byte[] from) {
    List<Ledger.Row> rows = ledger.page(table, Ledger.ANY, from, ENTRIES_PER_STEP);
    for (Ledger.Row row : rows) {
      DocumentId document = DocumentId.of(Arrays.copyOf(row.key(), ID_BYTES));
      Optional<DocumentRows.Entry> entry = local.rows().entry(document);
      if (entry.isEmpty() || table.equals(UNREAD) && isJoined(entry.get().name())) {
        again(document);
      }
    }
    return rows.size() < ENTRIES_PER_STEP
        ? Optional.empty()
        : Optional.of(rows.get(rows.size() - 1).next());
  }

  private boolean isJoined(DocumentName name) {
    return scopes.find(name.scope()).isPresent();
  }

  /**
   * Returns the record that lets the next start skip the scan. Returns empty unless all references
   * are known and the stored record is out of date.
   */
  Optional<StateRecord> progress() {
    if (!hasChunks || isBehind() || members.isAdopting() || looked == storeTime()) {
      return Optional.empty();
    }
    looked = storeTime();
    byte[] value = ByteBuffer.allocate(Long.BYTES).putLong(looked).array();
    return Optional.of(StateRecord.put(ChunkTable.REFERENCE_SCAN_RECORD, value));
  }

  private void look(DocumentId document, Due what, Ledger.Edit edit) {
    Optional<DocumentName> name = local.rows().entry(document).map(DocumentRows.Entry::name);
    if (what.isWhole) {
      boolean isRead = name.map(one -> readHistory(one, what)).orElse(true);
      if (isRead == ledger.get(UNREAD, document.bytes()).isPresent()) {
        Optional<byte[]> value = isRead ? Optional.empty() : Optional.of(Ledger.ANY);
        edit.add(new IndexRow(UNREAD, document.bytes(), value));
      }
    }
    Map<Digest, Boolean> before = new HashMap<>();
    ledger
        .page(NAMED, document.bytes(), Ledger.ANY, Integer.MAX_VALUE)
        .forEach(row -> before.put(Ledger.second(row.key()), row.value()[0] == 1));
    Set<Digest> ever = new HashSet<>(before.keySet());
    ever.addAll(what.mentioned.keySet());
    if (ever.isEmpty()) {
      return;
    }
    hasRows = true;
    what.mentioned.values().forEach(members::adoptIfHere);
    Optional<Set<Digest>> now = name.map(one -> namedNow(one).orElse(ever));
    for (Digest id : ever) {
      Optional<Boolean> was = Optional.ofNullable(before.get(id));
      Optional<Boolean> is = now.map(named -> named.contains(id));
      if (!was.equals(is) || what.mentioned.containsKey(id)) {
        note(document, id, was, is, edit);
      }
    }
  }

  private void note(
      DocumentId document,
      Digest id,
      Optional<Boolean> was,
      Optional<Boolean> is,
      Ledger.Edit edit) {
    SetRow set = edit.set(id);
    set.set(SetRow.NAMED);
    set.documents += count(is.isPresent()) - count(was.isPresent());
    set.naming += count(is.orElse(false)) - count(was.orElse(false));
    set.idleSinceMillis = ledger.nowMillis();
    byte[] key = Ledger.key(document.bytes(), id.bytes());
    edit.add(new IndexRow(NAMED, key, is.map(names -> new byte[] {(byte) count(names)})));
  }

  private static int count(boolean isOne) {
    return isOne ? 1 : 0;
  }

  /**
   * Collects the references in a document's history. Returns false if blocks that this device may
   * have written cannot be read. Blocks that stay encrypted in a joined scope are ignored, because
   * this device was never able to read them.
   */
  private boolean readHistory(DocumentName name, Due what) {
    try {
      boolean isSealed = false;
      for (Block block : histories.read(name.documentId())) {
        isSealed |= block.payloadType() == Block.TYPE_SEALED;
        finder.in(block.payload()).forEach(set -> what.mentioned.put(set.id(), set));
      }
      return !isSealed || isJoined(name);
    } catch (CorruptDataException e) {
      return false;
    }
  }

  /**
   * Returns the sets that a document currently references, or empty if they cannot be determined.
   * The canonical state also includes the values that lost a conflict.
   */
  private Optional<Set<Digest>> namedNow(DocumentName name) {
    DocumentId document = name.documentId();
    if (name.rootType() != ContainerType.MAP.number()
        || !isJoined(name)
        || local.damage().isDamaged(document)) {
      return Optional.empty();
    }
    try {
      return states
          .apply(document)
          .map(state -> finder.in(state.canonicalBytes()))
          .map(sets -> sets.stream().map(ChunkSet::id).collect(Collectors.toSet()));
    } catch (CorruptDataException e) {
      return Optional.empty();
    }
  }
}
