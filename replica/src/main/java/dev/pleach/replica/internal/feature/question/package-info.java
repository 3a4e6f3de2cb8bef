/**
 * Asks a peer what the peer stores of a scope (docs/spec/sync-state.md). {@code Questions} sends a
 * question, the peer replies with a {@code ScopeReport}, and an {@code Answer} compares that report
 * with the local state. The sync state and the upload of attachments use the answers.
 */
package dev.pleach.replica.internal.feature.question;
