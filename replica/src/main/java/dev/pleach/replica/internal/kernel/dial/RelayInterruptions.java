package dev.pleach.replica.internal.kernel.dial;

import dev.pleach.dag.ScopeId;
import dev.pleach.dag.internal.ExponentialBackoff;
import dev.pleach.port.PeerId;
import dev.pleach.port.Ticker;
import dev.pleach.replica.PeerStatus;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Detects relays that keep closing connections during a transfer. A commit that exceeds the data
 * limit of a relay would otherwise be sent endlessly. Only the receiver knows whether a transfer
 * makes progress, so the receiver suspends the relayed connections. Must be used only on the engine
 * thread.
 */
public final class RelayInterruptions {
  /** A connection with less traffic had no transfer to interrupt. */
  private static final long TRANSFER_BYTES_MIN = 32 << 10;

  private static final int TOLERATED_INTERRUPTIONS = 2;
  private static final long FIRST_DELAY_NANOS = Duration.ofSeconds(15).toNanos();
  private static final long DELAY_NANOS_MAX = Duration.ofMinutes(10).toNanos();
  private static final int PEERS_MAX = 256;

  /**
   * The consecutive interruptions, and the number of the latest ones that have delivered nothing.
   */
  private record History(int interruptions, int stalls, long lastNanos, Set<ScopeId> scopes) {}

  private final Ticker ticker;
  private final Map<PeerId, History> histories = new LinkedHashMap<>();

  RelayInterruptions(Ticker ticker) {
    this.ticker = ticker;
  }

  /**
   * Records a lost relayed connection, and returns true if the interruptions should now be
   * reported.
   *
   * @param hasReceivedData true if the connection has delivered new blocks or bytes of attachments
   */
  public boolean onConnectionLost(PeerStatus link, boolean hasReceivedData) {
    if (link.bytesIn() == 0) {
      return false; // The peer has refused the connection.
    }
    Optional<History> earlier = Optional.ofNullable(histories.remove(link.peer()));
    if (link.isInSync() || Math.max(link.bytesIn(), link.bytesOut()) < TRANSFER_BYTES_MIN) {
      return false;
    }
    boolean isStalled = !hasReceivedData && link.bytesIn() >= TRANSFER_BYTES_MIN;
    History history =
        new History(
            earlier.map(History::interruptions).orElse(0) + 1,
            isStalled ? earlier.map(History::stalls).orElse(0) + 1 : 0,
            ticker.nanos(),
            link.shared());
    histories.put(link.peer(), history);
    if (histories.size() > PEERS_MAX) {
      histories.remove(histories.keySet().iterator().next());
    }
    return history.interruptions() == TOLERATED_INTERRUPTIONS + 1;
  }

  /** Returns true while relayed connections with a peer are refused. */
  public boolean isSuspended(PeerId peer) {
    History history = histories.get(peer);
    return history != null
        && history.stalls() > TOLERATED_INTERRUPTIONS
        && ticker.nanos() - history.lastNanos()
            < ExponentialBackoff.delay(
                FIRST_DELAY_NANOS, history.stalls() - TOLERATED_INTERRUPTIONS - 1, DELAY_NANOS_MAX);
  }

  /** Returns true if a relay has recently kept interrupting a peer that syncs one of the scopes. */
  public boolean affects(List<ScopeId> scopes) {
    return histories.values().stream()
        .anyMatch(
            history ->
                history.interruptions() > TOLERATED_INTERRUPTIONS
                    && ticker.nanos() - history.lastNanos() < 2 * DELAY_NANOS_MAX
                    && scopes.stream().anyMatch(history.scopes()::contains));
  }

  /** Discards the history of a peer that had a direct connection. */
  public void remove(PeerId peer) {
    histories.remove(peer);
  }

  void clear() {
    histories.clear();
  }
}
