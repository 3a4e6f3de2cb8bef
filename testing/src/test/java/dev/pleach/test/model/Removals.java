package dev.pleach.test.model;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.CollectionState;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Filter;
import dev.pleach.simulator.SeededRandom;
import java.util.List;
import java.util.Optional;

/** Performs the actions that erase, purge and drop data. */
final class Removals {
  private Removals() {}

  static void erase(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    Place place = Place.draw(random);
    if (peer.read(place).isPresent()) {
      erase(run, peer, place);
    }
  }

  /** Erases an id whether or not the device has the document. */
  static void eraseBlindly(Run run, SeededRandom random) {
    erase(run, run.drawPeer(random), Place.draw(random));
  }

  private static void erase(Run run, Peer peer, Place place) {
    Optional<Collection> collection = peer.find(place.collection());
    if (collection.isEmpty()) {
      return;
    }
    run.log(peer + " erases " + place);
    DocumentId document = collection.orElseThrow().documentId(place.id());
    List<Write> shown = peer.read(place).map(run.model::writesIn).orElse(List.of());
    try {
      collection.orElseThrow().eraseById(place.id());
      run.model.erasures.add(new Model.Erasure(peer.name(), place, document, shown, true));
    } catch (RuntimeException e) {
      if (!Run.isRefusal(e)) {
        run.model.erasures.add(new Model.Erasure(peer.name(), place, document, shown, false));
      }
      throw e;
    }
  }

  static void purge(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    String name = Place.draw(random).collection();
    peer.find(name)
        .ifPresent(
            collection -> {
              run.log(peer + " purges the history of " + name);
              run.model.purgedCollections.add(name);
              collection.forgetHistory(Filter.all());
            });
  }

  /** Drops a collection from one device, and usually creates the collection again at once. */
  static void dropCollection(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    String name = random.pick(Place.COLLECTIONS);
    boolean createsAgain = random.chance(0.7);
    if (peer.find(name).isEmpty()) {
      return;
    }
    run.log(peer + " drops " + name + (createsAgain ? " and creates it again" : ""));
    Database database = peer.database();
    // The Javadoc of dropCollection states that changes which no peer has received are lost.
    run.model.heldBy(peer.name()).removeIf(write -> write.place().collection().equals(name));
    peer.liveQueries.remove(name);
    database.dropCollection(name);
    if (createsAgain) {
      long count = database.createCollection(name).countDocuments();
      run.check(
          count > 0 || database.collectionState(name) == CollectionState.ARRIVING,
          Invariant.TRUTHFUL_STATUS,
          () -> peer + " reports that " + name + " is synced, but has none of its documents");
    }
  }

  static void dropEverywhere(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    String name = random.pick(Place.COLLECTIONS);
    if (peer.find(name).isPresent()) {
      run.log(peer + " drops " + name + " everywhere");
      peer.database().dropCollectionEverywhere(name);
    }
  }

  static void eraseCollection(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    String name = random.pick(Place.COLLECTIONS);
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
