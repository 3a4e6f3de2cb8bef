package dev.pleach.replica.internal.scope;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.block.Frontier;

/** Gives benchmarks access to the in-memory summary of a scope, without a store. */
public final class TallyFixture {
  private final ScopeTally tally;

  /** Creates an empty summary. */
  public TallyFixture(ScopeSecret secret) {
    tally = new ScopeTally(secret);
  }

  /** Records that the heads of a document have changed. */
  public void moved(DocumentId document, Frontier before, Frontier after) {
    tally.moved(document, before, after);
  }

  /** Returns a value that depends on all recorded changes. */
  public long result() {
    return tally.digest().low();
  }
}
