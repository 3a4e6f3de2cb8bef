package dev.pleach.replica.internal.store;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.history.BlockColumns;
import dev.pleach.port.BlockStore;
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
public final class Packs {
  static final String PACK = StoreSchema.Tables.PACKS;

  /** The cache size for recently read packs, in bytes. The cache is smaller on a small heap. */
  private static final long PACKS_BYTES_MAX =
      Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 16);

  /** The cache size for the pack indexes of documents, in bytes. */
  private static final long DOCUMENTS_BYTES_MAX = PACKS_BYTES_MAX / 2;

  private static final int ID = 32;
  private static final int KEY = ID + Long.BYTES;

  /** The cache key of a pack. */
  private record Name(DocumentId document, long first) {}

  private final IndexStore index;
  private final Cache<Name, Pack> packs =
      CacheBuilder.newBuilder()
          .concurrencyLevel(1)
          .maximumWeight(PACKS_BYTES_MAX)
          .weigher((Name name, Pack pack) -> pack.weight())
          .build();
  private final Cache<DocumentId, Packed> documents =
      CacheBuilder.newBuilder()
          .concurrencyLevel(1)
          .maximumWeight(DOCUMENTS_BYTES_MAX)
          .weigher((DocumentId document, Packed packed) -> packed.weight())
          .build();
  private final Packed none = new Packed(first -> new Pack(first, List.of()));
  private boolean mayBeAny;

  Packs(IndexStore index) {
    this.index = index;
    index.scan(
        PACK,
        new byte[0],
        new byte[0],
        (key, value) -> {
          mayBeAny = true;
          return false;
        });
  }

  /**
   * A pack in its stored form.
   *
   * @param first the ordinal of the pack's first block
   * @param columns the encoded blocks, which {@link BlockColumns} decodes
   * @param parts the number of rows that the pack occupies, at most 256
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  public record Row(long first, byte[] columns, int parts) {
    /** Creates a pack to be written, and computes its number of rows. */
    public Row(long first, byte[] columns) {
      this(first, columns, 1 + (columns.length - 1) / IndexRow.VALUE_BYTES_MAX);
    }
  }

  /** Returns a block of a document, from the block's own record or from a pack. */
  public Optional<SignedBlock> find(BlockStore records, DocumentId document, Cid cid) {
    Optional<SignedBlock> own = records.get(cid);
    return own.isPresent() ? own : of(document).get(cid);
  }

  /**
   * Returns the index of a document's packed blocks. The index is empty for almost all documents.
   */
  public Packed of(DocumentId document) {
    if (!mayBeAny) {
      return none;
    }
    Packed known = documents.getIfPresent(document);
    return known != null ? known : survey(document);
  }

  private Packed survey(DocumentId document) {
    Packed found = new Packed(first -> pack(document, first));
    forEachRow(
        document,
        0,
        Long.MAX_VALUE,
        row -> {
          try {
            Pack pack = new Pack(row.first(), BlockColumns.read(document, row.columns()));
            packs.put(new Name(document, row.first()), pack);
            found.add(row.first(), pack);
          } catch (MalformedException e) {
            found.lacksSome();
          }
        });
    documents.put(document, found);
    return found;
  }

  private Pack pack(DocumentId document, long first) {
    Name name = new Name(document, first);
    Pack known = packs.getIfPresent(name);
    if (known != null) {
      return known;
    }
    try {
      List<Row> rows = rows(document, first, first + 1);
      byte[] columns = rows.isEmpty() ? new byte[0] : rows.get(0).columns();
      Pack read = new Pack(first, BlockColumns.read(document, columns));
      packs.put(name, read);
      return read;
    } catch (MalformedException e) {
      documents.invalidate(document); // The pack was readable when it was indexed.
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
  public List<Row> rows(DocumentId document, long from, long below) {
    List<Row> found = new ArrayList<>();
    forEachRow(document, from, below, found::add);
    return found;
  }

  private void forEachRow(DocumentId document, long from, long below, Consumer<Row> visitor) {
    Parts parts = new Parts(visitor);
    index.scan(
        PACK,
        document.bytes(),
        key(document, from, 0),
        (key, value) -> {
          long first = ByteBuffer.wrap(key).getLong(ID);
          if (first < below) {
            parts.add(first, key.length > KEY ? key[KEY] & 0xff : 0, value);
          }
          return first < below;
        });
    parts.end();
  }

  /**
   * Joins the rows of each pack during a scan. A missing row is detected when the pack is decoded.
   */
  private static final class Parts {
    private final Consumer<Row> visitor;
    private final ByteArrayOutputStream columns = new ByteArrayOutputStream();
    private long first;
    private int count;

    Parts(Consumer<Row> visitor) {
      this.visitor = visitor;
    }

    void add(long of, int part, byte[] bytes) {
      if (of != first) {
        end();
      }
      first = of;
      count = part + 1;
      columns.writeBytes(bytes);
    }

    void end() {
      if (count > 0) {
        visitor.accept(new Row(first, columns.toByteArray(), count));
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
        PACK, new byte[0], from, (key, value) -> !found.add(DocumentId.of(Arrays.copyOf(key, ID))));
    return found.stream().findFirst();
  }

  /** Invalidates the cached data of a document whose packs have changed. */
  public void changed(DocumentId document) {
    mayBeAny = true;
    documents.invalidate(document);
    packs.asMap().keySet().removeIf(name -> name.document().equals(document));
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
      rows.add(IndexRow.put(PACK, key(document, row.first(), part), bytes));
    }
    return rows;
  }

  /** Returns the deletions of a pack's rows. */
  public static List<IndexRow> delete(DocumentId document, Row row) {
    List<IndexRow> rows = new ArrayList<>();
    for (int part = 0; part < row.parts(); part++) {
      rows.add(IndexRow.delete(PACK, key(document, row.first(), part)));
    }
    return rows;
  }

  private static byte[] key(DocumentId document, long first, int part) {
    ByteBuffer key = ByteBuffer.allocate(KEY + 1).put(document.bytes()).putLong(first);
    return Arrays.copyOf(key.put((byte) part).array(), part == 0 ? KEY : KEY + 1);
  }
}
