package dev.pleach.replica.internal.kernel.pool;

import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerDiscovery;
import dev.pleach.port.PeerId;
import dev.pleach.port.Ticker;
import dev.pleach.port.Transport;
import dev.pleach.replica.SyncReason;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports why the pools in the signalling rooms of databases find no peers. The application has no
 * handle to these pools, so their failures go to the sync state and to the log. Must be used only
 * on the engine thread.
 */
public final class DatabaseRooms {
  private static final Logger LOG = LoggerFactory.getLogger(DatabaseRooms.class);
  private static final int REASON_CHARS_MAX = 500;
  private static final int LINES_PER_MINUTE_MAX = 10;
  private static final long MINUTE_NANOS = 60_000_000_000L;

  private final List<PeerPool> explicit;
  private final List<PeerPool> background;
  private final Ticker ticker;
  private long windowNanos;
  private int lines;
  private String loggedReason = "";

  /** Creates the reporter over live views of the application's pools and of all other pools. */
  DatabaseRooms(Ticker ticker, List<PeerPool> explicit, List<PeerPool> background) {
    this.explicit = explicit;
    this.background = background;
    this.ticker = ticker;
  }

  /** Returns the discovery mechanisms that have a room for each database. Thread-safe. */
  public static List<PeerDiscovery> discoveries(List<Transport> transports) {
    return transports.stream()
        .flatMap(transport -> transport.discovery().flatMap(PeerDiscovery::forDatabases).stream())
        .toList();
  }

  /**
   * Returns true if a refused token prevents the discovery of a database's peers. A device with
   * explicit topics may have tokens only for those topics, so a refusal of the database's room
   * alone does not count for such a device.
   */
  public boolean isTokenRefused(List<ScopeId> database) {
    List<PeerPool> rooms = background.stream().filter(one -> one.roomOwner().isPresent()).toList();
    // A database beyond the limit on rooms would get the same answer as the other databases.
    Optional<PeerPool> room =
        rooms.stream()
            .filter(pool -> pool.roomOwner().filter(database::contains).isPresent())
            .findFirst()
            .or(() -> rooms.stream().findFirst());
    List<PeerPool> topics = topics();
    return topics.isEmpty()
        ? room.filter(PeerPool::isTokenRefused).isPresent()
        : topics.stream().allMatch(PeerPool::isTokenRefused)
            && room.filter(pool -> pool.status().unreachable().isEmpty()).isEmpty();
  }

  /** Returns false if the application has topics, and the filter of each topic rejects the peer. */
  boolean accepts(PeerId peer) {
    List<PeerPool> topics = topics();
    return topics.isEmpty()
        || topics.stream().anyMatch(pool -> pool.options().isPeerValid().test(peer));
  }

  private List<PeerPool> topics() {
    return explicit.stream().filter(pool -> !pool.isPaused() && pool.hasRendezvous()).toList();
  }

  /**
   * Logs a failure once for all databases. The application's own pools report the failures of the
   * same servers, so nothing is logged if such pools exist.
   *
   * @param reason the failure, or an empty string if the room is reachable again
   */
  void logFailure(PeerPool pool, String reason) {
    if (pool.roomOwner().isEmpty() || !topics().isEmpty() || reason.equals(loggedReason)) {
      return;
    }
    loggedReason = reason;
    if (!reason.isEmpty() && isWithinLogLimit()) {
      String line = reason.substring(0, Math.min(reason.length(), REASON_CHARS_MAX));
      LOG.warn(
          "cannot look for peers over WebRTC: {}{}",
          line.replaceAll("\\p{Cntrl}", " "),
          pool.isTokenRefused() ? ". " + SyncReason.TOKEN_REFUSED.remedy() : "");
    }
  }

  /** Counts a line. An untrusted server could otherwise flood the log with varying reasons. */
  private boolean isWithinLogLimit() {
    long now = ticker.nanos();
    if (lines == 0 || now - windowNanos > MINUTE_NANOS) {
      windowNanos = now;
      lines = 0;
    }
    return ++lines <= LINES_PER_MINUTE_MAX;
  }
}
