package dev.pleach.replica;

import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The settings and status of a replicator: a persistent task that keeps one peer up to date.
 *
 * @param address the address that is dialled and redialled, also after a restart
 * @param peer the peer that last responded at the address, if any
 * @param isConnected whether a connection is open now
 * @param failures the number of failed dials since the last successful dial
 * @param lastError the reason why the last dial or connection ended; empty if there is no error
 * @param lastErrorAt the time of the last error, by this device's clock
 * @param scopes the replicated scopes; empty if all scopes are replicated
 * @param isPaused whether replication is paused until {@link Replica#resumeReplicator} is called
 * @param behind the number of documents that are not known to be equal on the peer, up to {@link
 *     #BEHIND_MAX}; empty if the peer has never responded. While the peer is connected, the
 *     documents that are being synced are counted. While the peer is disconnected or shares no
 *     scope, the documents that have changed locally since the two sides were last in sync are
 *     counted. For a disconnected replicator that only pulls, the number is zero
 * @param direction the direction in which documents are replicated
 */
public record Replicator(
    PeerAddress address,
    Optional<PeerId> peer,
    boolean isConnected,
    long failures,
    Optional<String> lastError,
    Optional<Instant> lastErrorAt,
    Set<ScopeId> scopes,
    boolean isPaused,
    OptionalLong behind,
    Direction direction) {
  /** The limit at which the count of {@code behind} stops. */
  public static final int BEHIND_MAX = 10_000;

  /** Copies the set. */
  public Replicator {
    scopes = Set.copyOf(scopes);
  }
}
