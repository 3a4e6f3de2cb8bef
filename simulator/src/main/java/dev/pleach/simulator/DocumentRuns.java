package dev.pleach.simulator;

import java.util.Optional;

/**
 * Runs a {@link DocumentCase} repeatedly with different seeds. A large shared history is built once
 * for all runs, so the seed only determines the keys of the peers and the differing blocks.
 */
public final class DocumentRuns {
  /** The number of blocks from which a document is treated as large. */
  static final int LARGE = 100_000;

  private final DocumentCase first;
  private final Optional<DocumentBase> large;

  /** Creates a runner for a case. The seed of the case is ignored. */
  public DocumentRuns(DocumentCase any) {
    first = any;
    large = any.blocks() >= LARGE ? Optional.of(any.commonBase()) : Optional.empty();
  }

  /** Runs the case once with the given seed. */
  public CaseReport run(long seed) {
    DocumentCase own =
        new DocumentCase(
            seed,
            first.blocks(),
            first.diff(),
            first.authors(),
            first.changedAuthors(),
            first.behind(),
            first.equivocators(),
            first.conditions());
    return large.isPresent() ? own.measure(large.get()) : own.measure();
  }
}
