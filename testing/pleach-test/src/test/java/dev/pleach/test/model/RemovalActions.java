package dev.pleach.test.model;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.ScopeId;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.simulator.SeededRandom;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Performs the actions that erase and drop data. */
final class RemovalActions {
  private RemovalActions() {}

  static void erase(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    DocumentLocation location = DocumentLocation.draw(random);
    if (peer.read(location).isPresent()) {
      erase(run, peer, location);
    }
  }

  /** Erases an id whether or not the device has the document. */
  static void eraseBlindly(Run run, SeededRandom random) {
    erase(run, run.drawPeer(random), DocumentLocation.draw(random));
  }

  static void erase(Run run, Peer peer, DocumentLocation location) {
    Optional<Collection> collection = peer.find(location.collection());
    if (collection.isEmpty()) {
      return;
    }
    run.log(peer + " erases " + location);
    TrackedDocument current = run.ledger.track(peer, location).orElseThrow();
    Set<TrackedDocument> documents = new HashSet<>(Set.of(current));
    run.ledger.editsOn(peer.device).stream()
        .map(edit -> edit.document)
        .filter(one -> one.location().equals(location))
        .filter(one -> one.scope().scopeId().equals(current.scope().scopeId()))
        .forEach(documents::add);
    int earlier = run.recorder.blocksSince(0).size();
    boolean isRefused = false;
    boolean isAcknowledged = false;
    try {
      collection.orElseThrow().eraseById(location.id());
      isAcknowledged = true;
      run.model.erased.computeIfAbsent(peer.name(), any -> new HashSet<>()).addAll(documents);
    } catch (NotAllowedException e) {
      isRefused = true; // Any new blocks come from other devices.
      throw e;
    } finally {
      if (isAcknowledged || (!isRefused && !run.recorder.blocksSince(earlier).isEmpty())) {
        run.erasures.add(peer, documents::contains, earlier);
        run.sequential.erase(location);
      }
    }
  }

  /** Records that the user gives up the matching edits and the attachments of a device. */
  static void recordDiscard(Run run, Peer peer, Predicate<Edit> filter) {
    run.copies.discard(peer, filter);
    run.attachments.discard(peer);
    run.model.restored.add(peer.name());
    run.model.attachmentExpiry.onDiscarded(peer.name());
  }

  /** Drops a collection from one device, and usually creates the collection again at once. */
  static void dropCollection(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    String name = random.pick(DocumentLocation.COLLECTIONS);
    boolean createsAgain = random.chance(0.7);
    if (peer.find(name).isEmpty()) {
      return;
    }
    UnsentChanges unsent = random.chance(0.3) ? UnsentChanges.DISCARD : UnsentChanges.KEEP;
    evict(run, peer, name, unsent, createsAgain);
  }

  static void evict(Run run, Peer peer, String name, UnsentChanges unsent, boolean createsAgain) {
    run.log(
        peer
            + " evicts "
            + name
            + " with "
            + unsent
            + (createsAgain ? " and creates it again" : ""));
    Database database = peer.database();
    peer.closed.add(name);
    run.model.discards.merge(peer.name(), 1, Integer::sum);
    if (unsent == UnsentChanges.DISCARD) {
      recordDiscard(run, peer, edit -> edit.location().collection().equals(name));
    }
    peer.liveQueries.remove(name);
    run.logResult(database.evictCollection(name, unsent) ? "deleted" : "deferred");
    run.copies.check();
    if (createsAgain) {
      peer.createOrRestore(name);
    }
  }

  /** Deletes the database from a member's device, which may meet the owner and then joins again. */
  static void deleteDatabase(Run run, SeededRandom random) {
    Peer peer = run.peers.get(random.between(1, 2));
    UnsentChanges unsent = random.chance(0.3) ? UnsentChanges.DISCARD : UnsentChanges.KEEP;
    boolean meetsOwner = random.chance(0.6);
    if (peer.isDiskFull) {
      return; // The device could not join again.
    }
    run.log(
        peer
            + " deletes the database with "
            + unsent
            + (meetsOwner ? ", meets the owner" : "")
            + " and joins again");
    DatabaseId id = peer.database().id();
    peer.beforeLeave();
    run.model.discards.merge(peer.name(), 1, Integer::sum);
    if (unsent == UnsentChanges.DISCARD) {
      recordDiscard(run, peer, any -> true);
    }
    run.attempt(
        () -> {
          run.logResult(peer.device.pleach().deleteDatabase(id, unsent) ? "deleted" : "deferred");
          run.copies.check();
          if (meetsOwner) {
            run.network.meet(peer.device, run.owner().device);
          }
        });
    run.attempt(() -> joinAgain(peer, id));
    if (peer.device.pleach().databaseCount() == 0) {
      run.attempt(() -> joinAgain(peer, id)); // A fault has interrupted the first attempt.
    }
  }

  private static void joinAgain(Peer peer, DatabaseId id) {
    peer.device.pleach().joinDatabase(id);
    peer.readAll();
  }

  static void dropEverywhere(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    String name = random.pick(DocumentLocation.COLLECTIONS);
    if (peer.find(name).isPresent()) {
      run.log(peer + " drops " + name + " everywhere");
      run.model.dropped.add(name);
      peer.database().dropCollectionEverywhere(name);
    }
  }

  static void eraseCollection(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    String name = random.pick(DocumentLocation.COLLECTIONS);
    if (peer.find(name).isPresent()) {
      run.log(peer + " erases the collection " + name);
      Set<ScopeId> scopes = new HashSet<>(Set.of(peer.database().scope(name).scopeId()));
      // The call also erases the incarnations that follow a revoked erasure.
      run.ledger.edits().stream()
          .filter(edit -> run.rights.hasDecisions() && edit.location().collection().equals(name))
          .forEach(edit -> scopes.add(edit.document.scope().scopeId()));
      int earlier = run.recorder.blocksSince(0).size();
      try {
        peer.database().eraseCollection(name);
      } finally {
        if (!run.recorder.blocksSince(earlier).isEmpty()) {
          run.erasures.add(peer, document -> scopes.contains(document.scope().scopeId()), earlier);
          run.model.dropped.add(name);
          run.model.erasedCollections.add(name);
        }
      }
    }
  }
}
