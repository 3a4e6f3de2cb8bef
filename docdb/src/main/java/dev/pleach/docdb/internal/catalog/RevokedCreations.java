package dev.pleach.docdb.internal.catalog;

import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.MemberState;
import dev.pleach.dag.member.Seen;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.replica.Changes;
import dev.pleach.replica.MembersHandle;
import dev.pleach.replica.Position;
import dev.pleach.replica.Replica;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Lists a collection again if its creation is revoked although the collection contains valid
 * writes. Must be used only on the engine thread.
 */
final class RevokedCreations {
  private static final int DOCUMENTS_PER_TASK = 64;
  private static final Duration CATALOGUE_TIMEOUT = Duration.ofSeconds(10);

  private final Replica replica;
  private final EngineInvoker executor;
  private final Catalogue catalogue;

  RevokedCreations(Replica replica, EngineInvoker executor, Catalogue catalogue) {
    this.replica = replica;
    this.executor = executor;
    this.catalogue = catalogue;
  }

  /** Returns true if nobody has dropped or erased a collection that is no longer listed. */
  boolean isRevoked(String name) {
    List<Block> history = catalogue.database().isPrivate() ? entryHistory(name) : List.of();
    // The block of a drop links to a creation.
    return !history.isEmpty() && history.stream().allMatch(block -> block.links().isEmpty());
  }

  /** Lists a local collection if the collection has valid writes, and this device may write. */
  CompletionStage<Void> relistIfUsed(String name) {
    return replica
        .members(catalogue.database())
        .thenCompose(MembersHandle::state)
        .thenCompose(members -> executor.compose(() -> needsListing(name, members)))
        .thenCompose(isNeeded -> isNeeded ? relist(name) : done());
  }

  private CompletionStage<Boolean> needsListing(String name, MemberState members) {
    ScopeId scope = catalogue.secrets().membership(name).scopeId();
    // If the admin knew the collection, the creation counts again when the creator's drop arrives.
    boolean wasUnknownToAdmin =
        entryHistory(name).stream()
            .map(block -> members.counting(block.author(), scope).toValue())
            .allMatch(Seen.NONE.toValue()::equals);
    return wasUnknownToAdmin && members.mayWrite(replica.authorId(), catalogue.scope())
        ? findValidWrite(scope, members, Position.START)
        : CompletableFuture.completedFuture(false);
  }

  private CompletionStage<Boolean> findValidWrite(
      ScopeId scope, MemberState members, Position after) {
    return replica
        .changes(scope, after, DOCUMENTS_PER_TASK)
        .thenCompose(page -> executor.compose(() -> searchPage(scope, members, page)));
  }

  private CompletionStage<Boolean> searchPage(ScopeId scope, MemberState members, Changes page) {
    boolean isFound =
        page.documents().stream()
            .flatMap(document -> replica.historyOnLane(document).stream())
            .anyMatch(block -> members.counting(block.author(), scope).names(block.cid()));
    return isFound || page.documents().isEmpty()
        ? CompletableFuture.completedFuture(isFound)
        : findValidWrite(scope, members, page.next());
  }

  /** Waits for the catalogue, in which a drop may follow. Without a peer, the data is kept. */
  private CompletionStage<Void> relist(String name) {
    return replica
        .withDeadline(
            CATALOGUE_TIMEOUT,
            deadline -> replica.awaitInSync(catalogue.scope()).applyToEither(deadline, any -> true))
        .thenCompose(
            waited ->
                executor.compose(() -> isRevoked(name) ? catalogue.add(name, () -> true) : done()));
  }

  private List<Block> entryHistory(String name) {
    return replica.historyOnLane(catalogue.entryId(name));
  }

  private static CompletionStage<Void> done() {
    return CompletableFuture.completedFuture(null);
  }
}
