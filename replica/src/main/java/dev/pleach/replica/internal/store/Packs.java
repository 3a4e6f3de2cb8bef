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
 * The packs of documents: many blocks together, as columns ({@link BlockColumns}), instead of a
 * record and a row each.
 *
 * <p>Table {@code pack}: d(32) ord of the first block(8) → columns. What does not fit into the row
 * goes on in further ones, whose keys end with the number of the part(1), from 1. The blocks of a
 * pack follow each other in the order of their ords, without a gap. For the engine's lane alone.
 */
public final class Packs {
  static final String PACK = StoreSchema.Tables.PACKS;

  /** Memory for packs that were read lately, bytes: less where there is little. */
  private static final long PACKS_BYTES_MAX =
      Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 16);

  /** The same for what is known of documents: which blocks are in which pack. */
  private static final long DOCUMENTS_BYTES_MAX = PACKS_BYTES_MAX / 2;

  private static final int ID = 32;
  private static final int KEY = ID + Long.BYTES;

  /** The name of a pack. */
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
   * A pack as it lies in the store.
   *
   * @param first the ord of its first block
   * @param columns what {@link BlockColumns} reads
   * @param parts the rows that it takes, at most 256
   */
  @SuppressWarnings("ArrayRecordComponent") // rows, never compared
  public record Row(long first, byte[] columns, int parts) {
    /** A pack that is to be written. */
    public Row(long first, byte[] columns) {
      this(first, columns, 1 + (columns.length - 1) / IndexRow.VALUE_BYTES_MAX);
    }
  }

  /** Returns a block of a document, which lies in a record of its own or in a pack. */
  public Optional<SignedBlock> find(BlockStore records, DocumentId document, Cid cid) {
    Optional<SignedBlock> own = records.get(cid);
    return own.isPresent() ? own : of(document).get(cid);
  }

  /** Returns the packed blocks of a document: none for nearly all. */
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
      documents.invalidate(document); // it could be read a while ago
      throw new CorruptDataException("a pack of document " + document + " is damaged", e);
    }
  }

  /** Returns the packs of a document in the order of their blocks. */
  private List<Row> rows(DocumentId document) {
    return rows(document, 0, Long.MAX_VALUE);
  }

  /** Returns those that begin with an ord from one on and below another. */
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

  /** Joins the parts of packs as they are scanned. One that is missing shows when it is read. */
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

  /** Returns the next document that has packs, or the first, in the order of their ids. */
  public Optional<DocumentId> documentAfter(Optional<DocumentId> before) {
    List<DocumentId> found = new ArrayList<>();
    byte[] from = before.map(document -> key(document, -1, 0)).orElse(new byte[0]);
    index.scan(
        PACK, new byte[0], from, (key, value) -> !found.add(DocumentId.of(Arrays.copyOf(key, ID))));
    return found.stream().findFirst();
  }

  /** The packs of a document have changed. */
  public void changed(DocumentId document) {
    mayBeAny = true;
    documents.invalidate(document);
    packs.asMap().keySet().removeIf(name -> name.document().equals(document));
  }

  /** Returns what deletes the packs of a document that cannot be read. */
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

  /** Returns what writes a pack. */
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

  /** Returns what deletes a pack. */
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
