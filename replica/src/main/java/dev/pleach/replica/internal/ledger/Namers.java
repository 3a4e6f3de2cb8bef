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
import dev.pleach.replica.internal.access.Access;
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
 * Which documents name which sets, in all scopes of the store. Blocks say what a document has ever
 * named; the state is read of those alone that have, and says what they name now. Where it cannot
 * be read, they name all of it. For the engine's lane alone.
 *
 * <ul>
 *   <li>{@code chunk-named}: document (32) id of a set (32) → 1 if it names it now, else 0 (1)
 *   <li>{@code chunk-unread}: document (32) → nothing; its blocks could not be read
 *   <li>state record {@link ChunkTable#LOOKED}: {@link StoreTime} up to which all is known (8)
 * </ul>
 */
final class Namers {
  static final String NAMED = StoreSchema.Tables.ATTACHMENT_REFERENCES;
  static final String UNREAD = StoreSchema.Tables.UNKNOWN_REFERENCES;

  private static final int ID_BYTES = 32;
  private static final int DOCUMENTS_PER_STEP = 256;
  private static final long STEP_MILLIS = 10;
  private static final int ENTRIES_PER_STEP = 1_024;

  /** What is to be looked at of a document. */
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

  /** Where the walk goes on over what moved while nobody listened; empty once it is over. */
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
    Optional<byte[]> record = local.store().states().get(ChunkTable.LOOKED);
    looked = record.map(value -> ByteBuffer.wrap(value).getLong()).orElse(-1L);
    behind = looked == storeTime() ? Optional.empty() : Optional.of(Ledger.ANY);
    hasRows = ledger.hasAny(NAMED);
    hasChunks = ledger.hasAny(ChunkTable.CHUNK);
  }

  private long storeTime() {
    return StoreTime.read(local.store().indexes()).now();
  }

  /** A store without chunks has nothing to lose, and is spared the walk. */
  void chunksCame() {
    hasChunks = true;
  }

  /** Chunks have come of which nobody knows what names them. */
  void lookAtAll() {
    hasChunks = true;
    looked = -1;
    behind = Optional.of(Ledger.ANY);
  }

  /** True if the ledger is behind the documents, so that nothing may be deleted by it. */
  boolean isBehind() {
    return !due.isEmpty() || hasChunks && behind.isPresent();
  }

  void committed(ScopeId scope, DocumentId document, List<SignedBlock> added) {
    Access access = scopes.access(scope);
    for (SignedBlock block : added) {
      for (ChunkSet set : finder.in(access.opened(block.block()).payload())) {
        dueOf(document).mentioned.put(set.id(), set);
        hasRows = true;
      }
    }
    moved(document);
  }

  /** A document shows something else, or has left the store. */
  void moved(DocumentId document) {
    if (hasRows) {
      Due unused = dueOf(document);
    }
  }

  /** What a document has named must be known before it goes, or those chunks stay for ever. */
  void removing(DocumentName name) {
    Due known = due.get(name.documentId());
    if (hasChunks && (behind.isPresent() || known != null && known.isWhole)) {
      boolean unused = readHistory(name, dueOf(name.documentId()));
    }
  }

  /** Blocks of a document can be read that could not. */
  void again(DocumentId document) {
    dueOf(document).isWhole = true;
  }

  private Due dueOf(DocumentId document) {
    return due.computeIfAbsent(document, any -> new Due());
  }

  /** Looks at some documents. */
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
   * Has some documents of a table looked at that may have left the store unnoticed, or whose scope
   * was joined again; returns where to go on.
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

  /** Returns what spares the next start the walk, if all is known and that is news. */
  Optional<StateRecord> progress() {
    if (!hasChunks || isBehind() || members.isAdopting() || looked == storeTime()) {
      return Optional.empty();
    }
    looked = storeTime();
    byte[] value = ByteBuffer.allocate(Long.BYTES).putLong(looked).array();
    return Optional.of(StateRecord.put(ChunkTable.LOOKED, value));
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
   * Returns false if blocks cannot be read that this device may have written. Those that are sealed
   * in a scope where it takes part it could never read.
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

  /** Returns empty if nobody can say. The canonical state has the losers of conflicts too. */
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
