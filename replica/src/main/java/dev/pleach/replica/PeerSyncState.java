package dev.pleach.replica;

import dev.pleach.port.PeerId;
import java.time.Instant;
import java.util.Optional;

/**
 * What this device knows about a peer's copy of a database. The peer may have synced with other
 * devices since.
 *
 * @param peer the id of the peer
 * @param isConnected whether the peer is connected now, and syncs the database
 * @param lastContact the last time at which the peer synced a part of the database with this device
 * @param missingDocuments the documents that have changed here since the peer last confirmed their
 *     collections, up to {@link Replicator#BEHIND_MAX}; while the peer is absent, includes the
 *     changes outside its subscriptions
 */
public record PeerSyncState(
    PeerId peer, boolean isConnected, Optional<Instant> lastContact, long missingDocuments) {}
