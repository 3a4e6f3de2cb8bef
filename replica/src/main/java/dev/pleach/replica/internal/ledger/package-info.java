/** Which chunks belong together, which documents name them, and when they go. */
package dev.pleach.replica.internal.ledger;
