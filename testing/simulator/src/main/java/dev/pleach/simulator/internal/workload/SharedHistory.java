package dev.pleach.simulator.internal.workload;

import dev.pleach.dag.SigningKey;
import dev.pleach.simulator.ApiBridge;
import dev.pleach.simulator.DocumentCase;
import dev.pleach.simulator.EnginePeer;
import dev.pleach.simulator.SeededRandom;
import dev.pleach.simulator.SimulatedDisk;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The initial state that both peers of a {@link DocumentCase} share.
 *
 * @param history the shared history, which may be branched but must not be extended
 * @param disk a disk with all blocks of the history, which each peer copies
 */
public record SharedHistory(DocumentHistoryGenerator history, SimulatedDisk disk) {
  public static SharedHistory of(
      DocumentCase documentCase, SeededRandom random, int signatureInterval) {
    EnginePeer.Setting setting = EnginePeer.Setting.of(1);
    List<SigningKey> keys =
        DocumentHistoryGenerator.generateAuthorKeys(
            documentCase.authors(), random.split("authors"));
    DocumentHistoryGenerator history =
        new DocumentHistoryGenerator(
            setting.document(0), keys, random.split("blocks"), signatureInterval);
    SimulatedDisk disk = SimulatedDisk.empty();
    List<Integer> allAuthors = IntStream.range(0, documentCase.authors()).boxed().toList();
    ApiBridge.load(
        disk,
        history,
        history.appendBlocks(documentCase.blocks() - documentCase.diff(), allAuthors));
    return new SharedHistory(history, disk);
  }
}
