package dev.pleach.test.model;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.CollectionState;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.simulator.SeededRandom;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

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

  private static void erase(Run run, Peer peer, DocumentLocation location) {
    Optional<Collection> collection = peer.find(location.collection());
    if (collection.isEmpty()) {
      return;
    }
    run.log(peer + " erases " + location);
    DocumentId document = collection.orElseThrow().documentId(location.id());
    List<Write> visibleWrites =
        new ArrayList<>(peer.read(location).map(run.model::writesIn).orElse(List.of()));
    ScopeId scope = peer.database().scope(location.collection()).scopeId();
    run.model.writes.values().stream()
        .filter(
            write ->
                write.location().equals(location)
                    && write.scope().equals(scope)
                    && isStored(run, peer, write.document()))
        .forEach(visibleWrites::add);
    try {
      collection.orElseThrow().eraseById(location.id());
      run.model.erasures.add(
          new Model.Erasure(peer.name(), location, document, visibleWrites, true));
    } catch (RuntimeException e) {
      if (!Run.isRefusal(e)) {
        run.model.erasures.add(
            new Model.Erasure(peer.name(), location, document, visibleWrites, false));
      }
      throw e;
    }
  }

  private static boolean isStored(Run run, Peer peer, DocumentId document) {
    return !run.ask(peer, replica -> replica.heads(document)).isEmpty();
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
    run.log(
        peer
            + " evicts "
            + name
            + " with "
            + unsent
            + (createsAgain ? " and creates it again" : ""));
    Database database = peer.database();
    List<Write> writes =
        run.model.writesOn(peer.name()).stream()
            .filter(write -> write.location().collection().equals(name))
            .toList();
    writes.forEach(run.model.writesOn(peer.name())::remove);
    run.model.discards.merge(peer.name(), 1, Integer::sum);
    if (unsent == UnsentChanges.DISCARD) {
      run.model.onDataLoss();
    }
    peer.liveQueries.remove(name);
    boolean isDeleted = database.evictCollection(name, unsent);
    if (!isDeleted && !run.has(Feature.FOLDER)) { // The final sync does not read the folder.
      run.logResult("deferred");
      run.model.unsent.computeIfAbsent(peer.name(), any -> new LinkedHashSet<>()).addAll(writes);
    }

    if (createsAgain) {
      long count = database.createCollection(name).countDocuments();
      run.check(
          count > 0 || database.collectionState(name) == CollectionState.ARRIVING,
          Invariant.TRUTHFUL_STATUS,
          () -> peer + " reports that " + name + " is synced, but has none of its documents");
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
    List<Write> ownWrites =
        run.model.writesOn(peer.name()).stream()
            .filter(write -> write.author().equals(peer.name()))
            .toList();
    run.model.writesOn(peer.name()).clear();
    run.model.discards.merge(peer.name(), 1, Integer::sum);
    if (unsent == UnsentChanges.DISCARD) {
      run.model.onDataLoss();
      run.model.restored.add(peer.name());
    }
    peer.liveQueries.clear();
    run.attempt(
        () -> {
          if (!peer.device.pleach().deleteDatabase(id, unsent)
              && !run.has(Feature.FOLDER)
              && !run.model.hasLostData) {
            run.logResult("deferred");
            run.model
                .unsent
                .computeIfAbsent(peer.name(), any -> new LinkedHashSet<>())
                .addAll(ownWrites);
          }
          if (meetsOwner) {
            run.network.meet(peer.device, run.owner().device);
          }
        });
    run.attempt(() -> peer.device.pleach().joinDatabase(id));
    if (peer.device.pleach().databaseCount() == 0) {
      peer.device.pleach().joinDatabase(id); // A crash has interrupted the first attempt.
    }
  }

  static void dropEverywhere(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    String name = random.pick(DocumentLocation.COLLECTIONS);
    if (peer.find(name).isPresent()) {
      run.log(peer + " drops " + name + " everywhere");
      peer.database().dropCollectionEverywhere(name);
    }
  }

  static void eraseCollection(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    String name = random.pick(DocumentLocation.COLLECTIONS);
    if (peer.find(name).isPresent()) {
      run.log(peer + " erases the collection " + name);
      ScopeId scope = peer.database().scope(name).scopeId();
      boolean isFirst = run.model.erasedScopes.add(scope);
      try {
        peer.database().eraseCollection(name);
      } catch (RuntimeException e) {
        if (isFirst && Run.isRefusal(e)) {
          run.model.erasedScopes.remove(scope);
        }
        throw e;
      }
    }
  }
}
