package dev.pleach.test.model;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Member;
import dev.pleach.replica.Replica;

/** Provides the conditions and the formatting that several checks share. */
final class Checks {
  private Checks() {}

  /** Returns true if a device has changes that are not visible yet. */
  static boolean hasHiddenChanges(Run run, Peer peer) {
    Replica replica = peer.device.pleach().replica();
    var awaitingTransactions = replica.documentsAwaitingTransactions();
    peer.database()
        .syncedCollections(); // The blocking call ends with an exception if the device crashes.
    return !run.network.await(awaitingTransactions).isEmpty();
  }

  /** Returns true if the device may write according to its own copy of the member log. */
  static boolean mayWrite(Peer peer) {
    Database database = peer.database();
    return !database.isPrivate()
        || database.members().self().flatMap(Member::role).filter(Role::mayWrite).isPresent();
  }

  static boolean hasOnlyAcceptedWrites(Peer peer) {
    Database database = peer.database();
    return !database.isPrivate() || database.members().revokedLocalWrites().isEmpty();
  }

  /** Formats a value without the long byte strings of its padding. */
  static String abbreviate(Object value) {
    return value.toString().replaceAll("[A-Za-z0-9+/=_-]{60,}", "...");
  }
}
