package dev.pleach.test;

import dev.pleach.port.StoreException;

/** Reports a failure for a batch that the simulated store has written. */
final class InDoubtCommitException extends StoreException {
  private static final long serialVersionUID = 1;

  InDoubtCommitException(String device) {
    super("the simulated store of " + device + " lost its connection during a commit");
  }
}
