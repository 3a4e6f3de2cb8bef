package dev.pleach.replica.internal.engine;

import dev.pleach.port.PeerId;
import dev.pleach.replica.PeerStatus;
import dev.pleach.replica.Problem;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.ReplicaStatus;
import dev.pleach.replica.internal.kernel.commit.DocumentCache;
import dev.pleach.replica.internal.kernel.commit.ForkTracker;
import dev.pleach.replica.internal.kernel.commit.LocalAuthor;
import dev.pleach.replica.internal.kernel.commit.LocalCommitQueue;
import dev.pleach.replica.internal.kernel.commit.PinnedDocuments;
import dev.pleach.replica.internal.kernel.dial.Replicators;
import dev.pleach.replica.internal.kernel.ingest.OrphanBuffer;
import dev.pleach.replica.internal.kernel.peers.PeerFaultLog;
import dev.pleach.replica.internal.kernel.peers.PeerLinks;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Collects the {@link ReplicaStatus} from the components. Must be used only on the engine thread.
 */
public final class StatusReporter {
  private final ReplicaPorts ports;
  private final LocalStore local;
  private final LocalAuthor author;
  private final Scopes scopes;
  private final ScopeStatistics statistics;
  private final OrphanBuffer orphans;
  private final LocalCommitQueue commits;
  private final DocumentCache documents;
  private final PinnedDocuments pins;
  private final ForkTracker forks;
  private final PeerLinks links;
  private final Replicators replicators;
  private final PeerFaultLog faultLog;

  StatusReporter(
      ReplicaPorts ports,
      LocalStore local,
      LocalAuthor author,
      Scopes scopes,
      ScopeStatistics statistics,
      OrphanBuffer orphans,
      LocalCommitQueue commits,
      DocumentCache documents,
      PinnedDocuments pins,
      ForkTracker forks,
      PeerLinks links,
      Replicators replicators,
      PeerFaultLog faultLog) {
    this.ports = ports;
    this.local = local;
    this.author = author;
    this.scopes = scopes;
    this.statistics = statistics;
    this.orphans = orphans;
    this.commits = commits;
    this.documents = documents;
    this.pins = pins;
    this.forks = forks;
    this.links = links;
    this.replicators = replicators;
    this.faultLog = faultLog;
  }

  /** Collects the status. A peer whose writes a quota refuses is not in sync. */
  public ReplicaStatus status(List<Problem> quotaRefusals) {
    Set<PeerId> refused =
        quotaRefusals.stream()
            .flatMap(problem -> problem.peer().stream())
            .collect(Collectors.toSet());
    long count = statistics.totalDocumentCount();
    return new ReplicaStatus(
        new PeerId(ports.keys().peerKey().publicKey()),
        author.id(),
        scopes.all().size(),
        count,
        orphans.blocks(),
        orphans.bytes(),
        commits.queued(),
        documents.size(),
        forks.count(),
        links.status().stream()
            .map(peer -> refused.contains(peer.peer()) ? notInSync(peer) : peer)
            .toList(),
        replicators.list(links::unsyncedDocuments),
        faultLog.list(),
        local.corruption().list(),
        List.copyOf(pins.ids()),
        author.copiedAuthors());
  }

  /** A session has nothing to transfer while a refused document waits for its next attempt. */
  private static PeerStatus notInSync(PeerStatus peer) {
    return new PeerStatus(
        peer.peer(),
        peer.isDialler(),
        peer.shared(),
        peer.exchanges(),
        false,
        peer.bytesIn(),
        peer.bytesOut(),
        peer.blocksIn(),
        peer.faults(),
        peer.lastFault(),
        peer.route(),
        peer.since(),
        Math.max(1, peer.behind()));
  }
}
