package dev.pleach.docdb.internal.catalog;

import dev.pleach.crdt.Payload;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.replica.Replica;
import dev.pleach.replica.internal.SyncStates;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Decides about the collections that this device has created before it knew all collections of the
 * database. Such a collection is complete if no other device turns out to have created the
 * collection before. Thread-safe.
 */
final class TentativeCollections {
  /** The additional field in the catalogue's entry of such a collection. */
  static final String FIELD = "tentative";

  private TentativeCollections() {}

  /** Decides about a collection once the catalogue is complete. */
  static CompletionStage<Void> decide(
      Replica replica, ScopeId catalogue, DocumentId entry, ScopeId scope) {
    SyncStates states = replica.internal().syncStates();
    // The first sync renews the author key if this device has deleted its own blocks before.
    // An earlier creation may then have the same former key, so that key must be the only creator.
    AuthorId creator = replica.authorId();
    CompletionStage<Void> known =
        states.isComplete(catalogue)
            ? CompletableFuture.completedFuture(null)
            : replica.awaitInSync(catalogue);
    return known.thenCompose(
        _ ->
            states.trackJoin(
                replica
                    .history(entry)
                    .thenCompose(
                        history ->
                            states.isTentative(scope)
                                    && (isFirstCreator(replica.authorId(), history)
                                        || isOnlyCreator(creator, history))
                                ? states.setComplete(scope, true)
                                : CompletableFuture.completedFuture(null))));
  }

  /**
   * Several new devices may create one collection at once, and would wait for each other, so one
   * creation counts as the first. An entry without the additional field has fewer ops, and so
   * precedes each tentative entry whatever the clocks say.
   */
  private static boolean isFirstCreator(AuthorId self, List<Block> history) {
    return history.stream()
        .filter(block -> block.links().isEmpty())
        .min(
            Comparator.comparingLong((Block block) -> block.fields().opCount())
                .thenComparingLong(block -> Payload.of(block).time().orElse(0))
                .thenComparing(Block::cid))
        .filter(block -> block.author().equals(self))
        .isPresent();
  }

  /**
   * Returns true if the history has exactly one creation, and the author has made that creation.
   */
  private static boolean isOnlyCreator(AuthorId author, List<Block> history) {
    return history.stream()
        .filter(block -> block.links().isEmpty())
        .map(Block::author)
        .toList()
        .equals(List.of(author));
  }
}
