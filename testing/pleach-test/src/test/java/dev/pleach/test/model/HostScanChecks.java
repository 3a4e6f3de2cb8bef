package dev.pleach.test.model;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.CollectionState;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.HostedUser;
import dev.pleach.replica.Coverage;
import dev.pleach.replica.Problem;
import dev.pleach.replica.Replica;
import dev.pleach.test.DeviceSnapshot;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Compares a subscriber at a private host with a full member that has the host's blocks. */
final class HostScanChecks {
  /** The number of times that the run has reached each milestone of this class. */
  final Map<Milestone, Integer> comparisons = new EnumMap<>(Milestone.class);

  private final Run run;
  private Optional<DeviceSnapshot> initialOwner = Optional.empty();
  private Optional<FullMemberView> cachedView = Optional.empty();
  private Set<Cid> blocksOfCachedView = Set.of();

  HostScanChecks(Run run) {
    this.run = run;
  }

  /** Must be called at the end of the setup, when the owner has only blocks that the host has. */
  void start() {
    initialOwner = Optional.of(run.owner().device.snapshot());
  }

  static List<String> partialCollections(Peer peer) {
    return peer.database().localCollections().stream()
        .filter(name -> peer.database().collectionState(name) == CollectionState.PARTIAL)
        .toList();
  }

  private void count(Milestone milestone) {
    run.milestones.add(milestone);
    comparisons.merge(milestone, 1, Integer::sum);
  }

  /** Returns empty if the full member has no such collection, or another one of the same name. */
  private Optional<FullMemberView> fullMemberWith(Peer peer, String name) {
    Set<Cid> blocks = run.ledger.blocksOn(run.host());
    if (cachedView.isEmpty() || !blocks.equals(blocksOfCachedView)) {
      cachedView = Optional.of(FullMemberView.read(run, initialOwner.orElseThrow()));
      blocksOfCachedView = blocks;
    }
    return cachedView
        .filter(view -> view.collections().containsKey(name))
        .filter(
            view ->
                view.collections().get(name).scope().equals(peer.database().scope(name).scopeId()));
  }

  /** Checks a subscriber whose sync has just returned as current. */
  void checkCurrent(Peer peer, boolean hasMember) {
    for (String name : partialCollections(peer)) {
      checkComplete(peer, name, hasMember);
      checkNoOther(peer, name);
    }
  }

  /** Checks that a subscriber shows each matching document as the full member does. */
  void checkComplete(Peer peer, String name, boolean hasMember) {
    if (hasMember && !peer.device.pleach().scansHosts()) {
      return; // The coverage then describes only the member's documents.
    }
    if (hasMember && run.rights.mayBeOut(peer)) {
      return; // The host serves no removed device, and the member may not know of the removal.
    }
    Collection collection = peer.database().collection(name);
    List<Document> shown = collection.find().toList();
    Filter filter = SubscriptionActions.filterOf(peer, name);
    Set<DocumentId> local = documentsWithLocalState(peer, name);
    FullMemberView full = fullMemberWith(peer, name).orElse(null);
    if (full == null || peer.database().subscriptions(name).list().isEmpty()) {
      return;
    }
    count(hasMember ? Milestone.COMPARED_AT_HOST_AND_MEMBER : Milestone.COMPARED_AT_HOST);
    for (Document expected : full.collections().get(name).documents()) {
      DocumentId id = collection.documentId(expected.id().orElseThrow());
      if (filter.matches(expected)
          && !shown.contains(expected)
          && !local.contains(id)
          && !Exemption.WAITING.covers(full.waiting().contains(id))
          && !Exemption.REVOKED_PURGE.covers(lacksOriginalOfRevokedPurge(id))) {
        run.fail(
            Invariant.SCAN_FINDS_ALL,
            Optional.empty(),
            peer + " shows " + withId(shown, expected) + " instead of " + expected);
      }
    }
  }

  /**
   * The full member has the originals from the setup, which a purge may have taken from the host.
   */
  private boolean lacksOriginalOfRevokedPurge(DocumentId document) {
    return run.problems.hasAnyReported(Problem.Kind.REVOKED_PURGE)
        && run.network.await(run.host().pleach().replica().history(document)).stream()
            .anyMatch(Block::isStub);
  }

  private boolean isHostFull() {
    return run.host().pleach().hostedUsers().stream().anyMatch(HostedUser::isFull);
  }

  private void checkNoOther(Peer peer, String name) {
    Collection collection = peer.database().collection(name);
    List<Document> shown = collection.find().toList();
    Filter filter = SubscriptionActions.filterOf(peer, name);
    Set<DocumentId> local = documentsWithLocalState(peer, name);
    FullMemberView full = fullMemberWith(peer, name).orElse(null);
    if (full == null) {
      return;
    }
    List<Document> all = full.collections().get(name).documents();
    for (Document document : shown) {
      Value key = document.id().orElseThrow();
      DocumentId id = collection.documentId(key);
      run.check(
          (all.contains(document) && (filter.matches(document) || isKept(peer, name, key)))
              || local.contains(id)
              || Exemption.WAITING.covers(full.waiting().contains(id)),
          Invariant.SCAN_SHOWS_NO_OTHER,
          () ->
              peer
                  + " shows "
                  + document
                  + " under "
                  + peer.database().subscriptions(name).list()
                  + ", and a full member shows "
                  + withId(all, document));
    }
  }

  private static List<Document> withId(List<Document> documents, Document other) {
    return documents.stream().filter(one -> one.id().equals(other.id())).toList();
  }

  /** Returns true if a subscriber may keep a document that matches no subscription. */
  private boolean isKept(Peer peer, String name, Value key) {
    return peer.fetched.stream()
            .anyMatch(one -> one.collection().equals(name) && Value.of(one.id()).equals(key))
        || LiveQueries.watchesText(peer, name, key);
  }

  /**
   * Returns the documents of which a subscriber has a block that the host lacks, or still shows a
   * revoked write of its own.
   */
  private Set<DocumentId> documentsWithLocalState(Peer peer, String name) {
    Set<Cid> own = run.ledger.blocksOn(peer.device);
    Set<Cid> hosted = run.ledger.blocksOn(run.host());
    Set<DocumentId> documents = new HashSet<>();
    run.recorder.blocksSince(0).stream()
        .filter(block -> own.contains(block.cid()) && !hosted.contains(block.cid()))
        .forEach(block -> documents.add(block.document()));
    if (Exemption.REVOKED.covers(run.rights.hasDecisions())) {
      Collection collection = peer.database().collection(name);
      peer.database()
          .members()
          .revokedLocalWrites()
          .getOrDefault(name, List.of())
          .forEach(key -> documents.add(collection.documentId(key)));
    }
    return documents;
  }

  /** Returns true if a subscriber waits for a part of a transaction that the host lacks too. */
  private boolean waitsLikeFullMember(Peer peer, String name) {
    return run.ask(peer, Replica::documentsAwaitingTransactions).stream()
        .anyMatch(fullMemberWith(peer, name).orElseThrow().waiting()::contains);
  }

  /** Checks the coverage of a subscriber that has been connected to the host for minutes. */
  void checkFinished(Peer peer, String name, Coverage coverage, boolean hasMember) {
    if (!peer.device.pleach().scansHosts()
        || peer.isDiskFull
        || peer.database().subscriptions(name).list().isEmpty()
        || !AccountActions.isActive(peer, peer)
        || isHostFull()
        || fullMemberWith(peer, name).isEmpty()) {
      return;
    }
    if (!hasMember) {
      count(Milestone.COVERAGE_REQUIRED);
    }
    if (!coverage.isComplete()
        && !Exemption.WAITING.covers(
            coverage == Coverage.SYNCING && waitsLikeFullMember(peer, name))
        && !Exemption.NO_KEY.covers(
            coverage == Coverage.MISSING_KEY && run.rights.mayLackKey(peer))) {
      run.fail(
          Invariant.SCAN_FINISHES,
          Optional.empty(),
          "the coverage of " + name + " on " + peer + " stays " + coverage);
    }
  }
}
