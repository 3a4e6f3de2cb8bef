package dev.pleach.simulator;

import dev.pleach.dag.SigningKey;
import dev.pleach.dag.block.Block;
import dev.pleach.simulator.internal.measurement.CostBudget;
import dev.pleach.simulator.internal.measurement.InformationBound;
import dev.pleach.simulator.internal.measurement.SyncMeasurement;
import dev.pleach.simulator.internal.workload.DocumentHistoryGenerator;
import dev.pleach.simulator.internal.workload.LayeredStore;
import dev.pleach.simulator.internal.workload.SyntheticCollection;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Measures the cost of syncing one collection between two peers. Each changed document was changed
 * on only one peer, and each peer made half of the changes. The measurement starts at the
 * handshake.
 *
 * <p>A large collection is not stored completely on two disks. For a large collection, only the
 * heads of the documents are compared, not their contents.
 *
 * @param seed the seed of all randomness
 * @param documents the number of documents, each of which has one block before the change
 * @param changed the number of documents that have one additional block on one peer
 * @param conditions the network conditions
 */
public record CollectionCase(long seed, int documents, int changed, CaseConditions conditions) {
  /** The number of documents from which a collection is treated as large. */
  static final int LARGE = 20_000;

  /** Checks that the numbers are consistent. */
  public CollectionCase {
    if (documents < 1 || changed < 0 || changed > documents) {
      throw new IllegalArgumentException(
          "documents must be at least 1, and changed must be between 0 and documents");
    }
  }

  /** Builds both stores, syncs the peers, and returns the measurements. */
  public CaseResult run() {
    return measure().result();
  }

  /**
   * Runs the case like {@link #run}, and adds the cost limits and the costs of alternative
   * algorithms.
   */
  public CaseReport measure() {
    return new CollectionRuns(documents, changed, conditions).run(seed);
  }

  /** Runs the case, using the prebuilt collection if the collection is large. */
  CaseReport measure(Optional<SyntheticCollection> prebuilt) {
    EnginePeer.Setting setting = EnginePeer.Setting.of(documents);
    if (prebuilt.isPresent()) {
      return measureLarge(prebuilt.get(), setting);
    }
    SeededRandom random = SeededRandom.of(seed).split("collection");
    List<SigningKey> keys = DocumentHistoryGenerator.generateAuthorKeys(3, random.split("authors"));
    List<DocumentHistoryGenerator> histories = new ArrayList<>();
    for (int number = 0; number < documents; number++) {
      histories.add(
          new DocumentHistoryGenerator(setting.document(number), keys, random.split(number)));
    }
    SimulatedDisk one = SimulatedDisk.empty();
    appendBlocks(one, histories, 0);
    SimulatedDisk other = one.copy();
    int half = changed / 2;
    SyncMeasurement measurement =
        new SyncMeasurement(
            seed,
            conditions,
            SyncMeasurement.InitialData.of(setting, one),
            SyncMeasurement.InitialData.of(setting, other));
    CaseResult result =
        measurement.run(
            () -> {
              appendBlocks(one, histories.subList(0, half), 1);
              appendBlocks(other, histories.subList(half, changed), 2);
            },
            documents,
            Set.of());
    return report(result, measurement.observation());
  }

  /**
   * Runs the case with two stores that share one base collection, which is too large to copy to
   * each disk.
   */
  private CaseReport measureLarge(SyntheticCollection collection, EnginePeer.Setting setting) {
    LayeredStore one = new LayeredStore(collection);
    LayeredStore other = new LayeredStore(collection);
    SeededRandom random = SeededRandom.of(seed).split("addition");
    List<SigningKey> writers =
        DocumentHistoryGenerator.generateAuthorKeys(2, random.split("writers"));
    int stride = Math.max(1, documents / Math.max(1, changed));
    int offset = random.nextInt(stride);
    IntStream ranks = IntStream.range(0, changed).map(i -> i * stride + offset);
    List<Integer> changedRanks = ranks.boxed().toList();
    SyncMeasurement measurement =
        new SyncMeasurement(
            seed,
            conditions,
            SyncMeasurement.InitialData.of(setting, one),
            SyncMeasurement.InitialData.of(setting, other));
    CaseResult result =
        measurement.run(
            () -> {
              List<Block> firstBlocks =
                  collection.appendBlocks(
                      one, writers.get(0), changedRanks.subList(0, changed / 2));
              List<Block> secondBlocks =
                  collection.appendBlocks(
                      other, writers.get(1), changedRanks.subList(changed / 2, changed));
              return new Gap(documents, List.of(secondBlocks, firstBlocks));
            },
            Set.of(),
            () -> one.hasHeadsOf(other) && other.hasHeadsOf(one));
    return report(result, measurement.observation());
  }

  private CaseReport report(CaseResult result, SyncMeasurement.Observation observation) {
    CostBudget budget = CostBudget.collection(changed, conditions.warm());
    long bound = InformationBound.collection(documents, changed);
    return CaseReport.of(result, observation, budget, bound, true);
  }

  /** Appends one block to each of the documents. */
  private static void appendBlocks(
      SimulatedDisk disk, List<DocumentHistoryGenerator> histories, int writer) {
    histories.forEach(one -> DocumentCase.load(disk, one, one.appendBlocks(1, List.of(writer))));
  }
}
