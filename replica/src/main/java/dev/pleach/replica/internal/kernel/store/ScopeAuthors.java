package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import dev.pleach.port.IndexStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Lists the authors who have blocks in each collection of a private database, so that a change of
 * rights needs no scan of the other collections. The row of an author is written in the batch of
 * the author's first block, and may outlast the blocks. The row can also cache a {@link
 * ScanResult}, which the author's next block marks as outdated.
 *
 * <p>The authors of a collection are unknown if its blocks are older than the table, or if a row is
 * corrupt, until a scan has {@linkplain #store stored} the authors again. {@code
 * docs/spec/store-format.md} specifies the layout. Must be used only on the engine thread.
 */
public final class ScopeAuthors {
  /** The maximum number of documents in a cached result, which must fit into one row. */
  public static final int RESULT_DOCUMENTS_MAX = 2_000;

  static final String TABLE = StoreSchema.Tables.SCOPE_AUTHORS;

  private static final int ID_BYTES = 32;
  private static final int CACHED_KEYS_MAX = 4_096;
  private static final byte[] EMPTY = {};

  private final LogicalStore store;
  private final IndexStore index;

  /** The keys of stored rows that a further block does not change. */
  private final Set<ByteBuffer> unchangingKeys = new HashSet<>();

  /**
   * The documents that a scan has selected among the documents of one author.
   *
   * @param inputs identifies everything besides the author's blocks on which the selection depends
   * @param sequence the commit sequence number at the end of the scan
   * @param isOutdated true if a block of the author has been stored after the scan
   */
  public record ScanResult(
      Digest inputs, long sequence, boolean isOutdated, List<DocumentId> documents) {}

  ScopeAuthors(LogicalStore store) {
    this.store = store;
    this.index = store.inner().indexes();
  }

  /**
   * Returns the logical row that must be written together with a new tip. Only the blocks of
   * private collections name a state of a member log, and other blocks need no row.
   */
  public static Optional<IndexRow> rowFor(ScopeId scope, Block tip) {
    return tip.fields().authority().isEmpty()
        ? Optional.empty()
        : Optional.of(put(scope, tip.author()));
  }

  private static IndexRow put(ScopeId scope, AuthorId author) {
    return IndexRow.put(TABLE, key(scope, author), EMPTY);
  }

  /** Returns the write that a logical row needs, or empty if the stored row is correct. */
  Optional<IndexRow> translate(IndexRow row) {
    byte[] key = row.key();
    if (unchangingKeys.contains(ByteBuffer.wrap(key))) {
      return Optional.empty();
    }
    try {
      Optional<byte[]> value = index.get(TABLE, key);
      if (value.isEmpty()) {
        return Optional.of(row);
      }
      Optional<ScanResult> current = decode(key, value.get()).filter(one -> !one.isOutdated());
      if (current.isEmpty()) {
        if (unchangingKeys.size() == CACHED_KEYS_MAX) {
          unchangingKeys.clear();
        }
        unchangingKeys.add(ByteBuffer.wrap(key));
      }
      return current.map(
          one -> encode(key, new ScanResult(one.inputs(), one.sequence(), true, one.documents())));
    } catch (CorruptDataException _) {
      return Optional.of(row);
    }
  }

  /** Returns false if the authors of a scope are known, and lack the author of a stored block. */
  public boolean isListed(ScopeId scope, Block block) {
    return rowFor(scope, block).map(row -> index.get(TABLE, row.key()).isPresent()).orElse(true)
        || read(scope).isEmpty();
  }

  /** Must be called if another instance may have written to the store. */
  void invalidate() {
    unchangingKeys.clear();
  }

  /** Returns false only if no matching author has a block in a private collection. */
  public boolean mayHaveBlocks(ScopeId scope, Predicate<AuthorId> authors) {
    return read(scope).map(all -> all.keySet().stream().anyMatch(authors)).orElse(true);
  }

  /**
   * Returns the authors of a private collection with their cached results, or empty if the authors
   * are unknown.
   */
  public Optional<Map<AuthorId, Optional<ScanResult>>> read(ScopeId scope) {
    Map<AuthorId, Optional<ScanResult>> authors = new LinkedHashMap<>();
    long[] scannedAt = {0};
    try {
      index.scan(
          TABLE,
          scope.bytes(),
          scope.bytes(),
          (key, value) -> {
            if (key.length == ID_BYTES) {
              scannedAt[0] = RowReader.checked(TABLE, key, value).fixed(Long.BYTES);
            } else {
              authors.put(authorOf(key), decode(key, value));
            }
            return true;
          });
    } catch (CorruptDataException _) {
      return Optional.empty();
    }
    return Optional.of(authors)
        .filter(_ -> scannedAt[0] >= CommitSequence.read(index).authorsStart());
  }

  /**
   * Stores what a scan has found. Does nothing if the scan may have missed a document.
   *
   * @param sequence the commit sequence number up to which the scan has seen all changes
   * @param authors the rows to replace; must contain all authors if the authors were unknown
   */
  public void store(ScopeId scope, long sequence, Map<AuthorId, Optional<ScanResult>> authors) {
    store.resolveInDoubtCommit();
    if (CommitSequence.read(index).current() != sequence
        || store.smallDocuments().hasSkippedHeader()) {
      return;
    }
    List<IndexRow> rows = new ArrayList<>();
    rows.add(
        new RowWriter(2 * Long.BYTES)
            .fixed(sequence, Long.BYTES)
            .toCheckedRow(TABLE, scope.bytes()));
    authors.forEach(
        (author, result) ->
            rows.add(
                result.map(one -> encode(key(scope, author), one)).orElse(put(scope, author))));
    write(rows);
  }

  /** Deletes the rows of a discarded scope, except for the authors of the remaining documents. */
  public void deleteUnused(ScopeId scope, DocumentRows documents) {
    store.resolveInDoubtCommit();
    Map<ByteBuffer, IndexRow> rows = new LinkedHashMap<>();
    index.scan(
        TABLE,
        scope.bytes(),
        scope.bytes(),
        (key, _) -> rows.put(ByteBuffer.wrap(key), IndexRow.delete(TABLE, key)) == null);
    for (DocumentId document : documents.pageOfScope(scope, EMPTY, Integer.MAX_VALUE)) {
      documents.tips(document).stream()
          .map(tip -> put(scope, tip.author()))
          .forEach(row -> rows.replace(ByteBuffer.wrap(row.key()), row));
    }
    if (!rows.isEmpty()) {
      write(List.copyOf(rows.values()));
    }
  }

  private void write(List<IndexRow> rows) {
    invalidate();
    store.writeUntranslated(rows);
  }

  private static byte[] key(ScopeId scope, AuthorId author) {
    return RowKeys.concat(scope.bytes(), author.bytes());
  }

  private static AuthorId authorOf(byte[] key) {
    return AuthorId.of(Arrays.copyOfRange(key, ID_BYTES, 2 * ID_BYTES));
  }

  private static IndexRow encode(byte[] key, ScanResult result) {
    RowWriter out = new RowWriter((result.documents().size() + 2) * ID_BYTES);
    out.bytes(result.inputs().bytes()).fixed(result.sequence(), Long.BYTES);
    out.fixed(result.isOutdated() ? 1 : 0, 1);
    result.documents().forEach(document -> out.bytes(document.bytes()));
    return out.toCheckedRow(TABLE, key);
  }

  private static Optional<ScanResult> decode(byte[] key, byte[] value) {
    if (value.length == 0) {
      return Optional.empty();
    }
    RowReader in = RowReader.checked(TABLE, key, value);
    Digest inputs = Digest.of(in.bytes(ID_BYTES));
    long sequence = in.fixed(Long.BYTES);
    boolean isOutdated = in.fixed(1) == 1;
    List<DocumentId> documents = new ArrayList<>();
    while (in.hasMore()) {
      documents.add(DocumentId.of(in.bytes(ID_BYTES)));
    }
    return Optional.of(new ScanResult(inputs, sequence, isOutdated, documents));
  }
}
