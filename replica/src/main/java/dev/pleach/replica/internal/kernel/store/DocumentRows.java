package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.block.Tip;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import dev.pleach.port.IndexStore;
import dev.pleach.replica.Conviction;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the {@linkplain LogicalStore logical} rows that describe documents and their blocks, and
 * builds the writes of those rows. In the following layouts, sizes are in bytes, d is the document
 * id, s is the sequence number, and all numbers are big-endian:
 *
 * <ul>
 *   <li>{@code doc}: d(32) → scope(32) root type(1) idHash(32) number of blocks(8) latest
 *       ordinal(8) unused(8) commit sequence number of the last change(8)
 *   <li>{@code scope}: scope(32) d(32) → empty
 *   <li>{@code seq}: d(32) author(32) s(4) digest(32) → ordinal(8), one row per block that is not
 *       in a pack ({@link PackStore})
 *   <li>{@code tip}: d(32) author(32) s(4) digest(32) → ordinal(8), one row per tip
 *   <li>{@code out}: digest(32) → d(32), one row per signature block, which is stored only to
 *       authenticate earlier blocks
 *   <li>{@code outback}: digest(32) digest of the signature block whose {@code back} is this
 *       block(32) → empty
 *   <li>{@code convicted}: d(32) author(32) → empty, or 1 if intended; one row per author who has
 *       forked its chain
 * </ul>
 *
 * <p>The keys of a stub in {@code out} and {@code outback} end with an additional d(32), because a
 * stub can claim the digest of a block in another document.
 *
 * <p>The <i>ordinal</i> of a block is its position in the order in which this store received the
 * document's blocks. The blocks up to any ordinal are therefore an earlier state of the stored
 * document. Ordinals are never sent to peers.
 */
public final class DocumentRows {
  static final String DOC = StoreSchema.Tables.DOCUMENTS;
  static final String SCOPE = StoreSchema.Tables.SCOPE_DOCUMENTS;
  static final String SEQ = StoreSchema.Tables.BLOCK_ORDER;
  static final String TIP = StoreSchema.Tables.TIPS;
  public static final String SIGNATURE_BLOCKS = StoreSchema.Tables.SIGNATURE_BLOCKS;
  static final String SIGNATURE_BLOCKS_BY_BACK = StoreSchema.Tables.SIGNATURE_BLOCKS_BY_BACK;
  static final String FORKS = StoreSchema.Tables.FORKS;

  private static final byte[] EMPTY = {};
  private static final int ID_BYTES = 32;
  private static final int ENTRY_BYTES = ID_BYTES + 1 + ID_BYTES + 4 * Long.BYTES;

  private final IndexStore index;
  private final IndexStore expanded;
  private final PackStore packs;
  private final UnpackedBlocks unpacked;

  /** Whether any author may have forked a chain in this store, or null before the first use. */
  private @Nullable Boolean mayHaveForks;

  public DocumentRows(LogicalStore store) {
    this(store, () -> {});
  }

  DocumentRows(LogicalStore store, Runnable onSummaryRebuilt) {
    this.index = store.indexes();
    this.expanded = store.inner().indexes();
    this.packs = new PackStore(store, onSummaryRebuilt);
    this.unpacked = new UnpackedBlocks(store);
  }

  /** Returns the blocks that are in no pack. */
  public UnpackedBlocks unpacked() {
    return unpacked;
  }

  /** Returns a block of a document, whether the block is unpacked or packed. */
  public Optional<SignedBlock> block(DocumentId document, Cid cid) {
    Optional<SignedBlock> found =
        packs.findInLastUsed(document, cid).or(() -> unpacked.get(document, cid));
    return found.isPresent() ? found : packs.indexOf(document).get(cid);
  }

  /** Returns the packs, which contain the blocks that have no rows of their own. */
  public PackStore packs() {
    return packs;
  }

  /**
   * The stored record of a document.
   *
   * @param blockCount the number of blocks
   * @param ordinal the ordinal of the block that arrived last
   * @param lastChange the {@link CommitSequence} number of the document's last change; 0 if it is
   *     not recorded
   */
  public record Entry(DocumentName name, long blockCount, long ordinal, long lastChange) {}

  /** The author, sequence number and CID of a block, together with the block's ordinal. */
  public record BlockPosition(Tip tip, long ordinal) {}

  public Optional<Entry> entry(DocumentId document) {
    return entry(index, document);
  }

  static Optional<Entry> entry(IndexStore index, DocumentId document) {
    return index.get(DOC, document.bytes()).map(DocumentRows::readEntry);
  }

  public static IndexRow putEntry(DocumentId document, Entry entry) {
    byte[] value =
        ByteBuffer.allocate(ENTRY_BYTES)
            .put(entry.name().scope().bytes())
            .put((byte) entry.name().rootType())
            .put(entry.name().idHash().bytes())
            .putLong(entry.blockCount())
            .putLong(entry.ordinal())
            .putLong(0) // This field is unused.
            .putLong(entry.lastChange())
            .array();
    return IndexRow.put(DOC, document.bytes(), value);
  }

  /**
   * Decodes the value of a row of the table {@code doc}.
   *
   * @throws CorruptDataException if the value has a wrong length
   */
  public static Entry readEntry(byte[] value) {
    if (value.length != ENTRY_BYTES) {
      throw new CorruptDataException("a row of the table '" + DOC + "' is corrupt");
    }
    ByteBuffer in = ByteBuffer.wrap(value);
    ScopeId scope = ScopeId.of(readBytes(in, ID_BYTES));
    int rootType = in.get() & 0xff;
    DocumentName name = new DocumentName(scope, rootType, Digest.of(readBytes(in, ID_BYTES)));
    long blockCount = in.getLong();
    long ordinal = in.getLong();
    in.getLong();
    return new Entry(name, blockCount, ordinal, in.getLong());
  }

  public static IndexRow putScopeDocument(ScopeId scope, DocumentId document) {
    return IndexRow.put(SCOPE, RowKeys.concat(scope.bytes(), document.bytes()), EMPTY);
  }

  /** Returns the deletions of a document's record and scope row. The blocks are not affected. */
  public static List<IndexRow> deleteEntry(DocumentId document, ScopeId scope) {
    return List.of(
        IndexRow.delete(DOC, document.bytes()),
        IndexRow.delete(SCOPE, RowKeys.concat(scope.bytes(), document.bytes())));
  }

  /** Visits the documents of a scope in id order, starting at {@code from}. */
  public void forEachOfScope(ScopeId scope, byte[] from, BiPredicate<DocumentId, byte[]> visitor) {
    forEachOfScope(index, scope, from, visitor);
  }

  static void forEachOfScope(
      IndexStore index, ScopeId scope, byte[] from, BiPredicate<DocumentId, byte[]> visitor) {
    index.scan(
        SCOPE,
        scope.bytes(),
        RowKeys.concat(scope.bytes(), from),
        (key, value) -> visitor.test(DocumentId.of(slice(key, ID_BYTES, ID_BYTES)), value));
  }

  /** Returns at most {@code limit} documents of a scope, starting at {@code from}. */
  public List<DocumentId> pageOfScope(ScopeId scope, byte[] from, int limit) {
    List<DocumentId> page = new ArrayList<>();
    forEachOfScope(
        scope,
        from,
        (document, _) -> {
          page.add(document);
          return page.size() < limit;
        });
    return page;
  }

  public boolean isInScope(ScopeId scope, DocumentId document) {
    return index.get(SCOPE, RowKeys.concat(scope.bytes(), document.bytes())).isPresent();
  }

  public void forEachEntry(BiConsumer<DocumentId, Entry> visitor) {
    forEachEntry(
        EMPTY,
        (document, entry) -> {
          visitor.accept(document, entry);
          return true;
        });
  }

  /** Visits documents in id order, starting at {@code from}, until the visitor returns false. */
  public void forEachEntry(byte[] from, BiPredicate<DocumentId, Entry> visitor) {
    index.scan(
        DOC, EMPTY, from, (key, value) -> visitor.test(DocumentId.of(key), readEntry(value)));
  }

  /**
   * Visits documents like {@link #forEachEntry(byte[], BiPredicate)}, but omits the small
   * documents. A long history or a purge record is never a small document.
   */
  public void forEachExpandedEntry(byte[] from, BiPredicate<DocumentId, Entry> visitor) {
    expanded.scan(
        DOC, EMPTY, from, (key, value) -> visitor.test(DocumentId.of(key), readEntry(value)));
  }

  /** Visits the listed documents of all scopes. */
  public void forEachScopeDocument(BiConsumer<ScopeId, DocumentId> visitor) {
    index.scan(
        SCOPE,
        EMPTY,
        EMPTY,
        (key, _) -> {
          visitor.accept(
              ScopeId.of(slice(key, 0, ID_BYTES)), DocumentId.of(slice(key, ID_BYTES, ID_BYTES)));
          return true;
        });
  }

  public static IndexRow putSeq(Block block, long ordinal) {
    return IndexRow.put(SEQ, blockKey(block.tip(), block.document()), encodeOrdinal(ordinal));
  }

  public static IndexRow putTip(DocumentId document, Tip tip, long ordinal) {
    return IndexRow.put(TIP, blockKey(tip, document), encodeOrdinal(ordinal));
  }

  public static List<IndexRow> putSignatureBlock(Block block) {
    return signatureRows(block, block.isStub(), true);
  }

  /**
   * Returns the deletions of the rows that mark a block, its stub or its original as a signature
   * block.
   */
  public List<IndexRow> deleteSignatureBlock(Block block) {
    List<IndexRow> rows = new ArrayList<>();
    if (isSignatureOriginal(block.document(), block.cid())) {
      rows.addAll(signatureRows(block, false, false));
    }
    if (isSignatureStub(block.document(), block.cid())) {
      rows.addAll(signatureRows(block, true, false));
    }
    return rows;
  }

  private static List<IndexRow> signatureRows(Block block, boolean isStub, boolean isPut) {
    byte[] document = block.document().bytes();
    byte[] key = RowKeys.concat(block.cid().digest().bytes(), isStub ? document : EMPTY);
    List<IndexRow> rows = new ArrayList<>();
    rows.add(new IndexRow(SIGNATURE_BLOCKS, key, isPut ? Optional.of(document) : Optional.empty()));
    block
        .back()
        .map(back -> RowKeys.concat(back.digest().bytes(), key))
        .ifPresent(
            backKey ->
                rows.add(
                    new IndexRow(
                        SIGNATURE_BLOCKS_BY_BACK,
                        backKey,
                        isPut ? Optional.of(EMPTY) : Optional.empty())));
    return rows;
  }

  /** Returns true if a block of a document is stored only as a signature block. */
  boolean isSignatureBlock(DocumentId document, Cid cid) {
    return isSignatureOriginal(document, cid) || isSignatureStub(document, cid);
  }

  private boolean isSignatureOriginal(DocumentId document, Cid cid) {
    return index
        .get(SIGNATURE_BLOCKS, cid.digest().bytes())
        .filter(owner -> Arrays.equals(owner, document.bytes()))
        .isPresent();
  }

  private boolean isSignatureStub(DocumentId document, Cid cid) {
    return unpacked.mayHaveStubs()
        && index
            .get(SIGNATURE_BLOCKS, RowKeys.concat(cid.digest().bytes(), document.bytes()))
            .isPresent();
  }

  /** Visits all signature blocks, each with its document. */
  public void forEachSignatureBlock(BiConsumer<DocumentId, Cid> visitor) {
    index.scan(
        SIGNATURE_BLOCKS,
        EMPTY,
        EMPTY,
        (key, value) -> {
          visitor.accept(DocumentId.of(value), Cid.ofBlock(Digest.of(slice(key, 0, ID_BYTES))));
          return true;
        });
  }

  boolean hasSignatureBlocks() {
    return hasRow(SIGNATURE_BLOCKS, EMPTY);
  }

  private boolean hasRow(String table, byte[] prefix) {
    List<byte[]> first = new ArrayList<>();
    index.scan(
        table,
        prefix,
        prefix,
        (key, _) -> {
          first.add(key);
          return false;
        });
    return !first.isEmpty();
  }

  /**
   * Returns true if a document contains a block of an author. Reads only one row, because an author
   * may have any number of forks.
   */
  public boolean hasTip(DocumentId document, AuthorId author) {
    return hasRow(TIP, RowKeys.concat(document.bytes(), author.bytes()));
  }

  public static IndexRow putForked(Conviction fork) {
    byte[] key = RowKeys.concat(fork.document().bytes(), fork.author().bytes());
    return IndexRow.put(FORKS, key, EMPTY);
  }

  /** Returns the row of a fork that {@link #isForked} and {@link #forEachForked} omit. */
  public static IndexRow putIntendedFork(Conviction fork) {
    return IndexRow.put(FORKS, putForked(fork).key(), new byte[] {1});
  }

  /** Must be called before a row of {@link #putForked} is written. */
  public void onForkAdded() {
    mayHaveForks = true;
  }

  private boolean mayHaveForks() {
    if (mayHaveForks == null) {
      mayHaveForks = hasRow(FORKS, EMPTY);
    }
    return mayHaveForks;
  }

  public boolean isForked(DocumentId document, AuthorId author) {
    return index
        .get(FORKS, RowKeys.concat(document.bytes(), author.bytes()))
        .filter(value -> value.length == 0)
        .isPresent();
  }

  /** Returns the deletions of a document's fork rows. */
  public List<IndexRow> deleteForked(DocumentId document) {
    List<IndexRow> found = new ArrayList<>();
    byte[] prefix = document.bytes();
    index.scan(FORKS, prefix, prefix, (key, _) -> found.add(IndexRow.delete(FORKS, key)));
    return found;
  }

  /** Visits the authors who have forked their chains, with one entry per document and author. */
  public void forEachForked(Consumer<Conviction> visitor) {
    index.scan(
        FORKS,
        EMPTY,
        EMPTY,
        (key, value) -> {
          DocumentId document = DocumentId.of(slice(key, 0, ID_BYTES));
          if (value.length == 0) {
            visitor.accept(new Conviction(document, AuthorId.of(slice(key, ID_BYTES, ID_BYTES))));
          }
          return true;
        });
  }

  private static byte[] encodeOrdinal(long ordinal) {
    return ByteBuffer.allocate(Long.BYTES).putLong(ordinal).array();
  }

  public static IndexRow deleteTip(DocumentId document, Tip tip) {
    return IndexRow.delete(TIP, blockKey(tip, document));
  }

  /** Returns the signature blocks of all documents whose {@code back} is the given CID. */
  List<Cid> signatureBlocksAfter(Cid back) {
    List<Cid> found = new ArrayList<>();
    byte[] prefix = back.digest().bytes();
    index.scan(
        SIGNATURE_BLOCKS_BY_BACK,
        prefix,
        prefix,
        (key, _) -> found.add(Cid.ofBlock(Digest.of(slice(key, ID_BYTES, ID_BYTES)))));
    return found;
  }

  /**
   * Returns an author's blocks with a sequence number. There is more than one block if the author
   * has forked its chain.
   */
  public List<Cid> blocksAt(DocumentId document, AuthorId author, long seq) {
    return positionsAt(document, author, seq).stream()
        .map(position -> position.tip().cid())
        .toList();
  }

  /** Returns the blocks of {@link #blocksAt} with their ordinals. */
  public List<BlockPosition> positionsAt(DocumentId document, AuthorId author, long seq) {
    List<BlockPosition> packed = packs.indexOf(document).positionsOf(author, seq, seq + 1);
    if (!packed.isEmpty() && !mayHaveForks()) {
      return packed;
    }
    List<BlockPosition> found = scanPositions(SEQ, seqKey(document, author, seq));
    found.addAll(packed);
    return found;
  }

  private static byte[] seqKey(DocumentId document, AuthorId author, long seq) {
    return ByteBuffer.allocate(2 * ID_BYTES + 4)
        .put(document.bytes())
        .put(author.bytes())
        .putInt((int) seq)
        .array();
  }

  public boolean isTip(DocumentId document, Tip tip) {
    return index.get(TIP, blockKey(tip, document)).isPresent();
  }

  public List<Tip> tips(DocumentId document) {
    return scanBlocks(TIP, document.bytes());
  }

  /** Returns the author, sequence number and CID of every block of a document. */
  public List<Tip> allBlocks(DocumentId document) {
    List<Tip> found = scanBlocks(SEQ, document.bytes());
    packs.indexOf(document).positions().forEach(position -> found.add(position.tip()));
    return found;
  }

  /** Returns the blocks of a document that are not in a pack, in the order of their arrival. */
  public List<BlockPosition> unpackedBlocks(DocumentId document) {
    List<BlockPosition> found = scanPositions(SEQ, document.bytes());
    found.sort(Comparator.comparingLong(BlockPosition::ordinal));
    return found;
  }

  /** Returns true if a block is part of its document and is not in a pack. */
  public boolean isUnpacked(DocumentId document, Tip tip) {
    return index.get(SEQ, blockKey(tip, document)).isPresent();
  }

  public static IndexRow deleteSeq(DocumentId document, Tip tip) {
    return IndexRow.delete(SEQ, blockKey(tip, document));
  }

  private List<Tip> scanBlocks(String table, byte[] prefix) {
    List<Tip> found = new ArrayList<>();
    index.scan(table, prefix, prefix, (key, _) -> found.add(readBlockKey(key)));
    return found;
  }

  private List<BlockPosition> scanPositions(String table, byte[] prefix) {
    List<BlockPosition> found = new ArrayList<>();
    index.scan(table, prefix, prefix, (key, value) -> found.add(readPosition(key, value)));
    return found;
  }

  /** Decodes a row of the table {@code seq} or {@code tip}. */
  public static BlockPosition readPosition(byte[] key, byte[] value) {
    return new BlockPosition(readBlockKey(key), ByteBuffer.wrap(value).getLong());
  }

  private static byte[] blockKey(Tip tip, DocumentId document) {
    return ByteBuffer.allocate(3 * ID_BYTES + 4)
        .put(document.bytes())
        .put(tip.author().bytes())
        .putInt((int) tip.seq())
        .put(tip.cid().digest().bytes())
        .array();
  }

  /**
   * Returns the CID at the end of a key of the table {@code seq}, or of a key with the same layout.
   */
  public static Cid cidOfBlockKey(byte[] key) {
    return readBlockKey(key).cid();
  }

  private static Tip readBlockKey(byte[] key) {
    ByteBuffer in = ByteBuffer.wrap(key).position(ID_BYTES);
    AuthorId author = AuthorId.of(readBytes(in, ID_BYTES));
    long seq = in.getInt() & 0xffff_ffffL;
    return new Tip(author, seq, Cid.ofBlock(Digest.of(readBytes(in, ID_BYTES))));
  }

  private static byte[] readBytes(ByteBuffer in, int length) {
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }

  private static byte[] slice(byte[] bytes, int from, int length) {
    byte[] part = new byte[length];
    System.arraycopy(bytes, from, part, 0, length);
    return part;
  }

  /**
   * Returns the length of an author's longest chain in a document, or 0 if the author has no block.
   */
  public long seq(DocumentId document, AuthorId author) {
    long seq = 0;
    for (Tip tip : tips(document)) {
      seq = tip.author().equals(author) ? Math.max(seq, tip.seq()) : seq;
    }
    return seq;
  }

  /**
   * Returns a sequence number above which an author's original block cannot have the CID of a block
   * in the document. Reads at most two rows.
   */
  public long seqBound(DocumentId document, AuthorId author) {
    if (unpacked.mayHaveStubs()) {
      return Long.MAX_VALUE; // A stub can claim any CID.
    }
    List<Tip> tips = new ArrayList<>(2);
    byte[] prefix = RowKeys.concat(document.bytes(), author.bytes());
    index.scan(TIP, prefix, prefix, (key, _) -> tips.add(readBlockKey(key)) && tips.size() < 2);
    return switch (tips.size()) {
      case 0 -> 0;
      case 1 -> tips.get(0).seq();
      default -> Long.MAX_VALUE;
    };
  }
}
