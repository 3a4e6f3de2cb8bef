package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerId;
import dev.pleach.port.StateRecord;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Decides which missing parts of transactions are worth waiting for. Used on the engine thread. */
public interface ExpectedParts {
  /**
   * Returns false if a missing part is known not to arrive. An implementation that returns true
   * must end the wait if it learns so later. Called during a commit.
   *
   * @param referrer the scope of the block that refers to the part
   * @param sender the sender of that block; empty if the block was read from the store
   */
  boolean expect(TransactionMarker.Dependency part, ScopeId referrer, Optional<PeerId> sender);

  /** Returns true if this device may still join the scope of an expected part. */
  default boolean mayJoin(ScopeId scope) {
    return false;
  }

  /**
   * Returns the records that the running commit must write, so that the decisions of {@link
   * #expect} survive a restart.
   *
   * @param isNeeded tests whether a waiting block may refer to a part
   */
  default List<StateRecord> takeRecords(Predicate<TransactionMarker.Dependency> isNeeded) {
    return List.of();
  }
}
