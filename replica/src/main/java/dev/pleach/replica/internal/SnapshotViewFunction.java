package dev.pleach.replica.internal;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import dev.pleach.replica.View;
import dev.pleach.replica.ViewFunction;
import dev.pleach.replica.ViewOfView;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A {@link ViewFunction} whose view can be read {@linkplain View#at at a snapshot}. A scope has at
 * most one such view that is not a {@link ViewOfView}. That view must have at most one row per
 * document, and must be the source of the others.
 *
 * <p>If a row of a {@code ViewOfView} has changed after a snapshot, the snapshot returns the former
 * key with an empty value, or with a former value of the <i>source row</i> if the view has
 * {@linkplain #hasConstantValues constant values}. A commit therefore reads one former value per
 * document, however many rows the document has. All rows of one document in a {@code ViewOfView}
 * must have the same value.
 */
public interface SnapshotViewFunction extends ViewFunction {
  /**
   * Returns true if the value of a row depends only on the document id and the key. An edit then
   * writes only the rows that the edit adds or removes.
   */
  default boolean hasConstantValues() {
    return false;
  }

  /**
   * Returns a hash of all that the rows of a document depend on, if deriving the rows is expensive.
   * An edit that keeps the hash may skip the view.
   */
  default Optional<Digest> hashInputs(
      DocumentId document, DocumentSnapshot state, Supplier<List<Block>> history) {
    return Optional.empty();
  }
}
