package dev.pleach.replica.internal.kernel.peers;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Frontier;

/**
 * Remembers the document states on which a peer and this replica have agreed over one connection,
 * so that a repeated agreement on the same state is not counted as progress. Must be used only on
 * the engine thread.
 */
public final class AgreedStates {
  /** The number of most recently agreed documents that are remembered. */
  public static final int DOCUMENTS_MAX = 1_024;

  private final Cache<DocumentId, Long> states =
      CacheBuilder.newBuilder().concurrencyLevel(1).maximumSize(DOCUMENTS_MAX).build();

  /**
   * Records an agreement, and returns true if the state differs from the previously agreed state.
   */
  public boolean recordIfChanged(DocumentId document, Frontier heads) {
    long state8 = heads.stateDigest().prefix64();
    Long before = states.getIfPresent(document);
    states.put(document, state8);
    return before == null || before != state8;
  }
}
