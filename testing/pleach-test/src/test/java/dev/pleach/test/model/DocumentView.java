package dev.pleach.test.model;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.CollectionState;
import dev.pleach.docdb.Document;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A document as one device shows it, and the expectation for the edits on the device's disk.
 *
 * @param isWaiting true if the device reports that the document waits for a transaction
 * @param isHidden true if a subscriber has evicted the document and keeps its history; {@code
 *     shown} is then the state that a write finds
 */
record DocumentView(
    Peer peer,
    TrackedDocument document,
    Optional<Document> shown,
    Expectation expected,
    boolean isWaiting,
    boolean isHidden) {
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
              Optional<Document> shown = peer.read(location);
              boolean isHidden =
                  shown.isEmpty()
                      && !edits.isEmpty()
                      && peer.subscribed.contains(location.collection())
                      && peer.database().collectionState(location.collection())
                          == CollectionState.PARTIAL
                      && run.ask(peer, replica -> replica.read(document.id()))
                          .filter(DocumentSnapshot::exists)
                          .isEmpty()
                      && !isWaiting;
              return new DocumentView(
                  peer,
                  document,
                  isHidden ? merge(run, peer, document.id(), Value.of(location.id())) : shown,
                  new Expectation(edits, Ledger.select(edits, edit -> hidden.contains(edit.cid))),
                  isWaiting,
                  isHidden);
            });
  }

  static List<DocumentView> readAll(Run run, Peer peer) {
    return DocumentLocation.ALL_AND_ACCOUNTS.stream()
        .flatMap(location -> read(run, peer, location).stream())
        .toList();
  }

  /** Returns the state that a write finds. */
  Optional<Document> latest(Run run) {
    return run.visibility.baseOfWrite(this).shown;
  }

  /** Merges all commits of a document that a device stores and has not revoked. */
  static Optional<Document> merge(Run run, Peer peer, DocumentId document, Value id) {
    Set<Cid> revoked = run.ask(peer, replica -> replica.hidden(document));
    DocumentSnapshot state =
        MergedHistory.of(run.ask(peer, replica -> replica.history(document)), revoked)
            .state()
            .snapshot();
    return Optional.of(state)
        .filter(DocumentSnapshot::exists)
        .map(any -> Document.of(((Value.MapValue) state.toValue()).entries()).with("_id", id));
  }

  /** Returns true if the device has written the document, and has evicted that write since. */
  boolean lacksOwnEdits(Run run) {
    return peer.subscribed.contains(location().collection())
        && !run.ledger
            .edits(
                edit ->
                    edit.document.equals(document)
                        && edit.author.equals(peer.name())
                        && !expected.edits.contains(edit))
            .isEmpty();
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
