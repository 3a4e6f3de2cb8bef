package dev.pleach.crdt;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.BlockStructure;
import dev.pleach.dag.block.Rejection;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.history.BlockColumns;
import dev.pleach.dag.history.DocumentUpdates;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Validates the updates that a {@link LocalDocument} receives. */
final class UpdateValidator {
  private UpdateValidator() {}

  /** Decodes untrusted bytes, and verifies that the authors have signed all blocks. */
  static DocumentUpdates decode(byte[] bytes) {
    List<SignedBlock> all = new ArrayList<>();
    try {
      DocumentUpdates.Header header = read(bytes, any -> BlockColumns.Receiver.into(all));
      SignatureVerifier verifier = new SignatureVerifier();
      all.forEach(verifier::add);
      verifier.finish();
      int end = Math.min(header.blockCount(), all.size());
      return new DocumentUpdates(header.name(), all.subList(0, end), all.subList(end, all.size()));
    } catch (MalformedException e) {
      throw invalid(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Reads updates, the history of a checkpoint, or the export of a collection, without verifying
   * the blocks.
   */
  static DocumentUpdates.Header read(
      byte[] bytes, Function<DocumentUpdates.Header, BlockColumns.Receiver> target) {
    if (DocumentUpdates.isEncoded(bytes)) {
      return DocumentUpdates.read(bytes, target);
    }
    return CheckpointFile.isEncoded(bytes)
        ? CheckpointFile.decode(bytes).readHistory(target)
        : ExportReader.read(bytes, target);
  }

  /**
   * The first block that updates depend on and that is absent, or the first fault in their
   * structure.
   */
  record Result(Optional<Cid> missing, Optional<Rejection> rejection) {
    boolean isValid() {
      return missing.isEmpty() && rejection.isEmpty();
    }
  }

  static Result checkLinks(List<SignedBlock> updates, BlockGraph graph) {
    Map<Cid, Block> known = new HashMap<>();
    int indexed = 0;
    for (int i = 0; i < updates.size(); i++) {
      Block block = updates.get(i).block();
      Block previous = updates.get(Math.max(0, i - 1)).block();
      // Most blocks follow only the previous block, and need no index.
      for (Cid link : block.links()) {
        if (!link.equals(previous.cid())) {
          for (; indexed < i; indexed++) {
            known.put(updates.get(indexed).block().cid(), updates.get(indexed).block());
          }
          if (known.computeIfAbsent(link, cid -> graph.find(cid).orElse(null)) == null) {
            return new Result(Optional.of(link), Optional.empty());
          }
        }
      }
      Optional<Rejection> rejection =
          BlockStructure.check(block, link -> known.getOrDefault(link, previous));
      if (rejection.isPresent()) {
        return new Result(Optional.empty(), rejection);
      }
    }
    return new Result(Optional.empty(), Optional.empty());
  }

  static IllegalArgumentException invalid(String reason) {
    return new IllegalArgumentException(
        "the updates are invalid ("
            + reason
            + "): pass the unchanged result of LocalDocument.save or updatesSince");
  }
}
