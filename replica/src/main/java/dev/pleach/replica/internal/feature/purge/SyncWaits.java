package dev.pleach.replica.internal.feature.purge;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.Ticker;
import dev.pleach.replica.internal.kernel.peers.PeerLinks;
import dev.pleach.replica.internal.kernel.store.PurgeRecord;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Decides whether a purge record waits for a running sync before the record is applied. Must be
 * used only on the engine thread.
 */
final class SyncWaits {
  /** Continuous edits must not postpone a purge indefinitely. */
  private static final long WAIT_NANOS_MAX = Duration.ofMinutes(1).toNanos();

  private final PeerLinks links;
  private final Ticker ticker;

  /** The time at which each record began to wait, in nanoseconds. */
  private final Map<DocumentId, Long> starts = new HashMap<>();

  SyncWaits(PeerLinks links, Ticker ticker) {
    this.links = links;
    this.ticker = ticker;
  }

  /** Returns true if a peer is still sending a scope, and the record has not waited too long. */
  boolean awaits(ScopeId scope, PurgeRecord record) {
    long now = ticker.nanos();
    return links.isAnySending(scope, now - WAIT_NANOS_MAX)
        && now - starts.computeIfAbsent(record.id(), _ -> now) < WAIT_NANOS_MAX;
  }

  void onDecided(PurgeRecord record) {
    starts.remove(record.id());
  }
}
