/** Coordinates the exchanges, pushes, deliveries and retries of all documents of a session. */
package dev.pleach.dag.sync.internal.documents;
