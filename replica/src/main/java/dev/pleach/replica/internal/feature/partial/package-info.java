/**
 * Syncs only some documents of a scope. A {@code ScopeNegotiation} exchanges the interests of two
 * peers, a {@code PeerSubset} lists the wanted documents to the ordinary sync session, and a {@code
 * DocumentEvictor} removes the documents that this device no longer wants.
 */
package dev.pleach.replica.internal.feature.partial;
