/**
 * The joined scopes and their documents, as sync sessions read them. The entry point is {@code
 * StoredReplica}.
 */
package dev.pleach.replica.internal.kernel.scope;
