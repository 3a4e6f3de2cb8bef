package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.crdt.ContainerRef;
import dev.pleach.crdt.DeleteOverride;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.block.Block;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.internal.kernel.access.ScopeAccess;
import dev.pleach.replica.internal.kernel.scope.HistoryReader;
import dev.pleach.replica.internal.kernel.store.BlockReader;
import java.util.List;
import java.util.Optional;

/** Creates the block that restores a deleted document. Must be used only on the engine thread. */
record DocumentRestorer(CachedDocument document, HistoryReader histories, ScopeAccess access) {
  /**
   * Returns the block, or empty if the undo must write a copy or needs no block. The document is
   * not changed.
   *
   * @throws IllegalArgumentException if the restored document would lack purged values
   */
  @SuppressWarnings("ReferenceEquality") // PUBLIC is a singleton.
  Optional<Block> createBlock(DeleteOverride override, AuthorId author, byte[] note) {
    BlockReader stored = histories.local().blocks();
    // No edit is revoked in a public database.
    if (!stored.contains(document.id(), override.delete())
        || (override.isRedundant() && access == ScopeAccess.PUBLIC)) {
      return Optional.empty();
    }
    Block plaintext =
        override.toBlock(author, cid -> stored.require(document.id(), cid).block(), note);
    if (lacksPurgedValues(override, plaintext)) {
      if (override.isRedundant()) {
        return Optional.empty();
      }
      throw new IllegalArgumentException(
          "the delete of document "
              + document.id()
              + " cannot be undone, because some of its values were purged; insert the wanted values"
              + " instead, and discard the step of an undo manager with skipUndo() or skipRedo()");
    }
    return Optional.of(access.encrypt(plaintext)).filter(this::isAllowed);
  }

  private boolean lacksPurgedValues(DeleteOverride override, Block plaintext) {
    if (!histories.local().mayHaveStubs()) {
      return false;
    }
    CachedDocument restored = document.copy();
    restored.merge(List.of(plaintext));
    // The restored state also differs if concurrent edits return, which is no reason to refuse.
    return override.lacksPurgedValues(restored.state())
        && override.lacksPurgedValues(document.stateBefore(override.delete()));
  }

  /**
   * The block writes no field, so rules cannot check the restored content. The author must
   * therefore also be allowed to delete the whole document.
   */
  private boolean isAllowed(Block block) {
    Payload clear = Payload.of(List.of(Op.plain(OpKind.CLEAR, ContainerRef.ROOT)));
    Block delete =
        Block.append(
            block.author(),
            document.id(),
            Optional.of(block),
            List.of(),
            clear.opCount(),
            clear.bytes());
    try {
      access.requireAllowedByRules(List.of(block, access.encrypt(delete)), Optional.empty());
      return true;
    } catch (NotAllowedException _) {
      return false;
    }
  }
}
