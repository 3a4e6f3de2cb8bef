package dev.pleach.crdt;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.BlockStructure;
import dev.pleach.dag.block.Rejection;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.dag.history.DocumentUpdates;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Validates the updates that a {@link LocalDocument} receives. */
final class UpdateValidator {
  private UpdateValidator() {}

  /** Decodes untrusted bytes, and verifies that the authors have signed all blocks. */
  static DocumentUpdates decode(byte[] bytes) {
    Decoded<DocumentUpdates> decoded = DocumentUpdates.decode(bytes);
    DocumentUpdates updates =
        decoded.value().orElseThrow(() -> invalid(decoded.refusal().orElseThrow()));
    // Each signature is verified, because each may be passed on to another peer.
    Map<Cid, Integer> distances = new HashMap<>();
    for (int i = updates.blocks().size() - 1; i >= 0; i--) {
      SignedBlock signed = updates.blocks().get(i);
      Block block = signed.block();
      int distance =
          signed.signature().isPresent()
              ? 0
              : distances.getOrDefault(block.cid(), Integer.MAX_VALUE);
      if (distance > SignedBlock.UNSIGNED_MAX || (distance == 0 && !signed.isVerified())) {
        throw invalid("block " + block.cid() + " has no valid signature");
      }
      // The check of the structure proves that this link leads to a block of the same author.
      block.back().ifPresent(back -> distances.merge(back, distance + 1, Math::min));
    }
    return updates;
  }

  /**
   * Returns a block that the updates depend on, and that neither the graph nor the updates contain.
   */
  static Optional<Cid> findMissingLink(List<SignedBlock> updates, BlockGraph graph) {
    Set<Cid> earlier = new HashSet<>();
    for (SignedBlock signed : updates) {
      for (Cid link : signed.block().links()) {
        if (!earlier.contains(link) && !graph.contains(link)) {
          return Optional.of(link);
        }
      }
      earlier.add(signed.block().cid());
    }
    return Optional.empty();
  }

  /** Validates the structure of updates that have no missing link. */
  static Optional<Rejection> checkStructure(List<SignedBlock> updates, BlockGraph graph) {
    Map<Cid, Block> received = new HashMap<>();
    updates.forEach(signed -> received.put(signed.block().cid(), signed.block()));
    return updates.stream()
        .flatMap(
            signed ->
                BlockStructure.check(
                    signed.block(), link -> received.computeIfAbsent(link, graph::block))
                    .stream())
        .findFirst();
  }

  static IllegalArgumentException invalid(String reason) {
    return new IllegalArgumentException(
        "the updates are invalid ("
            + reason
            + "): pass the unchanged result of LocalDocument.save or updatesSince");
  }
}
