package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Signature;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Batch;
import dev.pleach.port.BlockStore;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Reads the blocks that are in no pack, and builds their writes. An original is a record of the
 * {@link BlockStore}, which verifies that a block hashes to its CID. A stub does not, so a stub is
 * an index row. A stub can claim any CID, so each lookup and each deletion is limited to one
 * document. Must be used only on the engine thread.
 *
 * <p>Table {@code stub}, with sizes in bytes: document id(32) digest(32) → checksum(8), length of
 * the signature(1), signature, bytes of the stub.
 */
public final class UnpackedBlocks {
  private static final String TABLE = StoreSchema.Tables.STUBS;
  private static final int ID_BYTES = 32;
  private static final int CHECKSUM_BYTES = 8;

  private final LogicalStore store;
  private boolean mayHaveStubs;

  UnpackedBlocks(LogicalStore store) {
    this.store = store;
    this.mayHaveStubs = store.states().get(StoreSchema.Records.HAS_STUBS).isPresent();
  }

  /** Returns false if the store has never contained a stub. */
  boolean mayHaveStubs() {
    return mayHaveStubs;
  }

  /**
   * Returns an original or a stub of a document.
   *
   * @throws CorruptDataException if the block is unreadable
   */
  public Optional<SignedBlock> get(DocumentId document, Cid cid) {
    Optional<SignedBlock> original;
    try {
      original = original(document, cid);
    } catch (CorruptDataException e) {
      // The corrupt record may belong to another document.
      return Optional.of(decode(cid, stubRow(document, cid).orElseThrow(() -> e)));
    }
    return original.isPresent() ? original : stubRow(document, cid).map(row -> decode(cid, row));
  }

  /** Returns true if a block of a document is stored, even if the block is unreadable. */
  boolean contains(DocumentId document, Cid cid) {
    try {
      return original(document, cid).isPresent() || stubRow(document, cid).isPresent();
    } catch (CorruptDataException _) {
      return store.inner().blocks().contains(cid);
    }
  }

  private Optional<SignedBlock> original(DocumentId document, Cid cid) {
    return store.block(document, cid);
  }

  private Optional<byte[]> stubRow(DocumentId document, Cid cid) {
    return mayHaveStubs ? store.indexes().get(TABLE, key(document, cid)) : Optional.empty();
  }

  /** Returns the document of an original that has a record of its own. */
  public Optional<DocumentId> documentOfOriginal(Cid cid) {
    return store.inner().blocks().get(cid).map(signed -> signed.block().document());
  }

  /** Returns true for a small document whose blocks are unreadable. */
  boolean hasUnreadableBody(DocumentId document) {
    SmallDocumentReader small = store.smallDocuments();
    return small.find(document).filter(header -> small.body(header).isEmpty()).isPresent();
  }

  /** Visits the blocks of the small documents that were recently written or read. */
  public void forEachRecentSmallBlock(Consumer<SignedBlock> visitor) {
    store.smallDocuments().cache().forEachBlock(visitor);
  }

  /**
   * Returns a function that visits the CIDs of the next small document at each call, and returns
   * false after the last document.
   */
  public BooleanSupplier smallDocumentScan(BiConsumer<DocumentId, Cid> visitor) {
    SmallDocumentReader small = store.smallDocuments();
    Iterator<SmallDocument> documents = small.inStoredOrder();
    return () -> {
      if (!documents.hasNext()) {
        return false;
      }
      SmallDocument next = documents.next();
      if (next.tips().size() == next.entry().blockCount()) {
        next.tips().forEach(position -> visitor.accept(next.id(), position.tip().cid()));
      } else {
        small.body(next).forEach(signed -> visitor.accept(next.id(), signed.block().cid()));
      }
      return true;
    };
  }

  /** Returns at most {@code max} stubs of all documents that follow a stub, or the first stubs. */
  public List<BlockKey> stubsAfter(Optional<BlockKey> before, int max) {
    List<BlockKey> found = new ArrayList<>();
    if (mayHaveStubs) {
      byte[] from =
          before
              .map(stub -> Arrays.copyOf(key(stub.document(), stub.cid()), 2 * ID_BYTES + 1))
              .orElse(new byte[0]);
      store
          .indexes()
          .scan(
              TABLE, new byte[0], from, (key, _) -> found.add(readKey(key)) && found.size() < max);
    }
    return found;
  }

  /** Returns the batch that stores blocks. */
  public Batch put(Collection<SignedBlock> blocks) {
    List<SignedBlock> originals = new ArrayList<>();
    List<IndexRow> rows = new ArrayList<>();
    for (SignedBlock signed : blocks) {
      Block block = signed.block();
      if (block.isStub()) {
        rows.add(IndexRow.put(TABLE, key(block.document(), block.cid()), encode(signed)));
      } else {
        originals.add(signed);
      }
    }
    return new Batch(
        originals, List.of(), rows, rows.isEmpty() ? List.of() : List.of(enableStubs()));
  }

  /** Enables the lookups of stubs, and returns the record for a batch that stores a stub. */
  StateRecord enableStubs() {
    mayHaveStubs = true;
    return StateRecord.put(StoreSchema.Records.HAS_STUBS, new byte[] {1});
  }

  /**
   * Returns the batch that stores blocks, and deletes the original or the stub that each block
   * replaces.
   */
  Batch replace(DocumentId document, Collection<SignedBlock> blocks) {
    List<Cid> oldStubs = new ArrayList<>();
    List<Cid> oldOriginals = new ArrayList<>();
    for (SignedBlock signed : blocks) {
      Cid cid = signed.block().cid();
      if (!signed.block().isStub()) {
        oldStubs.add(cid);
      } else if (hasRecord(document, cid)) {
        oldOriginals.add(cid);
      }
    }
    return Batch.of(List.of(deletion(document, oldStubs, oldOriginals), put(blocks)));
  }

  /** Returns the batch that deletes blocks of a document, which may be unreadable. */
  public Batch delete(DocumentId document, List<Cid> cids) {
    return deletion(
        document,
        cids,
        mayHaveStubs ? cids.stream().filter(cid -> hasRecord(document, cid)).toList() : cids);
  }

  /** Returns the batch that deletes blocks that the caller has read from a document. */
  public Batch deleteRead(DocumentId document, List<SignedBlock> blocks) {
    return deletion(
        document,
        blocks.stream().map(signed -> signed.block().cid()).toList(),
        blocks.stream()
            .map(SignedBlock::block)
            .filter(block -> !block.isStub())
            .map(Block::cid)
            .toList());
  }

  private Batch deletion(DocumentId document, List<Cid> stubs, List<Cid> originals) {
    List<IndexRow> rows =
        mayHaveStubs
            ? stubs.stream().map(cid -> IndexRow.delete(TABLE, key(document, cid))).toList()
            : List.of();
    return new Batch(List.of(), List.of(), rows, List.of(), originals);
  }

  /** Returns true if the record with a CID exists and belongs to a document. */
  private boolean hasRecord(DocumentId document, Cid cid) {
    try {
      return original(document, cid).isPresent();
    } catch (CorruptDataException _) {
      return stubRow(document, cid).isEmpty();
    }
  }

  /** Returns a key of the table {@code stub}. */
  public static byte[] key(DocumentId document, Cid cid) {
    return ByteBuffer.allocate(2 * ID_BYTES)
        .put(document.bytes())
        .put(cid.digest().bytes())
        .array();
  }

  /** Decodes a key of the table {@code stub}. */
  public static BlockKey readKey(byte[] key) {
    return new BlockKey(
        DocumentId.of(Arrays.copyOf(key, ID_BYTES)),
        Cid.ofBlock(Digest.of(Arrays.copyOfRange(key, ID_BYTES, key.length))));
  }

  private static byte[] encode(SignedBlock stub) {
    byte[] signature = stub.signature().map(Signature::bytes).orElse(new byte[0]);
    ByteBuffer out =
        ByteBuffer.allocate(CHECKSUM_BYTES + 1 + signature.length + stub.block().length());
    out.putLong(0).put((byte) signature.length).put(signature).put(stub.block().bytes());
    return out.putLong(0, checksum(out.array())).array();
  }

  private static long checksum(byte[] row) {
    return Digest.sha256(Arrays.copyOfRange(row, CHECKSUM_BYTES, row.length)).prefix64();
  }

  /** Decodes a row of the table {@code stub}. */
  public static SignedBlock decode(Cid cid, byte[] row) {
    if (row.length <= CHECKSUM_BYTES || ByteBuffer.wrap(row).getLong() != checksum(row)) {
      throw new CorruptDataException("the stub of block " + cid + " is corrupt");
    }
    int signatureEnd = CHECKSUM_BYTES + 1 + row[CHECKSUM_BYTES];
    byte[] signature = Arrays.copyOfRange(row, CHECKSUM_BYTES + 1, signatureEnd);
    Block stub = Block.decode(Arrays.copyOfRange(row, signatureEnd, row.length)).orThrow();
    return new SignedBlock(
        stub.resolveStub(),
        signature.length == 0 ? Optional.empty() : Optional.of(Signature.of(signature)));
  }
}
