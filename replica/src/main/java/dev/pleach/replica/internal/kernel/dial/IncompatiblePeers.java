package dev.pleach.replica.internal.kernel.dial;

import dev.pleach.dag.sync.internal.Message;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.replica.Direction;
import dev.pleach.replica.Problem;
import dev.pleach.replica.SyncReason;
import dev.pleach.replica.internal.kernel.event.ReplicaEvents;
import dev.pleach.replica.internal.kernel.event.SyncStateListener;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the peers that were refused because they use another protocol level, and reports each of
 * them as an ongoing problem. An entry outlasts its connection, and ends when the peer connects
 * with the local level or stays away. Must be used only on the engine thread.
 */
public final class IncompatiblePeers {
  private static final Logger LOG = LoggerFactory.getLogger(IncompatiblePeers.class);

  /**
   * The time after which a silent peer counts as absent again. An old tablet that was switched on
   * once must not hide a later network failure. Several redials fit into this time.
   */
  private static final Duration EXPIRY = Duration.ofMinutes(5);

  /** A limit is needed because an untrusted peer can create keys at no cost. */
  private static final int PEERS_MAX = 4_096;

  /** Further peers are logged at the debug level, because a host may have thousands of them. */
  private static final int WARNINGS_MAX = 16;

  private record Entry(long level, Scheduler.Cancellation expiry) {}

  private final Scheduler scheduler;
  private final ReplicaEvents events;

  /** The peers, starting with the one whose last HELLO is the oldest. */
  private final Map<PeerId, Entry> entries = new LinkedHashMap<>();

  IncompatiblePeers(Scheduler scheduler, ReplicaEvents events) {
    this.scheduler = scheduler;
    this.events = events;
  }

  /** Records a HELLO with another protocol level. */
  public void add(PeerId peer, long level) {
    Entry earlier = entries.get(peer);
    if (earlier != null && earlier.level() == level) {
      entries.remove(peer);
      earlier.expiry().cancel();
    } else {
      remove(peer);
      report(peer, describe(level));
    }
    entries.put(peer, new Entry(level, scheduler.runAfter(EXPIRY, () -> remove(peer))));
    if (entries.size() > PEERS_MAX) {
      remove(entries.keySet().iterator().next());
    }
    notifyChanged();
  }

  private void report(PeerId peer, String message) {
    if (entries.size() < WARNINGS_MAX) {
      LOG.warn("{}: {}", peer, message);
    } else {
      LOG.debug("{}: {}", peer, message);
    }
    events.reportOngoing(
        List.of(this, peer),
        Problem.of(Problem.Kind.INCOMPATIBLE_PEER, message).withPeer(peer, Direction.BOTH));
  }

  /** Ends the entry and the problem of a peer, if there are any. */
  public void remove(PeerId peer) {
    Entry entry = entries.remove(peer);
    if (entry != null) {
      entry.expiry().cancel();
      events.endProblem(List.of(this, peer));
      notifyChanged();
    }
  }

  private void notifyChanged() {
    events.notifySyncStateListeners(SyncStateListener::syncStateChanged);
  }

  /** Returns a copy of the refused peers. */
  public Set<PeerId> peers() {
    return Set.copyOf(entries.keySet());
  }

  /** Returns why a peer was refused and which side must upgrade, or empty for other peers. */
  public Optional<String> describe(PeerId peer) {
    return Optional.ofNullable(entries.get(peer)).map(entry -> describe(entry.level()));
  }

  private static String describe(long level) {
    String levels = " (protocol level " + level + ", but " + Message.LEVEL + " on this device)";
    return level < Message.LEVEL
        ? "the peer runs an older release of Pleach" + levels + ": upgrade the peer"
        : "the peer runs a newer release of Pleach" + levels + ": upgrade this device";
  }

  /**
   * Returns the side that must upgrade, or empty if no matching peer was refused. An upgrade of
   * this device comes first, because the older peers must then follow in any case.
   */
  public Optional<SyncReason> findReason(Predicate<PeerId> isRelevant) {
    return entries.entrySet().stream()
        .filter(entry -> isRelevant.test(entry.getKey()))
        .map(entry -> entry.getValue().level())
        .max(Long::compare)
        .map(level -> level < Message.LEVEL ? SyncReason.OLDER_PEER : SyncReason.NEWER_PEER);
  }

  void close() {
    entries.values().forEach(entry -> entry.expiry().cancel());
    entries.clear();
  }
}
