package dev.pleach.replica.internal.store;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.SignedBlock;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * Looks up the signature blocks in a store. A signature block is not part of its document yet,
 * because one of its ancestors is missing. It is stored because it is the only way to authenticate
 * earlier blocks that are part of the document (see {@link SignatureChainFinder}). Almost no store
 * has signature blocks, and lookups in a store without any are skipped. Must be used only on the
 * engine thread.
 */
public final class StoredSignatureBlocks {
  private final DocumentRows rows;
  private boolean mayExist;

  public StoredSignatureBlocks(DocumentRows rows) {
    this.rows = rows;
    this.mayExist = rows.hasSignatureBlocks();
  }

  public boolean mayExist() {
    return mayExist;
  }

  /** Returns true if a block is stored only as a signature block. */
  public boolean contains(DocumentId document, Cid cid) {
    return mayExist && rows.isSignatureBlock(document, cid);
  }

  /** Enables the lookups, because signature blocks are about to be written. */
  public void enableLookups() {
    mayExist = true;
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
