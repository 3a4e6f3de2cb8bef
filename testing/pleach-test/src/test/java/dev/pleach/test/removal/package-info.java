/**
 * Checks with random histories that evictions, deletions and storage limits never destroy the last
 * copy of a write or of an attachment.
 *
 * <p>A {@code History} is a list of {@code Action}s, which a {@code Simulation} performs through
 * the public API. The {@code Ledger} records what the users have written, and finds the copies in
 * the stores and in the sync folder. Each {@code Law} is an expectation about these copies.
 */
package dev.pleach.test.removal;
