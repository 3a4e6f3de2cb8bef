package dev.pleach.test.model;

import dev.pleach.dag.Cid;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import java.util.Optional;
import java.util.Set;

/**
 * A document as one device shows it, and the expectation for the edits on the device's disk.
 *
 * @param isWaiting true if the device reports that the document waits for a transaction
 */
record DocumentView(
    Peer peer,
    TrackedDocument document,
    Optional<Document> shown,
    Expectation expected,
    boolean isWaiting) {
  /**
   * Returns empty if the device lacks the collection. {@link Rights} checks the revocations that
   * the device reports.
   */
  static Optional<DocumentView> read(Run run, Peer peer, DocumentLocation location) {
    return run.ledger
        .track(peer, location)
        .map(
            document -> {
              Set<Cid> hidden =
                  run.rights.hasDecisions()
                      ? run.ask(peer, replica -> replica.hidden(document.id()))
                      : Set.of();
              boolean isWaiting = Checks.isWaiting(run, peer, document.id());
              Set<Edit> edits =
                  Ledger.select(
                      run.ledger.editsOn(peer.device), edit -> edit.document.equals(document));
              return new DocumentView(
                  peer,
                  document,
                  peer.read(location),
                  new Expectation(edits, Ledger.select(edits, edit -> hidden.contains(edit.cid))),
                  isWaiting);
            });
  }

  DocumentLocation location() {
    return document.location();
  }

  Collection collection() {
    return peer.find(location().collection()).orElseThrow();
  }

  @Override
  public String toString() {
    return location() + " on " + peer;
  }
}
