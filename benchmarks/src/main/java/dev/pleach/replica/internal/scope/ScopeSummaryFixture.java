package dev.pleach.replica.internal.scope;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.block.Frontier;

/** Gives benchmarks access to the in-memory summary of a scope, without a store. */
public final class ScopeSummaryFixture {
  private final ScopeSummary summary;

  /** Creates an empty summary. */
  public ScopeSummaryFixture(ScopeSecret secret) {
    summary = new ScopeSummary(secret);
  }

  /** Records that the heads of a document have changed. */
  public void headsChanged(DocumentId document, Frontier before, Frontier after) {
    summary.onHeadsChanged(document, before, after);
  }

  /** Returns a value that depends on all recorded changes. */
  public long result() {
    return summary.digest().low();
  }
}
