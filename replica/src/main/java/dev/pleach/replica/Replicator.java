package dev.pleach.replica;

import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * A persistent duty to keep a peer up to date, and how it stands.
 *
 * @param address where the peer is dialled, again and again, also after a restart
 * @param peer who answered there last, if anybody did
 * @param isConnected whether a connection is open now
 * @param failures failed dials since the last success
 * @param lastError why the last dial or connection ended, empty if all is well
 * @param lastErrorAt when, by this device's time of day
 * @param scopes what is replicated; empty for everything
 * @param isPaused whether nothing is replicated until {@link Replica#resumeReplicator}
 * @param behind documents that are not known to be the same at the peer, up to {@link #BEHIND_MAX}:
 *     while connected those that are being brought into agreement, else, or if nothing is shared,
 *     those that have changed here since both last agreed; empty if the peer never answered. Of a
 *     replicator that only pulls, none are behind while it is not connected
 * @param direction which way documents go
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
  /** More documents than this are not counted. */
  public static final int BEHIND_MAX = 10_000;

  /** Copies the set. */
  public Replicator {
    scopes = Set.copyOf(scopes);
  }

  /** A duty to replicate in both directions. */
  public Replicator(
      PeerAddress address,
      Optional<PeerId> peer,
      boolean isConnected,
      long failures,
      Optional<String> lastError,
      Optional<Instant> lastErrorAt,
      Set<ScopeId> scopes,
      boolean isPaused,
      OptionalLong behind) {
    this(
        address,
        peer,
        isConnected,
        failures,
        lastError,
        lastErrorAt,
        scopes,
        isPaused,
        behind,
        Direction.BOTH);
  }

  /** A duty to replicate everything, of which no more is known. */
  public Replicator(
      PeerAddress address,
      Optional<PeerId> peer,
      boolean isConnected,
      long failures,
      Optional<String> lastError) {
    this(
        address,
        peer,
        isConnected,
        failures,
        lastError,
        Optional.empty(),
        Set.of(),
        false,
        OptionalLong.empty());
  }
}
