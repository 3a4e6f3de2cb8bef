package dev.pleach.replica.internal.kernel.event;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import java.util.List;

/** Receives the replacements of blocks by a purge or by the revocation of a purge. */
public interface BlockReplacementListener extends ReplicaListener {
  /** Called before blocks of a document are replaced by their stubs or their originals. */
  default void beforeBlocksReplaced(DocumentId document) {}

  /** Called after blocks were durably replaced by their stubs or their originals. */
  default void blocksReplaced(ScopeId scope, List<Block> before, List<Block> after) {}
}
