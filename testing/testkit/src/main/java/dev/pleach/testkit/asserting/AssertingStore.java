package dev.pleach.testkit.asserting;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.history.internal.BlockColumns;
import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.ForwardingStore;
import dev.pleach.port.HeadMove;
import dev.pleach.port.IndexRow;
import dev.pleach.port.Store;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Wraps a store and checks that its callers keep the block graph consistent. The rules are:
 *
 * <ul>
 *   <li>Every link of a block refers to a block of the same document in the store or in the same
 *       batch, so no block is stored before its parents.
 *   <li>Every head is a block of its document in the store or in the same batch.
 *   <li>No head of the new frontier is a parent or the {@code back} of a block in the batch.
 *   <li>Every new block in the batch is a head of its document or is linked by another new block,
 *       so every block is reachable from the heads.
 *   <li>A dropped block must have been stored, unless the batch deletes the body of a small
 *       document, which may have contained the block. The batch must either write a replacement or
 *       remove a document.
 *   <li>No method is called after {@code close}.
 * </ul>
 *
 * <p>A violation throws {@link AssertionError} before the underlying store is modified. The wrapper
 * is thread-safe if the underlying store is thread-safe.
 */
public final class AssertingStore implements ForwardingStore {
  /** The table with the blocks of small documents (docs/spec/store-format.md). */
  private static final String SMALL_BODIES = "b";

  /** The table with the packs, whose keys start with a document id and an ordinal. */
  private static final String PACKS = "pack";

  private final Store store;

  /** The dropped and the packed blocks, which heads and links may still refer to. */
  private final Map<Cid, Block> dropped = new ConcurrentHashMap<>();

  /** The dropped blocks that were stored in index rows, so that only their CIDs are known. */
  private final Set<Cid> droppedFromRows = ConcurrentHashMap.newKeySet();

  private volatile boolean closed;

  private AssertingStore(Store store) {
    this.store = store;
  }

  /** Wraps a store to check its callers. */
  public static AssertingStore around(Store store) {
    return new AssertingStore(store);
  }

  @Override
  public CommitResult commit(Batch batch) {
    Store open = inner();
    BatchValidator validator = new BatchValidator(batch);
    Map<Cid, Block> nowDropped = validator.dropped();
    validator.run();
    dropped.putAll(nowDropped);
    dropped.putAll(validator.packed);
    return open.commit(batch);
  }

  /** Returns the underlying store, or throws {@link AssertionError} if this store is closed. */
  @Override
  public Store inner() {
    if (closed) {
      throw new AssertionError("the store is used after it was closed");
    }
    return store;
  }

  @Override
  public void close() {
    closed = true;
    store.close();
  }

  /** Checks the rules for one batch. */
  private final class BatchValidator {
    private final Batch batch;
    private final Map<Cid, Block> added = new HashMap<>();
    private final Map<Cid, Block> packed = new HashMap<>();
    private final Set<Cid> linked = new HashSet<>();

    BatchValidator(Batch batch) {
      this.batch = batch;
      for (SignedBlock block : batch.blocks()) {
        added.put(block.block().cid(), block.block());
        linked.addAll(block.block().links());
      }
      if (!batch.headMoves().isEmpty()) {
        readPacks();
      }
    }

    /** Treats the blocks that are stored directly in packs as added blocks. */
    private void readPacks() {
      Map<ByteBuffer, ByteArrayOutputStream> packs = new HashMap<>();
      for (IndexRow row : batch.indexRows()) {
        if (row.index().equals(PACKS) && row.value().isPresent()) {
          packs
              .computeIfAbsent(
                  ByteBuffer.wrap(Arrays.copyOf(row.key(), 40)), _ -> new ByteArrayOutputStream())
              .writeBytes(row.value().get());
        }
      }
      packs.forEach(
          (key, columns) -> {
            byte[] id = new byte[32];
            key.duplicate().get(id);
            DocumentId document = DocumentId.of(id);
            if (batch.headMoves().stream().anyMatch(move -> move.document().equals(document))) {
              BlockColumns.read(document, columns.toByteArray())
                  .forEach(signed -> packed.put(signed.block().cid(), signed.block()));
            }
          });
      added.putAll(packed);
      packed.values().forEach(block -> linked.addAll(block.links()));
    }

    void run() {
      added.values().forEach(this::checkLinks);
      Set<Cid> heads = new HashSet<>();
      for (HeadMove move : batch.headMoves()) {
        move.next().heads().forEach(head -> checkHead(move.document(), head));
        heads.addAll(move.next().heads());
      }
      for (Cid cid : added.keySet()) {
        require(
            heads.contains(cid)
                || linked.contains(cid)
                || store.blocks().contains(cid)
                || batch.dropped().stream().anyMatch(droppedFromRows::contains),
            "block " + cid + " is stored but is not reachable from any head");
      }
    }

    Map<Cid, Block> dropped() {
      Map<Cid, Block> droppedBlocks = new HashMap<>();
      boolean deletesBody =
          batch.indexRows().stream()
              .anyMatch(row -> row.index().equals(SMALL_BODIES) && row.value().isEmpty());
      for (Cid cid : batch.dropped()) {
        if (deletesBody && !store.blocks().contains(cid)) {
          droppedFromRows.add(cid);
          continue;
        }
        droppedBlocks.put(cid, find(cid, "block " + cid + " is dropped but was never stored"));
      }
      require(
          droppedBlocks.isEmpty()
              || !batch.indexRows().isEmpty()
              || batch.headMoves().stream().anyMatch(move -> move.next().isEmpty()),
          "blocks are dropped, but the batch writes no replacement");
      return droppedBlocks;
    }

    private void checkLinks(Block block) {
      for (Cid link : block.links()) {
        if (droppedFromRows.contains(link)) {
          continue;
        }
        Block linkedBlock =
            find(link, "block " + block.cid() + " is stored before its link " + link);
        require(
            linkedBlock.document().equals(block.document()),
            "block " + block.cid() + " links to a block of another document");
      }
    }

    private void checkHead(DocumentId document, Cid head) {
      if (droppedFromRows.contains(head)) {
        return;
      }
      Block block = find(head, "head " + head + " of " + document + " is not stored");
      require(
          block.document().equals(document),
          "head " + head + " is a block of another document, not of " + document);
      require(!linked.contains(head), "head " + head + " is a link of a block of the same batch");
    }

    private Block find(Cid cid, String message) {
      return Optional.ofNullable(added.get(cid))
          .or(() -> store.blocks().get(cid).map(SignedBlock::block))
          .or(() -> Optional.ofNullable(AssertingStore.this.dropped.get(cid)))
          .orElseThrow(() -> new AssertionError(message));
    }
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new AssertionError(message);
    }
  }
}
