package dev.pleach.dag.sync.internal;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A cache of what a session learns about one peer. An implementation may evict any entry at any
 * time.
 */
public interface ScopeMemory {
  /** An implementation that stores nothing. */
  ScopeMemory NONE =
      new ScopeMemory() {
        @Override
        public Optional<ScopeAgreement> recall(ScopeId scope) {
          return Optional.empty();
        }

        @Override
        public void remember(ScopeId scope, ScopeAgreement agreement) {}
      };

  /** Returns the agreement that was last stored for a scope, or empty if there is none. */
  Optional<ScopeAgreement> recall(ScopeId scope);

  /**
   * Records the time that the peer has reported.
   *
   * @param millis the peer's time when it sent HELLO, in milliseconds since 1970-01-01T00:00Z
   */
  default void timeOfDay(long millis) {}

  /**
   * Records that the peer has durably stored all blocks that the local document contained when it
   * had the given number of blocks.
   */
  default void holds(DocumentId document, long blocks) {}

  /** Stores the agreement for a scope, replacing the previous one. */
  void remember(ScopeId scope, ScopeAgreement agreement);

  /**
   * Stores an agreement that is expensive to compute. An implementation that discards the agreement
   * need not call the supplier.
   */
  default void rememberLazily(ScopeId scope, Supplier<ScopeAgreement> agreement) {
    remember(scope, agreement.get());
  }
}
