package dev.pleach.docdb.internal.catalog;

import dev.pleach.crdt.DeleteOverride;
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
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Decides about the collections that this device has created before it knew all collections of the
 * database. Such a collection is complete if no other device turns out to have created the
 * collection before. Thread-safe.
 */
final class TentativeCollections {
  /** The additional field in the catalogue's entry of such a collection. */
  static final String FIELD = "tentative";

  private TentativeCollections() {}

  /**
   * Decides about a collection once the catalogue is complete.
   *
   * @param drop drops the collection again if the creation has undone a drop
   */
  static CompletionStage<Void> decide(
      Replica replica,
      ScopeId catalogue,
      DocumentId entry,
      ScopeId scope,
      Supplier<CompletionStage<Void>> drop) {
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
                            hasOverriddenDelete(creator, history)
                                ? drop.get()
                                : states.isTentative(scope)
                                        && (isFirstCreator(replica.authorId(), history)
                                            || isOnlyCreator(creator, history))
                                    ? states.setComplete(scope, true)
                                    : CompletableFuture.completedFuture(null))));
  }

  /**
   * Returns true if the entry would be deleted without the creation of an author. Protocol level 1
   * has recorded a drop as a delete, which a concurrent creation overrides.
   */
  private static boolean hasOverriddenDelete(AuthorId author, List<Block> history) {
    var linked =
        history.stream().flatMap(block -> block.links().stream()).collect(Collectors.toSet());
    List<Block> heads = history.stream().filter(block -> !linked.contains(block.cid())).toList();
    List<Block> writes =
        heads.stream().filter(block -> !DeleteOverride.isDelete(Payload.of(block))).toList();
    return heads.size() > 1
        && writes.size() == 1
        && writes.get(0).links().isEmpty()
        && writes.get(0).author().equals(author);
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
