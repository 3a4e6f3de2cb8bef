package dev.pleach.adapter.inmem;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Batch;
import dev.pleach.port.BlockStore;
import dev.pleach.port.CommitResult;
import dev.pleach.port.HeadMove;
import dev.pleach.port.HeadStore;
import dev.pleach.port.IndexStore;
import dev.pleach.port.StateStore;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.port.StoredBlock;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * An in-memory store that provides every guarantee of {@link Store} except durability. The data
 * lasts as long as this object. The store is intended for tests, experiments and peers that should
 * not persist data.
 *
 * <p>Blocks are in a concurrent map. Heads, index rows and states form one immutable value ({@link
 * Tables}), which a commit replaces atomically after it has added the blocks. As a result, a read
 * sees a consistent snapshot without locking, a visitor may call the store, and no head is visible
 * before its block.
 *
 * <p>Reads never block, and commits run one at a time. Memory use is limited only by the heap.
 */
public final class InMemStore implements Store {
  private final Map<Cid, SignedBlock> blocks = new ConcurrentHashMap<>();
  private final BlockStore blockReader = new Blocks();
  private final TableReader tableReader = new TableReader(this::tables);
  private volatile Tables tables = Tables.EMPTY;
  private volatile boolean closed;

  private InMemStore() {}

  /** Returns an empty store. */
  public static InMemStore create() {
    return new InMemStore();
  }

  @Override
  public synchronized CommitResult commit(Batch batch) {
    checkOpen();
    Tables current = tables;
    for (HeadMove move : batch.headMoves()) {
      Frontier actual = current.heads(move.document());
      if (!actual.equals(move.expected())) {
        return new CommitResult.HeadsMoved(move.document(), actual);
      }
    }
    for (SignedBlock block : batch.blocks()) {
      blocks.merge(block.block().cid(), block, InMemStore::keepSignature);
    }
    tables = current.with(batch);
    batch
        .dropped()
        .forEach(
            blocks
                ::remove); // Remove the blocks only after the rows that now contain their data are
    // visible.
    return new CommitResult.Committed();
  }

  private static SignedBlock keepSignature(SignedBlock old, SignedBlock added) {
    return old.signature().isPresent() ? old : added;
  }

  private Tables tables() {
    checkOpen();
    return tables;
  }

  private void checkOpen() {
    if (closed) {
      throw new StoreException("the in-memory store is closed");
    }
  }

  @Override
  public BlockStore blocks() {
    return blockReader;
  }

  @Override
  public HeadStore heads() {
    return tableReader.heads();
  }

  @Override
  public IndexStore indexes() {
    return tableReader.indexes();
  }

  @Override
  public StateStore states() {
    return tableReader.states();
  }

  /** Closes the store and discards all data. */
  @Override
  public synchronized void close() {
    closed = true;
    tables = Tables.EMPTY;
    blocks.clear();
  }

  private final class Blocks implements BlockStore {
    @Override
    public Optional<SignedBlock> get(Cid cid) {
      checkOpen();
      return Optional.ofNullable(blocks.get(cid));
    }

    @Override
    public boolean contains(Cid cid) {
      checkOpen();
      return blocks.containsKey(cid);
    }

    @Override
    public void forEach(Consumer<? super StoredBlock> visitor) {
      checkOpen();
      blocks.forEach(
          (cid, block) ->
              visitor.accept(new StoredBlock(cid, block.block().bytes(), block.signature())));
    }
  }
}
