/**
 * Provides the operations of a replica that only the other modules of Pleach use. Start with {@link
 * ReplicaInternals}.
 */
package dev.pleach.replica.internal;
