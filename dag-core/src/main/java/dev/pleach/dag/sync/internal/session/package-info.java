/**
 * Contains the state that all components of a session share: the peer, the shared scopes, the
 * flow-control credit and the outgoing messages.
 */
package dev.pleach.dag.sync.internal.session;
