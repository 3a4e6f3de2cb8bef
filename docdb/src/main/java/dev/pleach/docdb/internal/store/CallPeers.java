package dev.pleach.docdb.internal.store;

import dev.pleach.port.PeerId;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The peers that served a partial collection at the start of a call. A call that requests a lease
 * later passes these peers, so that a disconnect in between does not count as being offline.
 */
public record CallPeers(CompletionStage<Set<PeerId>> sources) {
  /** For a call that requests its lease at once, or needs no lease. */
  public static final CallPeers NONE = new CallPeers(CompletableFuture.completedFuture(Set.of()));
}
