package dev.pleach.replica.internal.kernel.scope;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.block.Tip;
import dev.pleach.dag.sync.internal.DocumentView;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.kernel.store.DocumentRows;
import dev.pleach.replica.internal.kernel.store.StoredSignatureBlocks;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Presents a document to the sync protocol by reading directly from the store. */
public final class StoredDocument implements DocumentView {
  private final Store store;
  private final DocumentRows rows;
  private final StoredSignatureBlocks signedDescendants;
  private final DocumentId id;
  private final DocumentRows.Entry entry;
  private final Function<CorruptDataException, RuntimeException> onCorruption;

  /**
   * The most recently read block. It is cached because a block's header is requested before the
   * block is sent.
   */
  private Optional<SignedBlock> lastBlock = Optional.empty();

  /** Creates a view that propagates the store's exception if a block cannot be read. */
  public StoredDocument(
      Store store,
      DocumentRows rows,
      StoredSignatureBlocks signedDescendants,
      DocumentId id,
      DocumentRows.Entry entry) {
    this(store, rows, signedDescendants, id, entry, e -> e);
  }

  /**
   * Creates a view for sync sessions.
   *
   * @param onCorruption returns the exception to throw if the store has corrupt data
   */
  StoredDocument(
      Store store,
      DocumentRows rows,
      StoredSignatureBlocks signedDescendants,
      DocumentId id,
      DocumentRows.Entry entry,
      Function<CorruptDataException, RuntimeException> onCorruption) {
    this.onCorruption = onCorruption;
    this.store = store;
    this.rows = rows;
    this.signedDescendants = signedDescendants;
    this.id = id;
    this.entry = entry;
  }

  @Override
  public DocumentId id() {
    return id;
  }

  @Override
  public DocumentName name() {
    return entry.name();
  }

  @Override
  public Frontier heads() {
    return store.heads().heads(id);
  }

  @Override
  public List<Tip> tips() {
    if (entry.blockCount() == 1) { // most documents; the caller reads that block next
      List<Cid> heads = heads().heads();
      Optional<SignedBlock> only = heads.size() == 1 ? block(heads.get(0)) : Optional.empty();
      if (only.isPresent() && only.get().block().links().isEmpty()) {
        return List.of(only.get().block().tip());
      }
    }
    return rows.tips(id);
  }

  @Override
  public long blockCount() {
    return entry.blockCount();
  }

  @Override
  public boolean known(Cid cid) {
    return block(cid).isPresent() && !signedDescendants.contains(id, cid);
  }

  @Override
  public List<Cid> at(AuthorId author, long seq) {
    try {
      return rows.blocksAt(id, author, seq);
    } catch (CorruptDataException e) {
      throw onCorruption.apply(e);
    }
  }

  @Override
  public List<Cid> vouchers(Cid cid) {
    if (!signedDescendants.mayExist()) {
      return List.of();
    }
    Optional<SignedBlock> end = block(cid).filter(signed -> signed.signature().isEmpty());
    if (end.isEmpty() || signedDescendants.contains(id, cid)) {
      return List.of();
    }
    Block block = end.get().block();
    boolean hasSuccessor =
        at(block.author(), block.seq() + 1).stream()
            .flatMap(next -> block(next).stream())
            .anyMatch(next -> next.block().back().equals(Optional.of(cid)));
    return hasSuccessor
        ? List.of()
        : signedDescendants.finder((_, next) -> block(next)).findChain(block).stream()
            .map(one -> one.block().cid())
            .toList();
  }

  @Override
  public Optional<SignedBlock> block(Cid cid) {
    if (lastBlock.isPresent() && lastBlock.get().block().cid().equals(cid)) {
      return lastBlock;
    }
    try {
      lastBlock = rows.block(id, cid);
      return lastBlock;
    } catch (CorruptDataException e) {
      throw onCorruption.apply(e);
    }
  }
}
