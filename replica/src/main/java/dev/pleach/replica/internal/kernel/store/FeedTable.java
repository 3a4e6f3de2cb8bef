package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.IndexRow;
import dev.pleach.port.IndexStore;
import dev.pleach.replica.Position;
import dev.pleach.replica.internal.Feeds;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Reads the rows of the change feeds, and computes the changes to these rows. A scope has rows only
 * after its feed was read once. docs/spec/store-format.md specifies the layout. Must be used only
 * on the engine thread.
 */
@SuppressWarnings("ArrayRecordComponent") // The records are never compared with equals.
public final class FeedTable {
  private static final String TABLE = StoreSchema.Tables.FEED;
  private static final String EXPIRY_TABLE = StoreSchema.Tables.FEED_EXPIRY;
  private static final byte HEADER = 0;
  private static final byte RUN = 1;
  private static final byte DOCUMENT = 2;
  private static final byte ENTRY = 3;
  private static final int ID_BYTES = 32;
  private static final int ROWS_PER_PAGE = 1_024;
  private static final byte[] NOTHING = {};

  /**
   * The state of one feed.
   *
   * @param version identifies the rules by which the documents were read
   * @param last the number of the newest entry
   * @param expired the number of the newest removal that has expired
   * @param position the position in the {@link ChangeLog} up to which entries exist
   */
  public record Header(long version, long last, long expired, Position position) {}

  /**
   * The last change of one document.
   *
   * @param stamp the commit sequence number of a change, or the time of a removal in milliseconds
   * @param key the name by which readers know the document
   */
  public record Entry(
      long number, Feeds.Cause cause, DocumentId document, long stamp, byte[] key) {}

  /** A removal that has not expired yet, with its time in milliseconds since 1970. */
  public record Removal(long time, ScopeId scope, long number) {}

  private final IndexStore index;

  public FeedTable(IndexStore index) {
    this.index = index;
  }

  public Optional<Header> header(ScopeId scope) {
    return index
        .get(TABLE, key(scope, HEADER, NOTHING))
        .map(ByteBuffer::wrap)
        .map(
            in ->
                new Header(
                    in.getLong(),
                    in.getLong(),
                    in.getLong(),
                    Position.of(take(in, in.remaining()))));
  }

  public static IndexRow putHeader(ScopeId scope, Header header) {
    byte[] position = header.position().bytes();
    return IndexRow.put(
        TABLE,
        key(scope, HEADER, NOTHING),
        ByteBuffer.allocate(3 * Long.BYTES + position.length)
            .putLong(header.version())
            .putLong(header.last())
            .putLong(header.expired())
            .put(position)
            .array());
  }

  public static IndexRow deleteHeader(ScopeId scope) {
    return IndexRow.delete(TABLE, key(scope, HEADER, NOTHING));
  }

  /** Returns the newest entry number that a run of the replica may have passed to a reader. */
  public Optional<Long> lastOfRun(ScopeId scope, long run) {
    return number(key(scope, RUN, bytes(run)));
  }

  public static IndexRow putRun(ScopeId scope, long run, long last) {
    return IndexRow.put(TABLE, key(scope, RUN, bytes(run)), bytes(last));
  }

  /** Returns the entry of a document, unless the document was removed. */
  public Optional<Entry> entryOf(ScopeId scope, DocumentId document) {
    return number(key(scope, DOCUMENT, document.bytes()))
        .map(number -> key(scope, ENTRY, bytes(number)))
        .flatMap(key -> index.get(TABLE, key).map(value -> decode(key, value)));
  }

  public List<Entry> entriesAfter(ScopeId scope, long number, int max) {
    List<Entry> found = new ArrayList<>();
    index.scan(
        TABLE,
        key(scope, ENTRY, NOTHING),
        key(scope, ENTRY, bytes(number + 1)),
        (key, value) -> found.add(decode(key, value)) && found.size() < max);
    return found;
  }

  /** Returns the writes that add an entry, and delete the former entry of the same document. */
  public static List<IndexRow> replace(ScopeId scope, Optional<Entry> former, Entry entry) {
    List<IndexRow> rows = new ArrayList<>();
    former.ifPresent(
        one -> rows.add(IndexRow.delete(TABLE, key(scope, ENTRY, bytes(one.number())))));
    rows.add(IndexRow.put(TABLE, key(scope, ENTRY, bytes(entry.number())), encode(entry)));
    byte[] byDocument = key(scope, DOCUMENT, entry.document().bytes());
    if (entry.cause() == Feeds.Cause.CHANGED) {
      rows.add(IndexRow.put(TABLE, byDocument, bytes(entry.number())));
    } else {
      rows.add(IndexRow.delete(TABLE, byDocument));
      rows.add(
          IndexRow.put(EXPIRY_TABLE, expiryKey(entry.stamp(), scope, entry.number()), NOTHING));
    }
    return rows;
  }

  /** Returns the oldest removals of all scopes. */
  public List<Removal> oldestRemovals() {
    List<Removal> found = new ArrayList<>();
    index.scan(
        EXPIRY_TABLE,
        NOTHING,
        NOTHING,
        (key, _) -> {
          ByteBuffer in = ByteBuffer.wrap(key);
          found.add(new Removal(in.getLong(), ScopeId.of(take(in, ID_BYTES)), in.getLong()));
          return found.size() < ROWS_PER_PAGE;
        });
    return found;
  }

  /** Returns the writes that delete removals, and record the gap in the headers. */
  public List<IndexRow> expire(List<Removal> removals) {
    List<IndexRow> rows = new ArrayList<>();
    Map<ScopeId, Long> newest = new TreeMap<>();
    for (Removal one : removals) {
      rows.add(IndexRow.delete(TABLE, key(one.scope(), ENTRY, bytes(one.number()))));
      rows.add(IndexRow.delete(EXPIRY_TABLE, expiryKey(one.time(), one.scope(), one.number())));
      newest.merge(one.scope(), one.number(), Math::max);
    }
    newest.forEach(
        (scope, number) ->
            header(scope)
                .map(
                    old ->
                        new Header(
                            old.version(),
                            old.last(),
                            Math.max(old.expired(), number),
                            old.position()))
                .ifPresent(header -> rows.add(putHeader(scope, header))));
    return rows;
  }

  /** Returns the deletions of the first rows of a feed, beginning with the header. */
  public List<IndexRow> deleteFirstPage(ScopeId scope) {
    List<IndexRow> rows = new ArrayList<>();
    index.scan(
        TABLE,
        scope.bytes(),
        scope.bytes(),
        (key, value) -> {
          rows.add(IndexRow.delete(TABLE, key));
          if (key[ID_BYTES] == ENTRY && value[0] != Feeds.Cause.CHANGED.ordinal()) {
            Entry entry = decode(key, value);
            rows.add(
                IndexRow.delete(EXPIRY_TABLE, expiryKey(entry.stamp(), scope, entry.number())));
          }
          return rows.size() < ROWS_PER_PAGE;
        });
    return rows;
  }

  private Optional<Long> number(byte[] key) {
    return index.get(TABLE, key).map(value -> ByteBuffer.wrap(value).getLong());
  }

  private static byte[] encode(Entry entry) {
    return ByteBuffer.allocate(1 + ID_BYTES + Long.BYTES + entry.key().length)
        .put((byte) entry.cause().ordinal())
        .put(entry.document().bytes())
        .putLong(entry.stamp())
        .put(entry.key())
        .array();
  }

  private static Entry decode(byte[] key, byte[] value) {
    ByteBuffer in = ByteBuffer.wrap(value);
    return new Entry(
        ByteBuffer.wrap(key).getLong(ID_BYTES + 1),
        Feeds.Cause.values()[in.get()],
        DocumentId.of(take(in, ID_BYTES)),
        in.getLong(),
        take(in, in.remaining()));
  }

  private static byte[] key(ScopeId scope, byte kind, byte[] rest) {
    return ByteBuffer.allocate(ID_BYTES + 1 + rest.length)
        .put(scope.bytes())
        .put(kind)
        .put(rest)
        .array();
  }

  private static byte[] expiryKey(long time, ScopeId scope, long number) {
    return ByteBuffer.allocate(ID_BYTES + 2 * Long.BYTES)
        .putLong(time)
        .put(scope.bytes())
        .putLong(number)
        .array();
  }

  private static byte[] bytes(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
  }

  private static byte[] take(ByteBuffer in, int length) {
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }
}
