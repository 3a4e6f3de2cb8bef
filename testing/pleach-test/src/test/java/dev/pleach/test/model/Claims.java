package dev.pleach.test.model;

import dev.pleach.dag.Cid;
import dev.pleach.docdb.CollectionState;
import dev.pleach.test.TestDevice;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Compares the reports "complete", "in sync" and "delivered" with the disks of all devices. */
final class Claims {
  private final Run run;

  Claims(Run run) {
    this.run = run;
  }

  /** Returns true if a device has the edits that every complete copy of a collection contains. */
  boolean hasInitialEdits(TestDevice device, String collection) {
    return missingInitialEdits(device, collection).findAny().isEmpty();
  }

  private Stream<Edit> missingInitialEdits(TestDevice device, String collection) {
    Set<Cid> blocks = run.ledger.blocksOn(device);
    return run.ledger.initial.stream()
        .filter(
            edit ->
                edit.location().collection().equals(collection)
                    && run.copies.mustExistOn(device, edit))
        .filter(edit -> !blocks.contains(edit.cid));
  }

  void checkCollectionStates(Peer peer) {
    for (String name : peer.database().localCollections()) {
      if (peer.database().collectionState(name) == CollectionState.HERE) {
        checkComplete(peer, name, "collectionState");
      }
    }
  }

  void checkComplete(Peer peer, String collection, String call) {
    if (!hasInitialEdits(peer.device, collection)) {
      run.fail(
          Invariant.COMPLETE,
          Optional.empty(),
          call
              + " of "
              + peer
              + " reports "
              + collection
              + " as complete, but documents are missing");
    }
  }

  /** Checks the coverage {@code COMPLETE}, which needs a peer with the whole collection. */
  void checkCovered(Peer peer, String collection) {
    if (run.network.devices().stream().noneMatch(device -> hasInitialEdits(device, collection))) {
      run.fail(
          Invariant.COMPLETE,
          Optional.empty(),
          peer + " reports a complete result, but no device has all of " + collection);
    }
  }

  /** Checks that enough other devices have stored each edit. */
  void checkDelivered(Peer peer, List<Edit> edits, int peers) {
    run.network.devices().forEach(run.ledger::blocksOn);
    for (Edit edit : edits) {
      long copies =
          run.recorder.devicesOf(edit.cid).stream()
              .filter(name -> !name.equals(peer.name()))
              .count();
      run.check(
          copies >= peers || !run.copies.mustExist(edit),
          Invariant.DELIVERED,
          () ->
              peer
                  + " reports that "
                  + peers
                  + " peers have "
                  + edit
                  + ", but "
                  + copies
                  + " have stored the edit");
    }
  }

  /**
   * Checks that two devices both have the edits that either had before the call, in the collections
   * that both sync whole.
   */
  void checkInSync(Peer peer, Peer other, Set<Edit> before, String call) {
    if (isOut(peer, other) || isOut(other, peer)) {
      return; // The devices share only the member log.
    }
    for (Edit edit : before) {
      String name = edit.location().collection();
      if (Stream.of(peer, other).allMatch(one -> run.copies.mustExistOn(one.device, edit))
          && Stream.of(peer, other).noneMatch(one -> one.mayLack(name))
          && !Stream.of(peer, other)
              .allMatch(one -> run.ledger.blocksOn(one.device).contains(edit.cid))) {

        run.fail(
            Invariant.IN_SYNC,
            Optional.empty(),
            call
                + " of "
                + peer
                + " reports being in sync with "
                + other
                + ", but one of them lacks "
                + edit);
      }
    }
  }

  private boolean isOut(Peer peer, Peer other) {
    return (run.hasAccounts()
            ? run.rights.mayBeOut(peer)
            : run.checksJoins() && run.expiries.mayBeLate(run.signIns.current(peer)))
        && !(AccountActions.isActive(peer, peer) && AccountActions.isActive(other, peer));
  }
}
