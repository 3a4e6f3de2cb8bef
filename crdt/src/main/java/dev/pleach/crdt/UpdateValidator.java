package dev.pleach.crdt;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.BlockStructure;
import dev.pleach.dag.block.Rejection;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.block.Tip;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.dag.history.DocumentUpdates;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Validates the updates that a {@link LocalDocument} receives. */
final class UpdateValidator {
  private UpdateValidator() {}

  /** Decodes untrusted bytes, and verifies that the authors have signed all blocks. */
  static DocumentUpdates decode(byte[] bytes) {
    Decoded<DocumentUpdates> decoded = DocumentUpdates.decode(bytes);
    DocumentUpdates updates =
        decoded.value().orElseThrow(() -> invalid(decoded.refusal().orElseThrow()));
    // Each signature is verified, because each may be passed on to another peer.
    Map<Tip, Integer> distances = new HashMap<>();
    List<SignedBlock> blocks = updates.withProofs();
    for (int i = blocks.size() - 1; i >= 0; i--) {
      SignedBlock signed = blocks.get(i);
      Block block = signed.block();
      Integer known = distances.remove(block.tip());
      int distance = signed.signature().isPresent() ? 0 : known == null ? Integer.MAX_VALUE : known;
      if (distance > SignedBlock.UNSIGNED_MAX || (distance == 0 && !signed.isVerified())) {
        throw invalid("block " + block.cid() + " has no valid signature");
      }
      block
          .back()
          .ifPresent(
              back ->
                  distances.merge(
                      new Tip(block.author(), block.seq() - 1, back), distance + 1, Math::min));
    }
    return updates;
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
