package dev.pleach.replica;

import dev.pleach.dag.InternalApi;

/**
 * A {@link ViewFunction} whose view can be read {@linkplain View#at at a snapshot}. A scope has at
 * most one such view that is not a {@link ViewOfView}. That view must have at most one row per
 * document, and must be the source of the others.
 *
 * <p>If a row of a {@code ViewOfView} has changed after a snapshot, the snapshot returns the former
 * key with the former value of the <i>source row</i>. A commit therefore reads one former value per
 * document, however many rows the document has.
 *
 * @hidden
 */
@InternalApi
public interface SnapshotViewFunction extends ViewFunction {
  /**
   * Returns true if the value of a row depends only on the document id and the key. An edit then
   * writes only the rows that the edit adds or removes.
   */
  default boolean hasConstantValues() {
    return false;
  }
}
