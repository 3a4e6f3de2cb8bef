package dev.pleach.test.model;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Member;
import dev.pleach.replica.Replica;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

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

  static boolean isWaiting(Run run, Peer peer, DocumentId document) {
    return (run.has(Feature.TRANSACTIONS) || run.has(Feature.LARGE_CALLS))
        && run.ask(peer, Replica::documentsAwaitingTransactions).contains(document);
  }

  /**
   * Returns true if a device may show another state of a document than its restored backup does.
   */
  static boolean hasLocalState(
      Run run, Peer peer, String collection, Document document, List<Document> restored) {
    Value id = document.id().orElseThrow();
    DocumentId stored = peer.database().collection(collection).documentId(id);
    Optional<Document> inBackup =
        restored.stream().filter(one -> one.id().equals(document.id())).findFirst();
    return Exemption.WAITING.covers(
            isWaiting(run, peer, stored)
                && inBackup
                    .map(run.model::writesIn)
                    .equals(DocumentView.merge(run, peer, stored, id).map(run.model::writesIn)))
        || Exemption.REVOKED.covers(
            run.rights.wasDemoted(peer.name())
                && peer.database()
                    .members()
                    .revokedLocalWrites()
                    .getOrDefault(collection, List.of())
                    .contains(id));
  }

  /** Returns the documents that only one of two lists contains. */
  static Stream<Document> difference(List<Document> one, List<Document> other) {
    return Stream.concat(one.stream(), other.stream())
        .filter(document -> !one.contains(document) || !other.contains(document));
  }

  /** Formats a value without the long byte strings of its padding. */
  static String abbreviate(Object value) {
    return value.toString().replaceAll("[A-Za-z0-9+/=_-]{60,}", "...");
  }
}
