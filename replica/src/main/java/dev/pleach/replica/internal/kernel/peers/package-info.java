/**
 * Syncs with connected peers. {@code ConnectionManager} creates a {@code PeerLink} for each
 * connection, and the link runs the session. {@code LinkUpdater} passes local changes to the links,
 * and {@code PeerLinks} answers queries about the links. {@code PeerNetwork} connects these
 * components.
 */
package dev.pleach.replica.internal.kernel.peers;
