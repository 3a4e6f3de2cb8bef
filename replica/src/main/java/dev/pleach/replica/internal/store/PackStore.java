package dev.pleach.replica.internal.store;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.pleach.dag.Backports;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.history.BlockColumns;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import dev.pleach.port.IndexStore;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads and caches the packs of documents, and builds the writes of packs. A pack stores many
 * blocks together in a columnar format ({@link BlockColumns}), instead of one record and one row
 * per block. Must be used only on the engine thread.
 *
 * <p>Table {@code pack}, with sizes in bytes: document id(32) ordinal of the first block(8) →
 * columns. Data that does not fit into one row continues in further rows, whose keys end with a
 * part number(1) that starts at 1. The blocks of a pack have consecutive ordinals and are stored in
 * that order.
 */
public final class PackStore {
  static final String PACK = StoreSchema.Tables.PACKS;

  /** The cache size for recently read packs, in bytes. The cache is smaller on a small heap. */
  private static final long PACK_CACHE_BYTES_MAX =
      Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 16);

  /** The cache size for the pack indexes of documents, in bytes. */
  private static final long INDEX_CACHE_BYTES_MAX = PACK_CACHE_BYTES_MAX / 2;

  private static final int ID_BYTES = 32;
  private static final int KEY_BYTES = ID_BYTES + Long.BYTES;

  /** The cache key of a pack. */
  private record PackKey(DocumentId document, long firstOrdinal) {}

  private final IndexStore index;
  private final SmallDocumentReader small;
  private final Cache<PackKey, Pack> packs =
      CacheBuilder.newBuilder()
          .concurrencyLevel(1)
          .maximumWeight(PACK_CACHE_BYTES_MAX)
          .weigher((PackKey packKey, Pack pack) -> pack.weight())
          .build();
  private final Cache<DocumentId, PackIndex> packIndexes =
      CacheBuilder.newBuilder()
          .concurrencyLevel(1)
          .maximumWeight(INDEX_CACHE_BYTES_MAX)
          .weigher((DocumentId document, PackIndex packIndex) -> packIndex.weight())
          .build();
  private final PackIndex emptyIndex =
      new PackIndex(firstOrdinal -> new Pack(firstOrdinal, List.of()));
  private boolean mayHavePacks;

  PackStore(LogicalStore store) {
    this.index = store.indexes();
    this.small = store.smallDocuments();
    index.scan(
        PACK,
        new byte[0],
        new byte[0],
        (key, value) -> {
          mayHavePacks = true;
          return false;
        });
  }

  /**
   * A pack in its stored form.
   *
   * @param firstOrdinal the ordinal of the pack's first block
   * @param columns the encoded blocks, which {@link BlockColumns} decodes
   * @param parts the number of rows that the pack occupies, at most 256
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  public record Row(long firstOrdinal, byte[] columns, int parts) {
    /** Creates a pack to be written, and computes its number of rows. */
    public Row(long firstOrdinal, byte[] columns) {
      this(firstOrdinal, columns, 1 + (columns.length - 1) / IndexRow.VALUE_BYTES_MAX);
    }
  }

  /**
   * Returns the index of a document's packed blocks. The index is empty for almost all documents.
   */
  public PackIndex indexOf(DocumentId document) {
    Optional<SmallDocument> header = small.find(document);
    if (header.isPresent()) { // The only pack of a small document stands for an unreadable body.
      return small.body(header.get()).isEmpty() ? readIndex(document) : emptyIndex;
    }
    if (!mayHavePacks) {
      return emptyIndex;
    }
    PackIndex cached = packIndexes.getIfPresent(document);
    if (cached != null) {
      return cached;
    }
    PackIndex read = readIndex(document);
    packIndexes.put(document, read);
    return read;
  }

  private PackIndex readIndex(DocumentId document) {
    PackIndex found = new PackIndex(firstOrdinal -> loadPack(document, firstOrdinal));
    forEachRow(
        document,
        0,
        Long.MAX_VALUE,
        row -> {
          try {
            Pack pack = new Pack(row.firstOrdinal(), BlockColumns.read(document, row.columns()));
            packs.put(new PackKey(document, row.firstOrdinal()), pack);
            found.add(row.firstOrdinal(), row.parts(), pack);
          } catch (MalformedException e) {
            found.markUnreadable();
          }
        });

    return found;
  }

  private Pack loadPack(DocumentId document, long firstOrdinal) {
    PackKey packKey = new PackKey(document, firstOrdinal);
    Pack cached = packs.getIfPresent(packKey);
    if (cached != null) {
      return cached;
    }
    try {
      List<Row> rows = rows(document, firstOrdinal, firstOrdinal + 1);
      byte[] columns = rows.isEmpty() ? new byte[0] : rows.get(0).columns();
      Pack read = new Pack(firstOrdinal, BlockColumns.read(document, columns));
      packs.put(packKey, read);
      return read;
    } catch (MalformedException e) {
      packIndexes.invalidate(document); // The pack was readable when it was indexed.
      throw new CorruptDataException("a pack of document " + document + " is corrupt", e);
    }
  }

  /** Returns the packs of a document in the order of their blocks. */
  private List<Row> rows(DocumentId document) {
    return rows(document, 0, Long.MAX_VALUE);
  }

  /**
   * Returns the packs whose first ordinal is from {@code from}, inclusive, to {@code to},
   * exclusive.
   */
  public List<Row> rows(DocumentId document, long from, long to) {
    List<Row> found = new ArrayList<>();
    forEachRow(document, from, to, found::add);
    return found;
  }

  private void forEachRow(DocumentId document, long from, long to, Consumer<Row> visitor) {
    RowJoiner parts = new RowJoiner(visitor);
    index.scan(
        PACK,
        document.bytes(),
        key(document, from, 0),
        (key, value) -> {
          long firstOrdinal = ByteBuffer.wrap(key).getLong(ID_BYTES);
          if (firstOrdinal < to) {
            parts.add(firstOrdinal, key.length > KEY_BYTES ? key[KEY_BYTES] & 0xff : 0, value);
          }
          return firstOrdinal < to;
        });
    parts.end();
  }

  /**
   * Joins the rows of each pack during a scan. A missing row is detected when the pack is decoded.
   */
  private static final class RowJoiner {
    private final Consumer<Row> visitor;
    private final ByteArrayOutputStream columns = new ByteArrayOutputStream();
    private long firstOrdinal;
    private int count;

    RowJoiner(Consumer<Row> visitor) {
      this.visitor = visitor;
    }

    void add(long packOrdinal, int part, byte[] bytes) {
      if (packOrdinal != firstOrdinal) {
        end();
      }
      firstOrdinal = packOrdinal;
      count = part + 1;
      Backports.writeBytes(columns, bytes);
    }

    void end() {
      if (count > 0) {
        visitor.accept(new Row(firstOrdinal, columns.toByteArray(), count));
      }
      columns.reset();
      count = 0;
    }
  }

  /**
   * Returns the next document with packs in id order, or the first such document if no document is
   * given.
   */
  public Optional<DocumentId> documentAfter(Optional<DocumentId> before) {
    List<DocumentId> found = new ArrayList<>();
    byte[] from = before.map(document -> key(document, -1, 0)).orElse(new byte[0]);
    index.scan(
        PACK,
        new byte[0],
        from,
        (key, value) -> !found.add(DocumentId.of(Arrays.copyOf(key, ID_BYTES))));
    return found.stream().findFirst();
  }

  /** Invalidates the cached data of a document whose packs have changed. */
  public void invalidate(DocumentId document) {
    mayHavePacks = true;
    packIndexes.invalidate(document);
    // In a web page, the map is only a copy of the cache.
    packs.asMap().keySet().stream()
        .filter(packKey -> packKey.document().equals(document))
        .forEach(packs::invalidate);
  }

  /**
   * Updates the cached data of a document after packs were durably replaced. Unlike {@link
   * #invalidate}, this method does not cause all packs of a long history to be read again.
   *
   * @param removed the first ordinals of the deleted packs
   */
  public void onReplaced(DocumentId document, List<Long> removed, List<NewPack> added) {
    mayHavePacks = true;
    PackIndex cached = packIndexes.getIfPresent(document);
    removed.forEach(firstOrdinal -> packs.invalidate(new PackKey(document, firstOrdinal)));
    added.forEach(pack -> packs.invalidate(new PackKey(document, pack.row().firstOrdinal())));
    if (cached != null) {
      removed.forEach(cached::remove);
      added.forEach(
          pack ->
              cached.add(
                  pack.row().firstOrdinal(),
                  pack.row().parts(),
                  new Pack(pack.row().firstOrdinal(), pack.blocks())));
      packIndexes.put(document, cached); // Updates the weight.
    }
  }

  /** A pack to be written, and its blocks. */
  public record NewPack(Row row, List<SignedBlock> blocks) {}

  /** Returns the deletions of all packs of a document, without retaining the packs in memory. */
  List<IndexRow> deleteAll(DocumentId document) {
    List<IndexRow> rows = new ArrayList<>();
    index.scan(
        PACK,
        document.bytes(),
        document.bytes(),
        (key, value) -> rows.add(IndexRow.delete(PACK, key)));
    return rows;
  }

  /** Returns the deletions of a document's unreadable packs. */
  List<IndexRow> deleteUnreadable(DocumentId document) {
    return rows(document).stream()
        .filter(row -> !isReadable(document, row))
        .flatMap(row -> delete(document, row).stream())
        .toList();
  }

  private static boolean isReadable(DocumentId document, Row row) {
    try {
      return !BlockColumns.read(document, row.columns()).isEmpty();
    } catch (MalformedException e) {
      return false;
    }
  }

  /** Returns the rows that store a pack. */
  public static List<IndexRow> put(DocumentId document, Row row) {
    List<IndexRow> rows = new ArrayList<>();
    for (int part = 0; part < row.parts(); part++) {
      int from = part * IndexRow.VALUE_BYTES_MAX;
      int to = Math.min(row.columns().length, from + IndexRow.VALUE_BYTES_MAX);
      byte[] bytes = Arrays.copyOfRange(row.columns(), from, to);
      rows.add(IndexRow.put(PACK, key(document, row.firstOrdinal(), part), bytes));
    }
    return rows;
  }

  /** Returns the deletions of a pack's rows. */
  public static List<IndexRow> delete(DocumentId document, Row row) {
    return delete(document, row.firstOrdinal(), row.parts());
  }

  static List<IndexRow> delete(DocumentId document, long firstOrdinal, int parts) {
    List<IndexRow> rows = new ArrayList<>();
    for (int part = 0; part < parts; part++) {
      rows.add(IndexRow.delete(PACK, key(document, firstOrdinal, part)));
    }
    return rows;
  }

  private static byte[] key(DocumentId document, long firstOrdinal, int part) {
    ByteBuffer key = ByteBuffer.allocate(KEY_BYTES + 1).put(document.bytes()).putLong(firstOrdinal);
    return Arrays.copyOf(key.put((byte) part).array(), part == 0 ? KEY_BYTES : KEY_BYTES + 1);
  }
}
