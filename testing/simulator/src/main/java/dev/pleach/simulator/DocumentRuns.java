package dev.pleach.simulator;

import dev.pleach.simulator.internal.workload.SharedHistory;
import java.util.Optional;

/**
 * Runs a {@link DocumentCase} repeatedly with different seeds. A large shared history is built once
 * for all runs, so the seed only determines the keys of the peers and the differing blocks.
 */
public final class DocumentRuns {
  /** The number of blocks from which a document is treated as large. */
  static final int LARGE = 100_000;

  private final DocumentCase template;
  private final Optional<SharedHistory> sharedHistory;

  /** Creates a runner for a case. The seed of the case is ignored. */
  public DocumentRuns(DocumentCase documentCase) {
    template = documentCase;
    sharedHistory =
        documentCase.blocks() >= LARGE
            ? Optional.of(documentCase.buildSharedHistory())
            : Optional.empty();
  }

  /** Runs the case once with the given seed. */
  public CaseReport run(long seed) {
    DocumentCase seededCase =
        new DocumentCase(
            seed,
            template.blocks(),
            template.diff(),
            template.authors(),
            template.changedAuthors(),
            template.behind(),
            template.equivocators(),
            template.conditions());
    return sharedHistory.isPresent()
        ? seededCase.measure(sharedHistory.get())
        : seededCase.measure();
  }
}
