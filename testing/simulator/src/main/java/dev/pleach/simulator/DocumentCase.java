package dev.pleach.simulator;

import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.StoreLoader;
import dev.pleach.simulator.internal.measurement.CostBudget;
import dev.pleach.simulator.internal.measurement.InformationBound;
import dev.pleach.simulator.internal.measurement.SyncMeasurement;
import dev.pleach.simulator.internal.workload.DocumentHistoryGenerator;
import dev.pleach.simulator.internal.workload.SharedHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Measures the cost of syncing one document between two peers, where one or both peers lack some of
 * the newest blocks. The measurement starts at the first message that concerns only this document.
 *
 * @param seed the seed of all randomness
 * @param blocks the total number of blocks in the document
 * @param diff the number of blocks that only one peer has
 * @param authors the number of authors of the document
 * @param changedAuthors the number of authors who wrote the differing blocks
 * @param behind the peers that lack blocks
 * @param equivocators the number of changed authors who wrote on both peers and thereby forked
 *     their chains
 * @param conditions the network conditions
 */
public record DocumentCase(
    long seed,
    int blocks,
    int diff,
    int authors,
    int changedAuthors,
    Behind behind,
    int equivocators,
    CaseConditions conditions) {
  /** Selects the peers that lack blocks. */
  public enum Behind {
    /** Only the dialling peer lacks blocks. */
    ONE,
    /** Each peer has written blocks that the other peer lacks. */
    BOTH
  }

  /** Checks that the numbers are consistent. */
  public DocumentCase {
    if (blocks < 1 || diff < 0 || diff > blocks || authors < 1) {
      throw new IllegalArgumentException(
          "blocks and authors must be at least 1, and diff must be between 0 and blocks");
    }
    int minChangedAuthors = behind == Behind.BOTH ? 2 : 1;
    if (authors < minChangedAuthors
        || changedAuthors < minChangedAuthors
        || changedAuthors > authors) {
      throw new IllegalArgumentException(
          "changed authors must be " + minChangedAuthors + " to the number of authors, " + authors);
    }
    if (equivocators < 0 || (equivocators > 0 && behind != Behind.BOTH)) {
      throw new IllegalArgumentException(
          "equivocators must not be negative, and must be 0 unless both peers have written");
    }
    if (equivocators > changedAuthors) {
      throw new IllegalArgumentException("more equivocators than changed authors");
    }
  }

  /** Builds both stores, syncs the peers, and returns the measurements. */
  public CaseResult run() {
    return run(0);
  }

  /**
   * Runs the case like {@link #run()}, with stores that retain only every {@code
   * signatureInterval}-th signature of each author.
   */
  CaseResult run(int signatureInterval) {
    return measure(signatureInterval).result();
  }

  /**
   * Runs the case like {@link #run}, and adds the cost limits and the costs of alternative
   * algorithms.
   */
  public CaseReport measure() {
    return measure(0);
  }

  private CaseReport measure(int signatureInterval) {
    return measure(SharedHistory.of(this, documentRandom(), signatureInterval));
  }

  /** Returns the source of all randomness that is used to generate the document. */
  private SeededRandom documentRandom() {
    return SeededRandom.of(seed).split("document");
  }

  /**
   * Generates the history that both peers share from a fixed seed, so that runs with different
   * seeds can reuse the history.
   */
  SharedHistory buildSharedHistory() {
    return SharedHistory.of(this, SeededRandom.of(0).split("document"), 0);
  }

  /** Runs the case on a prebuilt shared history. */
  CaseReport measure(SharedHistory base) {
    EnginePeer.Setting setting = EnginePeer.Setting.of(1);
    SimulatedDisk one = base.disk().copy();
    SimulatedDisk other = base.disk().copy();
    SeededRandom random = documentRandom().split("blocks");
    int firstBlockCount = behind == Behind.BOTH ? diff / 2 : 0;
    DocumentHistoryGenerator firstBranch = base.history().branch(random.split("one"));
    DocumentHistoryGenerator secondBranch = base.history().branch(random.split("other"));
    SyncMeasurement measurement =
        new SyncMeasurement(
            seed,
            conditions,
            SyncMeasurement.InitialData.of(setting, one),
            SyncMeasurement.InitialData.of(setting, other));
    CaseResult result =
        measurement.run(
            () -> {
              load(one, firstBranch, firstBranch.appendBlocks(firstBlockCount, writers(0)));
              load(
                  other,
                  secondBranch,
                  secondBranch.appendBlocks(diff - firstBlockCount, writers(1)));
            },
            1,
            Set.of(WireMeter.DOC_OPEN, WireMeter.PACK));
    CostBudget budget =
        behind == Behind.ONE
            ? CostBudget.oneBehind()
            : CostBudget.bothBehind(authors, changedAuthors, equivocators);
    long bound = InformationBound.document(blocks, diff);
    return CaseReport.of(result, measurement.observation(), budget, bound, false);
  }

  /**
   * Returns the authors who write on one peer: every second changed author, plus the equivocators,
   * who write on both peers.
   */
  private List<Integer> writers(int side) {
    List<Integer> writers = new ArrayList<>();
    for (int author = 0; author < changedAuthors; author++) {
      if (behind == Behind.ONE || author % 2 == side || author < equivocators) {
        writers.add(author);
      }
    }
    return writers;
  }

  static void load(SimulatedDisk disk, DocumentHistoryGenerator history, List<SignedBlock> blocks) {
    Store store = disk.open();
    StoreLoader loader = new StoreLoader(store);
    blocks.forEach(block -> loader.add(history.name(), block));
    loader.finish();
    store.close();
  }
}
