package dev.pleach.simulator;

import dev.pleach.simulator.internal.workload.SyntheticCollection;
import java.util.Optional;

/**
 * Runs a {@link CollectionCase} repeatedly with different seeds. A large collection is built once
 * and shared by all runs, so the seed only determines the keys, the randomness and which documents
 * change.
 */
public final class CollectionRuns {
  private static final String AUTHOR = "author";

  private final int documents;
  private final int changed;
  private final CaseConditions conditions;
  private final Optional<SyntheticCollection> largeCollection;

  /** Creates a runner from the parameters that all runs share. */
  public CollectionRuns(int documents, int changed, CaseConditions conditions) {
    this.documents = documents;
    this.changed = changed;
    this.conditions = conditions;
    this.largeCollection =
        documents >= CollectionCase.LARGE
            ? Optional.of(
                new SyntheticCollection(
                    EnginePeer.Setting.of(documents),
                    SimulatedKeys.generateKey(SeededRandom.of(0).split(AUTHOR))))
            : Optional.empty();
  }

  /** Runs the case once with the given seed. */
  public CaseReport run(long seed) {
    return new CollectionCase(seed, documents, changed, conditions).measure(largeCollection);
  }
}
