package dev.pleach.replica.internal.store;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.Signature;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Batch;
import dev.pleach.port.BlockStore;
import dev.pleach.port.CommitResult;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.ForwardingStore;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.port.StoredBlock;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Lets the engine store and read stubs like any other block. A {@link BlockStore} verifies that a
 * block hashes to its CID, which a stub does not, so stubs are stored as index rows instead.
 * Thread-safe.
 *
 * <p>Table {@code stub}, with sizes in bytes: digest(32) → checksum(8), length of the signature(1),
 * signature, bytes of the stub.
 */
public final class StubStore implements ForwardingStore {
  private static final String TABLE = StoreSchema.Tables.STUBS;
  private static final int CHECKSUM_BYTES = 8;

  private final Store inner;
  private final BlockStore blocks = new BlocksAndStubs();
  private volatile boolean mayHaveStubs;

  public StubStore(Store inner) {
    this.inner = inner;
    this.mayHaveStubs = StoreFormat.mayHaveStubs(inner.states());
  }

  boolean mayHaveStubs() {
    return mayHaveStubs;
  }

  @Override
  public Store inner() {
    return inner;
  }

  @Override
  public BlockStore blocks() {
    return blocks;
  }

  /** Writes a batch. A stub may replace its original if the batch also drops the CID. */
  @Override
  public CommitResult commit(Batch batch) {
    boolean hasStubs = batch.blocks().stream().anyMatch(signed -> signed.block().isStub());
    if (hasStubs || batch.states().stream().anyMatch(StoreFormat::isStubRecord)) {
      mayHaveStubs = true;
    }
    if (!hasStubs && (!mayHaveStubs || batch.dropped().isEmpty())) {
      return inner.commit(batch);
    }
    List<SignedBlock> originals = new ArrayList<>();
    List<IndexRow> rows = new ArrayList<>(batch.indexRows());
    List<StateRecord> states = new ArrayList<>(batch.states());
    batch.dropped().forEach(cid -> rows.add(deletion(cid)));
    for (SignedBlock signed : batch.blocks()) {
      if (signed.block().isStub()) {
        rows.add(IndexRow.put(TABLE, signed.block().cid().digest().bytes(), encode(signed)));
      } else {
        originals.add(signed);
      }
    }
    if (hasStubs) {
      states.add(StoreFormat.stubRecord());
    }
    return inner.commit(new Batch(originals, batch.headMoves(), rows, states, batch.dropped()));
  }

  /** Returns the row that deletes a stub, for a batch that stores its original. */
  static IndexRow deletion(Cid cid) {
    return IndexRow.delete(TABLE, cid.digest().bytes());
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

  private final class BlocksAndStubs implements BlockStore {
    @Override
    public Optional<SignedBlock> get(Cid cid) {
      Optional<SignedBlock> original = inner.blocks().get(cid);
      return original.isPresent() ? original : stubRow(cid).map(row -> decode(cid, row));
    }

    @Override
    public boolean contains(Cid cid) {
      return inner.blocks().contains(cid) || stubRow(cid).isPresent();
    }

    private Optional<byte[]> stubRow(Cid cid) {
      return mayHaveStubs ? inner.indexes().get(TABLE, cid.digest().bytes()) : Optional.empty();
    }

    /** Visits only the originals, because a visitor checks the hash of each record. */
    @Override
    public void forEach(Consumer<? super StoredBlock> visitor) {
      inner.blocks().forEach(visitor);
    }
  }
}
