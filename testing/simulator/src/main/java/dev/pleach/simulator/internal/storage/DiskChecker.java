package dev.pleach.simulator.internal.storage;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.BlockStructure;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Batch;
import dev.pleach.replica.internal.StoredMarks;
import dev.pleach.simulator.ApiBridge;
import dev.pleach.simulator.SimulatedDisk;
import dev.pleach.simulator.SimulationFailedException;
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
public final class DiskChecker {
  private final String host;
  private final SimulatedDisk disk;
  private final Set<SignedBlock> verified;
  private final Map<DocumentId, Frontier> heads = new HashMap<>();
  private final Map<DocumentId, List<Block>> blocks = new HashMap<>();
  private final Set<Cid> seen = new HashSet<>();
  private final Set<Cid> detached = new HashSet<>();
  private final Set<DocumentId> documentsWithDetached = new HashSet<>();

  public DiskChecker(String host, SimulatedDisk disk, Set<SignedBlock> verified) {
    this.host = host;
    this.disk = disk;
    this.verified = verified;
    ApiBridge.indexes(disk)
        .forEach((index, rows) -> rows.keySet().forEach(key -> updateDetached(index, key, true)));
    disk.blocks().values().stream()
        .map(SignedBlock::block)
        .sorted(Block.TOPOLOGICAL)
        .forEach(this::trackBlock);
  }

  /** Checks a batch that has just become durable. */
  public void checkCommit(Batch batch) {
    batch
        .indexRows()
        .forEach(row -> updateDetached(row.index(), row.key(), row.value().isPresent()));
    List<SignedBlock> written = new ArrayList<>(batch.blocks());
    batch.indexRows().forEach(row -> StoredMarks.stub(row).ifPresent(written::add));
    for (SignedBlock signed : written) {
      Block block = signed.block();
      if (detached.contains(block.cid())) {
        continue;
      }
      for (Cid link : block.links()) {
        if (!disk.blocks().containsKey(link)) {
          throw failure("stored " + block + " without its ancestor " + link);
        }
      }
      Optional<?> violation = BlockStructure.check(block, this::storedBlock);
      if (violation.isPresent()) {
        throw failure("stored an invalid block: " + violation.get());
      }
    }
    written.stream().map(SignedBlock::block).sorted(Block.TOPOLOGICAL).forEach(this::trackBlock);
    Set<Cid> deleted = new HashSet<>(batch.dropped());
    batch.indexRows().stream()
        .filter(row -> row.value().isEmpty())
        .forEach(row -> StoredMarks.stubCid(row).ifPresent(deleted::add));
    Set<DocumentId> touched = new HashSet<>();
    batch.headMoves().stream()
        .filter(move -> move.next().isEmpty())
        .forEach(move -> removeDocument(move.document(), deleted));
    batch.headMoves().forEach(move -> touched.add(move.document()));
    touched.forEach(this::checkHeads);
  }

  private void updateDetached(String index, byte[] key, boolean isDetached) {
    Optional<Cid> marked = StoredMarks.kept(index, key);
    if (marked.isPresent() && isDetached) {
      detached.add(marked.get());
    } else {
      marked.ifPresent(detached::remove);
    }
  }

  private Block storedBlock(Cid cid) {
    return Optional.ofNullable(disk.blocks().get(cid)).orElseThrow().block();
  }

  private void trackBlock(Block block) {
    if (seen.add(block.cid())) {
      heads.merge(
          block.document(), Frontier.EMPTY.with(block), (current, _) -> current.with(block));
      blocks.computeIfAbsent(block.document(), _ -> new ArrayList<>()).add(block);
      if (detached.contains(block.cid())) {
        documentsWithDetached.add(block.document());
      }
    }
  }

  /**
   * Checks that a removed document is removed together with all of its blocks, and stops tracking
   * the document.
   */
  private void removeDocument(DocumentId document, Set<Cid> dropped) {
    for (Block block : blocks.getOrDefault(document, List.of())) {
      if (!dropped.contains(block.cid())) {
        throw failure("removed the heads of " + document + " but did not remove " + block);
      }
      seen.remove(block.cid());
    }
    heads.remove(document);
    blocks.remove(document);
  }

  private void checkHeads(DocumentId document) {
    Frontier detached = ApiBridge.heads(disk, document);
    Frontier expected = expectedHeads(document);
    if (!detached.equals(expected)) {
      throw failure(
          "stored wrong heads for "
              + document
              + ": the heads are "
              + detached
              + " but must be "
              + expected);
    }
  }

  private Frontier expectedHeads(DocumentId document) {
    if (!documentsWithDetached.contains(document)) {
      return heads.getOrDefault(document, Frontier.EMPTY);
    }
    Set<Cid> found = new HashSet<>();
    List<Block> all = attachedBlocks(document);
    all.forEach(block -> found.add(block.cid()));
    all.forEach(block -> found.removeAll(block.links()));
    return Frontier.of(found);
  }

  /**
   * Returns the blocks of a document that are not marked as detached. Checks that each returned
   * block is structurally valid and depends only on stored blocks that are not detached.
   */
  private List<Block> attachedBlocks(DocumentId document) {
    List<Block> attached =
        blocks.getOrDefault(document, List.of()).stream()
            .filter(block -> !detached.contains(block.cid()))
            .toList();
    for (Block block : attached) {
      for (Cid link : block.links()) {
        if (detached.contains(link) || !disk.blocks().containsKey(link)) {
          throw failure("ingested " + block + " without its ancestor " + link);
        }
      }
      BlockStructure.check(block, this::storedBlock)
          .ifPresent(
              violation -> {
                throw failure("ingested an invalid block: " + violation);
              });
    }
    return attached;
  }

  /**
   * Checks the heads and signatures of the entire disk. Each block must be signed, or must have a
   * signed descendant in its author's chain.
   */
  public void checkAll() {
    checkSignatures();
    blocks.keySet().forEach(this::checkHeads);
  }

  /**
   * Checks the signatures, starting at the end of each author chain. Signature verification takes
   * most of the time, and the predecessors of an authenticated block need no verification.
   */
  private void checkSignatures() {
    Set<Cid> authenticated = new HashSet<>();
    List<SignedBlock> newestFirst = new ArrayList<>(disk.blocks().values());
    newestFirst.sort(Comparator.comparingLong(signed -> -signed.block().seq()));
    for (SignedBlock signed : newestFirst) {
      if (!authenticated.contains(signed.block().cid()) && isVerified(signed)) {
        authenticateChain(signed.block(), authenticated);
      }
    }
    for (SignedBlock signed : disk.blocks().values()) {
      if (!authenticated.contains(signed.block().cid())) {
        throw failure("stores " + signed.block() + " that no signature covers");
      }
    }
  }

  /** Verifies a signature, using a cache of valid blocks that all disks of the simulation share. */
  private boolean isVerified(SignedBlock signed) {
    return verified.contains(signed) || (signed.isVerified() && verified.add(signed));
  }

  private void authenticateChain(Block signedBlock, Set<Cid> authenticated) {
    Optional<Block> block = Optional.of(signedBlock);
    while (block.isPresent() && authenticated.add(block.get().cid())) {
      block = block.get().back().map(back -> disk.blocks().get(back)).map(signed -> signed.block());
    }
  }

  private SimulationFailedException failure(String message) {
    return new SimulationFailedException(host + " " + message);
  }
}
