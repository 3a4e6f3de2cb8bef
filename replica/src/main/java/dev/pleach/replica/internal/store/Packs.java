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
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The packs of documents: many blocks in one row, as columns ({@link BlockColumns}), instead of a
 * record and a row each.
 *
 * <p>Table {@code pack}: d(32) ord of the first block(8) → columns. The blocks of a pack follow
 * each other in the order of their ords, without a gap. For the engine's lane alone.
 */
public final class Packs {
  static final String PACK = "pack";

  /** Memory for packs that were read lately, bytes: less where there is little. */
  private static final long PACKS_BYTES_MAX =
      Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 16);

  /** The same for what is known of documents: which blocks are in which pack. */
  private static final long DOCUMENTS_BYTES_MAX = PACKS_BYTES_MAX / 2;

  private static final int ID = 32;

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
   */
  @SuppressWarnings("ArrayRecordComponent") // a row, never compared
  public record Row(long first, byte[] columns) {}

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
    index.scan(
        PACK,
        document.bytes(),
        document.bytes(),
        (key, value) -> {
          long first = ByteBuffer.wrap(key).getLong(ID);
          try {
            Pack pack = new Pack(first, BlockColumns.read(document, value));
            packs.put(new Name(document, first), pack);
            found.add(first, pack);
          } catch (MalformedException e) {
            found.lacksSome();
          }
          return true;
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
      byte[] columns = index.get(PACK, key(document, first)).orElse(new byte[0]);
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
    index.scan(
        PACK,
        document.bytes(),
        key(document, from),
        (key, value) -> {
          long first = ByteBuffer.wrap(key).getLong(ID);
          return first < below && found.add(new Row(first, value));
        });
    return found;
  }

  /** Returns the next document that has packs, or the first, in the order of their ids. */
  public Optional<DocumentId> documentAfter(Optional<DocumentId> before) {
    List<DocumentId> found = new ArrayList<>();
    byte[] from = before.map(document -> key(document, -1)).orElse(new byte[0]);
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
        .map(row -> delete(document, row.first()))
        .toList();
  }

  private static boolean isReadable(DocumentId document, Row row) {
    try {
      return !BlockColumns.read(document, row.columns()).isEmpty();
    } catch (MalformedException e) {
      return false;
    }
  }

  public static IndexRow put(DocumentId document, Row row) {
    return IndexRow.put(PACK, key(document, row.first()), row.columns());
  }

  public static IndexRow delete(DocumentId document, long first) {
    return IndexRow.delete(PACK, key(document, first));
  }

  private static byte[] key(DocumentId document, long first) {
    return ByteBuffer.allocate(ID + Long.BYTES).put(document.bytes()).putLong(first).array();
  }
}
