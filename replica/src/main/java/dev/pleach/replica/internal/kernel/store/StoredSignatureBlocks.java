package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.SignedBlock;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the signature blocks in a store. A signature block is not part of its document yet,
 * because one of its ancestors is missing. It is stored because it is the only way to authenticate
 * earlier blocks that are part of the document (see {@link SignatureChainFinder}). Almost no store
 * has signature blocks, and lookups in a store without any are skipped. Must be used only on the
 * engine thread.
 */
public final class StoredSignatureBlocks {
  private static final int CANDIDATES_MAX = 16_384;

  private final DocumentRows rows;
  private boolean mayExist;

  /** A superset of the signature blocks, unless the set is full. Null before the first use. */
  private @Nullable Set<BlockKey> candidates;

  public StoredSignatureBlocks(DocumentRows rows) {
    this.rows = rows;
    this.mayExist = rows.hasSignatureBlocks();
  }

  public boolean mayExist() {
    return mayExist;
  }

  /** Returns true if a block is stored only as a signature block. */
  public boolean contains(DocumentId document, Cid cid) {
    return mayContain(document, cid) && rows.isSignatureBlock(document, cid);
  }

  /** Returns false if a block is certainly not a signature block. Needs no query. */
  public boolean mayContain(DocumentId document, Cid cid) {
    return mayExist && (isFull(candidates()) || candidates().contains(new BlockKey(document, cid)));
  }

  private Set<BlockKey> candidates() {
    if (candidates == null) {
      Set<BlockKey> stored = new HashSet<>();
      rows.forEachSignatureBlock((document, cid) -> add(stored, new BlockKey(document, cid)));
      candidates = stored;
    }
    return candidates;
  }

  private static boolean isFull(Set<BlockKey> blocks) {
    return blocks.size() >= CANDIDATES_MAX;
  }

  private static void add(Set<BlockKey> blocks, BlockKey block) {
    if (!isFull(blocks)) {
      blocks.add(block);
    }
  }

  /** Must be called before a signature block is written. */
  public void beforeWrite(BlockKey block) {
    mayExist = true;
    add(candidates(), block);
  }

  /** Records that a signature block has durably become part of its document. */
  public void onAddedToDocument(BlockKey block) {
    if (candidates != null && !isFull(candidates)) {
      candidates.remove(block);
    }
  }

  /** Returns a finder that searches the stored signature blocks. */
  public SignatureChainFinder finder(BiFunction<DocumentId, Cid, Optional<SignedBlock>> blocks) {
    return new SignatureChainFinder(
        block ->
            mayExist
                ? rows.signatureBlocksAfter(block.cid()).stream()
                    .flatMap(cid -> blocks.apply(block.document(), cid).stream())
                : Stream.empty());
  }
}
