package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.Block;
import dev.pleach.replica.internal.kernel.commit.TransactionMarker.Dependency;
import dev.pleach.replica.internal.kernel.commit.TransactionMarker.Part;
import dev.pleach.replica.internal.kernel.scope.HistoryReader;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.PurgeIndex;
import dev.pleach.replica.internal.kernel.store.PurgeRecord;
import java.util.List;
import java.util.Optional;

/**
 * Lets a stub wait for the heads of its purge. A stub lacks the values that later blocks have
 * replaced, so a document without those blocks would show a state that has never existed. The
 * dependency on the heads has the form of a part in the stub's own document, with a sequence number
 * that no block has. Must be used only on the engine thread.
 */
record PurgeHeads(LocalStore local, HistoryReader histories) {
  private static final long SEQ = 0;

  /** Returns true if a dependency stands for the heads of a purge. */
  static boolean isFor(Dependency dependency) {
    return dependency.part().seq() == SEQ;
  }

  static Dependency dependencyOf(DocumentName name, Block stub) {
    return new Dependency(new Part(name.scope(), name.documentId(), SEQ), stub.author());
  }

  /** Returns the first readable stub that must wait, among the latest blocks of a document. */
  Optional<Block> firstWaitingStub(DocumentName name, List<Block> latest) {
    if (latest.stream().noneMatch(Block::isStub)) {
      return Optional.empty();
    }
    List<PurgeRecord> records =
        recordsLackingHeads(new PurgeIndex.Target(name.scope(), name.documentId()), latest);
    return latest.stream()
        .filter(block -> !records.isEmpty() && block.isStub())
        .filter(
            stub -> {
              PurgeRecord.StubKey key = PurgeRecord.StubKey.of(stub.stored());
              return records.stream().anyMatch(record -> record.maskOf(key).isPresent());
            })
        .findFirst()
        .filter(stub -> histories.opener(name.scope()).open(stub).isOpened());
  }

  /** Returns true if a head is neither stored nor among some unwritten blocks. */
  boolean areLacking(Part part, List<Block> unwritten) {
    return !recordsLackingHeads(new PurgeIndex.Target(part.scope(), part.document()), unwritten)
        .isEmpty();
  }

  /** The heads of a revoked record may never arrive, and an attestation has no heads. */
  private List<PurgeRecord> recordsLackingHeads(PurgeIndex.Target target, List<Block> unwritten) {
    return local.purges().entries(target).stream()
        .filter(entry -> entry.state() == PurgeIndex.State.PENDING)
        .filter(entry -> !local.corruption().isCorrupt(entry.id()))
        .flatMap(entry -> local.purges().record(entry).stream())
        .filter(record -> !record.isAttestation())
        .filter(record -> !record.heads().stream().allMatch(head -> has(target, head, unwritten)))
        .filter(
            record ->
                histories
                    .access(target.scope())
                    .erasureFilter(() -> List.of(record.block()))
                    .test(record.block()))
        .toList();
  }

  private boolean has(PurgeIndex.Target target, Cid head, List<Block> unwritten) {
    return local.blocks().contains(target.document(), head)
        || unwritten.stream().anyMatch(block -> block.cid().equals(head));
  }
}
