package dev.pleach.node.internal.runtime;

import dev.pleach.node.internal.runtime.Counters.Count;
import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.ForwardingStore;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.StoredMarks;

/** Wraps a store to count commits and measure their duration. */
record CountingStore(Store inner, Counters counters) implements ForwardingStore {
  @Override
  public CommitResult commit(Batch batch) {
    long began = System.nanoTime();
    try {
      CommitResult result = inner.commit(batch);
      if (result instanceof CommitResult.Committed) {
        counters.add(Count.COMMITS, 1);
        counters.add(Count.WRITES, StoredMarks.changedDocuments(batch));
      }
      return result;
    } catch (RuntimeException e) {
      counters.add(Count.WRITE_ERRORS, 1);
      throw e;
    } finally {
      counters.commits().add(System.nanoTime() - began);
    }
  }
}
