package dev.pleach.replica.internal.kernel.ingest;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.replica.internal.kernel.commit.Committer;
import dev.pleach.replica.internal.kernel.commit.PurgeCommit;
import dev.pleach.replica.internal.kernel.scope.BlockOpener;
import dev.pleach.replica.internal.kernel.scope.HistoryReader;
import dev.pleach.replica.internal.kernel.store.BlockReplacement;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.PurgeIndex;
import dev.pleach.replica.internal.kernel.store.PurgeRecord.Heights;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Replaces provisional stubs with received originals, which reverses a purge that has lost its
 * effect. An original needs no signature, because the original hashes to the CID of its stub. Must
 * be used only on the engine thread.
 */
final class OriginalRestorer {
  private final LocalStore local;
  private final HistoryReader histories;
  private final Committer committer;

  OriginalRestorer(LocalStore local, HistoryReader histories, Committer committer) {
    this.local = local;
    this.histories = histories;
    this.committer = committer;
  }

  /** Stores those of the received blocks whose stubs are provisional, and returns their number. */
  int restore(DocumentName name, List<SignedBlock> received) {
    DocumentId document = name.documentId();
    if (!local.purges().isUnfinished(new PurgeIndex.Target(name.scope(), document))
        || local.corruption().isCorrupt(document)) {
      return 0;
    }
    BlockOpener opener = histories.opener(name.scope());
    Map<Cid, SignedBlock> originals = new HashMap<>();
    long lowest = Long.MAX_VALUE;
    long highest = 0;
    for (SignedBlock signed : received) {
      Block block = signed.block();
      Optional<SignedBlock> stored =
          block.isStub() || !block.document().equals(document)
              ? Optional.empty()
              : local.blocks().get(document, block.cid());
      if (stored
          .filter(
              stub ->
                  opener.isProvisional(stub.block())
                      && Arrays.equals(stub.block().bytes(), block.toStub().bytes()))
          .isPresent()) {
        originals.put(
            block.cid(),
            signed.isVerified()
                ? signed
                : new SignedBlock(block, stored.orElseThrow().signature()));
        lowest = Math.min(lowest, block.height());
        highest = Math.max(highest, block.height());
      }
    }
    OptionalLong from = originals.isEmpty() ? OptionalLong.empty() : OptionalLong.of(0);
    int restored = 0; // A stub that is stored only to authenticate others is not replaced.
    while (from.isPresent()) {
      PurgeCommit commit = committer.newPurgeCommit();
      BlockReplacement replacement =
          commit.replace(
              name,
              new Heights(lowest, highest),
              from.getAsLong(),
              stub -> originals.getOrDefault(stub.block().cid(), stub));
      from = replacement.next();
      if (!replacement.after().isEmpty()) {
        restored += replacement.after().size();
        commit.reevaluate(name);
        commit.commit();
      }
    }
    return restored;
  }
}
