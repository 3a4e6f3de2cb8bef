package dev.pleach.simulator.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Batch;
import dev.pleach.port.HeadMove;
import dev.pleach.port.IndexRow;
import dev.pleach.port.Store;
import dev.pleach.simulator.ApiBridge;
import dev.pleach.simulator.EnginePeer;
import dev.pleach.simulator.SeededRandom;
import dev.pleach.simulator.SimulatedDisk;
import dev.pleach.simulator.SimulationFailedException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests that {@link DiskChecker} detects wrong heads, missing ancestors and missing signatures. */
class DiskCheckerTest {
  private static final SigningKey FORKER = ApiBridge.generateKey(SeededRandom.of(1));
  private static final SigningKey HONEST = ApiBridge.generateKey(SeededRandom.of(2));
  private static final DocumentId DOCUMENT = EnginePeer.Setting.of(1).document(0).documentId();

  private final SignedBlock left = block(FORKER, Optional.empty(), List.of(), 1);
  private final SignedBlock right = block(FORKER, Optional.empty(), List.of(), 2);
  private final SignedBlock rightChild = block(FORKER, Optional.of(right.block()), List.of(), 3);
  private final SignedBlock leftChild = block(HONEST, Optional.empty(), List.of(left.block()), 4);

  private final SimulatedDisk disk = SimulatedDisk.empty();
  private final DiskChecker checker = new DiskChecker("host", disk, new HashSet<>());
  private final Store store = disk.open();

  DiskCheckerTest() {
    disk.watch(checker::checkCommit);
  }

  private static SignedBlock block(
      SigningKey key, Optional<Block> back, List<Block> parents, int payload) {
    AuthorId author = AuthorId.of(key.publicKey());
    byte[] bytes = {(byte) payload};
    return SignedBlock.sign(Block.append(author, DOCUMENT, back, parents, 1, bytes), key);
  }

  private static Frontier frontier(SignedBlock... heads) {
    return Frontier.of(Arrays.stream(heads).map(head -> head.block().cid()).toList());
  }

  private void commit(Frontier before, Frontier heads, List<SignedBlock> blocks) {
    HeadMove move = new HeadMove(DOCUMENT, before, heads);
    assertThat(store.commit(new Batch(blocks, List.of(move), List.of(), List.of()))).isNotNull();
  }

  @Test
  void fork_bothBranchesHaveHeads_passes() {
    List<SignedBlock> all = List.of(left, right, rightChild, leftChild);
    commit(Frontier.EMPTY, frontier(leftChild, rightChild), all);
    assertThatCode(checker::checkAll).doesNotThrowAnyException();
  }

  @Test
  void fork_branchWithoutHead_fails() {
    List<SignedBlock> all = List.of(left, right, rightChild, leftChild);
    assertThatThrownBy(() -> commit(Frontier.EMPTY, frontier(leftChild), all))
        .isInstanceOf(SimulationFailedException.class)
        .hasMessageContaining("must be");
  }

  private static IndexRow detachedMarker(SignedBlock detached) {
    return IndexRow.put("out", detached.block().cid().digest().bytes(), DOCUMENT.bytes());
  }

  private void commitDetached(SignedBlock detached, IndexRow... rows) {
    Batch batch = new Batch(List.of(detached), List.of(), List.of(rows), List.of());
    assertThat(store.commit(batch)).isNotNull();
  }

  @Test
  void detachedBlock_mayLackAncestorsAndMustNotBeAHead() {
    commitDetached(rightChild, detachedMarker(rightChild));
    commit(Frontier.EMPTY, frontier(left), List.of(left));
    assertThatThrownBy(() -> commit(frontier(left), frontier(left, rightChild), List.of()))
        .hasMessageContaining("must be");
  }

  @Test
  void unmarkedBlock_withoutAncestors_fails() {
    assertThatThrownBy(() -> commitDetached(rightChild))
        .hasMessageContaining("without its ancestor");
  }

  @Test
  void detachedMarkerRemoved_ancestorsMissing_fails() {
    commitDetached(rightChild, detachedMarker(rightChild));
    IndexRow markerDeletion = IndexRow.delete("out", rightChild.block().cid().digest().bytes());
    HeadMove move = new HeadMove(DOCUMENT, Frontier.EMPTY, frontier(rightChild));
    Batch batch = new Batch(List.of(), List.of(move), List.of(markerDeletion), List.of());
    assertThatThrownBy(() -> store.commit(batch)).hasMessageContaining("without its ancestor");
  }

  @Test
  void predecessorOfSignedBlock_needsNoSignature() {
    SignedBlock predecessor = new SignedBlock(right.block(), Optional.empty());
    commit(Frontier.EMPTY, frontier(rightChild), List.of(predecessor, rightChild));
    assertThatCode(checker::checkAll).doesNotThrowAnyException();
  }

  @Test
  void checkAll_blockNotCoveredBySignature_fails() {
    SignedBlock unsigned = new SignedBlock(rightChild.block(), Optional.empty());
    SignedBlock forged = new SignedBlock(rightChild.block(), right.signature());
    for (SignedBlock top : List.of(unsigned, forged)) {
      SimulatedDisk other = SimulatedDisk.empty();
      DiskChecker otherChecker = new DiskChecker("host", other, new HashSet<>());
      other.watch(otherChecker::checkCommit);
      HeadMove move = new HeadMove(DOCUMENT, Frontier.EMPTY, frontier(rightChild));
      Batch batch = new Batch(List.of(right, top), List.of(move), List.of(), List.of());
      assertThat(other.open().commit(batch)).isNotNull();
      assertThatThrownBy(otherChecker::checkAll)
          .hasMessageContaining("stores " + rightChild.block() + " that no signature covers");
    }
  }
}
