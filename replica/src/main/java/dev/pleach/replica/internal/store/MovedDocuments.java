package dev.pleach.replica.internal.store;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.IndexRow;
import dev.pleach.port.IndexStore;
import dev.pleach.replica.Changes;
import dev.pleach.replica.Position;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;

/**
 * Lists the documents of each scope in the order of their last change, with one row per document. A
 * reader that has saved a position can find all documents that have changed since. Sizes are in
 * bytes:
 *
 * <ul>
 *   <li>Table {@code moved}: scope(32) commit sequence number of the last change(8) document id(32)
 *       → empty
 * </ul>
 *
 * <p>A position is encoded as phase(1) commit sequence number(8) document id(32). Phase 0 returns
 * all existing documents in id order, including documents without a row in this table. Its commit
 * sequence number is the one at which the phase began. Phase 1 returns the documents that have
 * changed since.
 */
public final class MovedDocuments {
  static final String MOVED = StoreSchema.Tables.CHANGE_LOG;

  private static final int ID = 32;
  private static final byte ALL = 0;
  private static final byte SINCE = 1;

  private final IndexStore index;
  private final DocumentRows rows;

  public MovedDocuments(IndexStore index) {
    this.index = index;
    this.rows = new DocumentRows(index);
  }

  private record Place(byte round, long time, byte[] document) {
    Position position() {
      return Position.of(
          ByteBuffer.allocate(1 + Long.BYTES + ID).put(round).putLong(time).put(document).array());
    }

    Place at(long newTime, byte[] newDocument) {
      return new Place(round, newTime, newDocument);
    }
  }

  /**
   * Returns the writes that record a change to a document, including the document's updated record.
   */
  public static List<IndexRow> move(DocumentId document, DocumentRows.Entry entry, long time) {
    ScopeId scope = entry.name().scope();
    List<IndexRow> changes = new ArrayList<>();
    if (entry.moved() > 0) {
      changes.add(IndexRow.delete(MOVED, key(scope, entry.moved(), document.bytes())));
    }
    changes.add(IndexRow.put(MOVED, key(scope, time, document.bytes()), new byte[0]));
    changes.add(
        DocumentRows.putEntry(
            document, new DocumentRows.Entry(entry.name(), entry.blockCount(), entry.ord(), time)));
    return changes;
  }

  /**
   * Returns true if a document is listed under the commit sequence number in its record, or if the
   * record has no such number.
   */
  public boolean isListed(DocumentId document, DocumentRows.Entry entry) {
    byte[] key = key(entry.name().scope(), entry.moved(), document.bytes());
    return entry.moved() == 0 || index.get(MOVED, key).isPresent();
  }

  /**
   * Returns the writes that list documents again although they have no new blocks, for example
   * after a repair.
   */
  public List<IndexRow> again(Collection<DocumentId> documents) {
    StoreTime time = StoreTime.read(index).next();
    List<IndexRow> changes = new ArrayList<>();
    for (DocumentId document : documents) {
      rows.entry(document).ifPresent(e -> changes.addAll(move(document, e, time.now())));
    }
    if (!changes.isEmpty()) {
      changes.add(time.row());
    }
    return changes;
  }

  /** Returns the deletions of all index rows of a document. */
  public static List<IndexRow> forget(DocumentRows rows, DocumentId document) {
    List<IndexRow> changes = new ArrayList<>();
    rows.entry(document)
        .ifPresent(
            entry -> {
              ScopeId scope = entry.name().scope();
              changes.addAll(DocumentRows.deleteEntry(document, scope));
              changes.add(IndexRow.delete(MOVED, key(scope, entry.moved(), document.bytes())));
            });
    rows.loose(document)
        .forEach(placed -> changes.add(DocumentRows.deleteSeq(document, placed.tip())));
    rows.tips(document).forEach(tip -> changes.add(DocumentRows.deleteTip(document, tip)));
    rows.packs()
        .rows(document, 0, Long.MAX_VALUE)
        .forEach(pack -> changes.addAll(Packs.delete(document, pack)));
    return changes;
  }

  /** Returns the row that reports an erased document to the readers of the change log. */
  public static IndexRow gone(DocumentName name, long time) {
    return IndexRow.put(MOVED, key(name.scope(), time, name.documentId().bytes()), new byte[0]);
  }

  /** Returns the position after all changes of the commit with the given sequence number. */
  public static Position after(long time) {
    return behind(time).position();
  }

  private static Place behind(long time) {
    byte[] last = new byte[ID];
    Arrays.fill(last, (byte) 0xff);
    return new Place(SINCE, time, last);
  }

  /**
   * Returns at most {@code max} documents after a position. The result is empty only if there is no
   * such document.
   */
  public Changes changes(ScopeId scope, Position after, int max) {
    Place place = read(after);
    if (place.round() == ALL) {
      List<DocumentId> all = all(scope, place.document(), max);
      if (!all.isEmpty()) {
        return new Changes(all, place.at(place.time(), last(all)).position());
      }
      place = behind(place.time());
    }
    return since(scope, place, max);
  }

  /**
   * Decodes a position. A position that this store has not reached belongs to another store, so
   * reading restarts from the beginning.
   */
  private Place read(Position position) {
    StoreTime time = StoreTime.read(index);
    ByteBuffer in = ByteBuffer.wrap(position.bytes());
    if (in.remaining() == 1 + Long.BYTES + ID) {
      byte round = in.get();
      long then = in.getLong();
      if (then >= time.since() && then <= time.now()) {
        byte[] document = new byte[ID];
        in.get(document);
        return new Place(round, then, document);
      }
    }
    return new Place(ALL, time.now(), new byte[0]);
  }

  private List<DocumentId> all(ScopeId scope, byte[] after, int max) {
    List<DocumentId> found = new ArrayList<>();
    rows.forEachOfScope(
        scope,
        after.length == 0 ? after : Arrays.copyOf(after, after.length + 1),
        (document, value) -> {
          found.add(document);
          return found.size() < max;
        });
    return found;
  }

  private Changes since(ScopeId scope, Place place, int max) {
    List<DocumentId> found = new ArrayList<>();
    long[] time = {place.time()};
    byte[] from = key(scope, place.time(), place.document());
    index.scan(
        MOVED,
        scope.bytes(),
        Arrays.copyOf(from, from.length + 1),
        (key, value) -> {
          time[0] = ByteBuffer.wrap(key).getLong(ID);
          found.add(DocumentId.of(Arrays.copyOfRange(key, ID + Long.BYTES, key.length)));
          return found.size() < max;
        });
    Place next = found.isEmpty() ? place : place.at(time[0], last(found));
    return new Changes(found, next.position());
  }

  private static byte[] last(List<DocumentId> documents) {
    return documents.get(documents.size() - 1).bytes();
  }

  private static byte[] key(ScopeId scope, long time, byte[] document) {
    return ByteBuffer.allocate(ID + Long.BYTES + ID)
        .put(scope.bytes())
        .putLong(time)
        .put(document)
        .array();
  }
}
