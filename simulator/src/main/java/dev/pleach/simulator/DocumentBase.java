package dev.pleach.simulator;

import dev.pleach.dag.SigningKey;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The initial state that both peers of a {@link DocumentCase} share.
 *
 * @param history the shared history, which may be branched but must not be extended
 * @param disk a disk with all blocks of the history, which each peer copies
 */
record DocumentBase(DocumentHistory history, SimulatedDisk disk) {
  static DocumentBase of(DocumentCase of, SeededRandom chance, int sparse) {
    EnginePeer.Setting setting = EnginePeer.Setting.of(1);
    List<SigningKey> keys = DocumentHistory.drawAuthors(of.authors(), chance.split("authors"));
    DocumentHistory history =
        new DocumentHistory(setting.document(0), keys, chance.split("blocks"), sparse);
    SimulatedDisk disk = SimulatedDisk.empty();
    List<Integer> everybody = IntStream.range(0, of.authors()).boxed().toList();
    DocumentCase.load(disk, history, history.grow(of.blocks() - of.diff(), everybody));
    return new DocumentBase(history, disk);
  }
}
