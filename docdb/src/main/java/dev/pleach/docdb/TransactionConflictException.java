package dev.pleach.docdb;

import dev.pleach.docdb.internal.access.TransactionRunner;

/**
 * Thrown when a transaction cannot commit because its documents were changed concurrently during
 * every attempt. Nothing was written.
 */
public final class TransactionConflictException extends RuntimeException {
  private static final long serialVersionUID = 1;

  TransactionConflictException() {
    super(
        "nothing is committed: the transaction ran "
            + TransactionRunner.ATTEMPTS_MAX
            + " times, and each time a document that it had read was changed meanwhile; make it"
            + " shorter, or use operators such as $inc instead of reading");
  }
}
