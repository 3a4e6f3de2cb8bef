/**
 * Implements the head exchange protocol, in which two peers determine and send the blocks that each
 * side lacks. The package performs no I/O.
 *
 * <p>{@link dev.pleach.dag.sync.internal.PeerSession} is the state machine of one connection. The
 * session reads the replica through {@link dev.pleach.dag.sync.internal.ReplicaView} and emits its
 * actions as {@link dev.pleach.dag.sync.internal.SessionOutput} values.
 *
 * <p>This package contains the types that a driver uses. The implementation is in the following
 * subpackages, each of which depends only on those listed before it:
 *
 * <ul>
 *   <li>{@code wire}: the encoding of messages
 *   <li>{@code pack}: the selection and encoding of blocks to send
 *   <li>{@code session}: the state that all parts of a session share
 *   <li>{@code exchange}: the exchange of one document
 *   <li>{@code documents}: the coordination of all documents of a session
 *   <li>{@code compare}: the search for the differing documents of a scope
 * </ul>
 *
 * <p>Two classes decide what a peer lacks: {@code compare.ScopeDiffHandler} for the documents of a
 * scope, and {@code exchange.TipDifference} for the blocks of a document. The timers of {@code
 * PeerSession} define everything that happens without a message.
 */
package dev.pleach.dag.sync.internal;
