package dev.pleach.simulator;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.BlockStructure;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Batch;
import dev.pleach.replica.StoredMarks;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Verifies the invariants of everything that an engine writes to a simulated disk. Every block must
 * have its ancestors, be structurally valid and be covered by a signature, and the stored heads
 * must be the heads of all blocks.
 *
 * <p>The checker recomputes these facts from the blocks. The checker relies on the engine only to
 * mark the detached blocks: signed descendant blocks that are stored only to authenticate earlier
 * blocks. A detached block may lack ancestors and is not part of its document.
 */
final class DiskChecker {
  private final String host;
  private final SimulatedDisk disk;
  private final Set<SignedBlock> verified;
  private final Map<DocumentId, Frontier> heads = new HashMap<>();
  private final Map<DocumentId, List<Block>> blocks = new HashMap<>();
  private final Set<Cid> seen = new HashSet<>();
  private final Set<Cid> kept = new HashSet<>();
  private final Set<DocumentId> withKept = new HashSet<>();

  DiskChecker(String host, SimulatedDisk disk, Set<SignedBlock> verified) {
    this.host = host;
    this.disk = disk;
    this.verified = verified;
    disk.indexes()
        .forEach((index, rows) -> rows.keySet().forEach(key -> noteKept(index, key, true)));
    disk.blocks().values().forEach(signed -> take(signed.block()));
  }

  /** Checks a batch that has just become durable. */
  void committed(Batch batch) {
    batch.indexRows().forEach(row -> noteKept(row.index(), row.key(), row.value().isPresent()));
    for (SignedBlock signed : batch.blocks()) {
      Block block = signed.block();
      if (kept.contains(block.cid())) {
        continue;
      }
      for (Cid link : block.links()) {
        if (!disk.blocks().containsKey(link)) {
          throw fault("stored " + block + " without its ancestor " + link);
        }
      }
      Optional<?> broken = BlockStructure.check(block, this::stored);
      if (broken.isPresent()) {
        throw fault("stored an invalid block: " + broken.get());
      }
    }
    batch.blocks().stream().map(SignedBlock::block).sorted(Block.TOPOLOGICAL).forEach(this::take);
    Set<DocumentId> touched = new HashSet<>();
    batch.headMoves().stream()
        .filter(move -> move.next().isEmpty())
        .forEach(move -> forget(move.document(), Set.copyOf(batch.dropped())));
    batch.headMoves().forEach(move -> touched.add(move.document()));
    touched.forEach(this::checkHeads);
  }

  private void noteKept(String index, byte[] key, boolean isKept) {
    Optional<Cid> marked = StoredMarks.kept(index, key);
    if (marked.isPresent() && isKept) {
      kept.add(marked.get());
    } else {
      marked.ifPresent(kept::remove);
    }
  }

  private Block stored(Cid cid) {
    return Optional.ofNullable(disk.blocks().get(cid)).orElseThrow().block();
  }

  private void take(Block block) {
    if (seen.add(block.cid())) {
      heads.merge(block.document(), Frontier.EMPTY.with(block), (now, alone) -> now.with(block));
      blocks.computeIfAbsent(block.document(), any -> new ArrayList<>()).add(block);
      if (kept.contains(block.cid())) {
        withKept.add(block.document());
      }
    }
  }

  /**
   * Checks that a removed document is removed together with all of its blocks, and stops tracking
   * the document.
   */
  private void forget(DocumentId document, Set<Cid> dropped) {
    for (Block block : blocks.getOrDefault(document, List.of())) {
      if (!dropped.contains(block.cid())) {
        throw fault("removed the heads of " + document + " but did not remove " + block);
      }
      seen.remove(block.cid());
    }
    heads.remove(document);
    blocks.remove(document);
  }

  private void checkHeads(DocumentId document) {
    Frontier kept = disk.heads(document);
    Frontier right = rightHeads(document);
    if (!kept.equals(right)) {
      throw fault(
          "stored wrong heads for "
              + document
              + ": the heads are "
              + kept
              + " but must be "
              + right);
    }
  }

  private Frontier rightHeads(DocumentId document) {
    if (!withKept.contains(document)) {
      return heads.getOrDefault(document, Frontier.EMPTY);
    }
    Set<Cid> found = new HashSet<>();
    List<Block> all = counting(document);
    all.forEach(block -> found.add(block.cid()));
    all.forEach(block -> found.removeAll(block.links()));
    return Frontier.of(found);
  }

  /**
   * Returns the blocks of a document that are not marked as detached. Checks that each returned
   * block is structurally valid and depends only on stored blocks that are not detached.
   */
  private List<Block> counting(DocumentId document) {
    List<Block> counting =
        blocks.getOrDefault(document, List.of()).stream()
            .filter(block -> !kept.contains(block.cid()))
            .toList();
    for (Block block : counting) {
      for (Cid link : block.links()) {
        if (kept.contains(link) || !disk.blocks().containsKey(link)) {
          throw fault("ingested " + block + " without its ancestor " + link);
        }
      }
      BlockStructure.check(block, this::stored)
          .ifPresent(
              broken -> {
                throw fault("ingested an invalid block: " + broken);
              });
    }
    return counting;
  }

  /**
   * Checks the heads and signatures of the entire disk. Each block must be signed, or must have a
   * signed descendant in its author's chain.
   */
  void checkWhole() {
    checkSignatures();
    blocks.keySet().forEach(this::checkHeads);
  }

  /**
   * Checks the signatures, starting at the end of each author chain. Signature verification takes
   * most of the time, and the predecessors of an authenticated block need no verification.
   */
  private void checkSignatures() {
    Set<Cid> vouched = new HashSet<>();
    List<SignedBlock> endsFirst = new ArrayList<>(disk.blocks().values());
    endsFirst.sort(Comparator.comparingLong(signed -> -signed.block().seq()));
    for (SignedBlock signed : endsFirst) {
      if (!vouched.contains(signed.block().cid()) && isVerified(signed)) {
        vouch(signed.block(), vouched);
      }
    }
    for (SignedBlock signed : disk.blocks().values()) {
      if (!vouched.contains(signed.block().cid())) {
        throw fault("stores " + signed.block() + " that no signature covers");
      }
    }
  }

  /** Verifies a signature, using a cache of valid blocks that all disks of the simulation share. */
  private boolean isVerified(SignedBlock signed) {
    return verified.contains(signed) || (signed.isVerified() && verified.add(signed));
  }

  private void vouch(Block top, Set<Cid> vouched) {
    Optional<Block> block = Optional.of(top);
    while (block.isPresent() && vouched.add(block.get().cid())) {
      block = block.get().back().map(back -> disk.blocks().get(back)).map(signed -> signed.block());
    }
  }

  private SimulationFailedException fault(String what) {
    return new SimulationFailedException(host + " " + what);
  }
}
