package dev.pleach.replica.internal.feature.purge;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.port.StoreException;
import dev.pleach.replica.Problem;
import dev.pleach.replica.internal.kernel.access.StubTrust;
import dev.pleach.replica.internal.kernel.event.ReplicaEvents;
import dev.pleach.replica.internal.kernel.scope.BlockOpener;
import dev.pleach.replica.internal.kernel.scope.HistoryReader;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.PurgeIndex;
import dev.pleach.replica.internal.kernel.store.PurgeIndex.Target;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the writes that stay hidden after a purge is revoked.
 *
 * <p>A purge replaces blocks with stubs, which lack the purged values. A device cannot verify a
 * stub without the original, so the device trusts the admin who has purged. For example, Alice
 * purges a document, and an owner who has not received the purge removes Alice. A new device can
 * then no longer trust her stubs, and skips the valid writes in those stubs.
 *
 * <p>If this device has compared a stub with its original, this class queues the document for an
 * <i>attestation</i>, which confirms the stub to other devices (docs/spec/purges.md). If nobody has
 * confirmed a stub, the class reports {@code REVOKED_PURGE}. Must be used only on the engine
 * thread.
 */
final class RevokedPurgeTracker {
  private static final Logger LOG = LoggerFactory.getLogger(RevokedPurgeTracker.class);

  private final LocalStore local;
  private final Scopes scopes;
  private final HistoryReader histories;
  private final ReplicaEvents events;
  private final Set<Target> toAttest = new LinkedHashSet<>();

  /** The documents with hidden valid writes, each with the member who has purged the writes. */
  private final Map<Target, Cid> purgers = new HashMap<>();

  RevokedPurgeTracker(Scopes scopes, HistoryReader histories, ReplicaEvents events) {
    this.local = histories.local();
    this.scopes = scopes;
    this.histories = histories;
    this.events = events;
  }

  /** Checks a stored document whose records have been examined. */
  void check(Target target) {
    if (local.purges().entries(target).stream()
        .noneMatch(entry -> entry.state() == PurgeIndex.State.REVOKED)) {
      remove(target);
      return;
    }
    try {
      findPurger(target).ifPresentOrElse(one -> report(target, one), () -> purgers.remove(target));
    } catch (StoreException e) {
      LOG.debug("the stubs of {} are checked after its next change", target.document(), e);
    }
  }

  private Optional<Cid> findPurger(Target target) {
    BlockOpener opener = histories.opener(target.scope());
    Optional<AuthorId> purger = Optional.empty();
    List<Block> history = local.blocks().history(target.document());
    Set<Cid> revoked = histories.access(target.scope()).revokedBlocks(history);
    for (Block block : history) {
      StubTrust trust = revoked.contains(block.cid()) ? StubTrust.ADMIN : opener.trustIn(block);
      if (trust == StubTrust.LOCAL) {
        toAttest.add(target);
      } else if (trust == StubTrust.NONE && purger.isEmpty() && opener.open(block).isOpened()) {
        // A device without the key cannot tell whether the rules allow the content.
        purger = opener.purgerOf(block);
      }
    }
    return purger.flatMap(author -> memberOf(target.scope(), author));
  }

  private Optional<Cid> memberOf(ScopeId scope, AuthorId author) {
    return scopes.logOf(scope).flatMap(log -> log.state().memberId(author));
  }

  private void report(Target target, Cid member) {
    if (!member.equals(purgers.put(target, member))) {
      String message =
          "a revoked purge hides valid writes; sync with the other devices, or let an admin call"
              + " acceptWrites(\""
              + member.digest().hex()
              + "\")";
      events.report(
          Problem.of(Problem.Kind.REVOKED_PURGE, message)
              .withDocument(target.scope(), target.document()));
    }
  }

  void remove(Target target) {
    purgers.remove(target);
  }

  /** Returns the member whose revoked purge hides valid writes of a document. */
  Optional<Cid> purgerOf(Target target) {
    return Optional.ofNullable(purgers.get(target));
  }

  boolean hasTargetsToAttest() {
    return !toAttest.isEmpty();
  }

  /** Returns the documents with stubs that this device must attest, and clears the list. */
  List<Target> drainTargetsToAttest() {
    List<Target> targets = List.copyOf(toAttest);
    toAttest.clear();
    return targets;
  }
}
