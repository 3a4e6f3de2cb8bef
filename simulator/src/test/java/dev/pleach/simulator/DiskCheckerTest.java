package dev.pleach.simulator;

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
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests that {@link DiskChecker} detects wrong heads, missing ancestors and missing signatures. */
class DiskCheckerTest {
  private static final SigningKey FORKER = SimulatedKeys.drawKey(SeededRandom.of(1));
  private static final SigningKey HONEST = SimulatedKeys.drawKey(SeededRandom.of(2));
  private static final DocumentId DOCUMENT = EnginePeer.Setting.of(1).document(0).documentId();

  private final SignedBlock left = block(FORKER, Optional.empty(), List.of(), 1);
  private final SignedBlock right = block(FORKER, Optional.empty(), List.of(), 2);
  private final SignedBlock above = block(FORKER, Optional.of(right.block()), List.of(), 3);
  private final SignedBlock onLeft = block(HONEST, Optional.empty(), List.of(left.block()), 4);

  private final SimulatedDisk disk = SimulatedDisk.empty();
  private final DiskChecker checker = new DiskChecker("host", disk, new HashSet<>());
  private final Store store = disk.open();

  DiskCheckerTest() {
    disk.watch(checker::committed);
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
  void bothBranchesOfAFork_haveHeads() {
    List<SignedBlock> all = List.of(left, right, above, onLeft);
    commit(Frontier.EMPTY, frontier(onLeft, above), all);
    assertThatCode(checker::checkWhole).doesNotThrowAnyException();
  }

  @Test
  void branchWithoutItsHead_isAFault() {
    List<SignedBlock> all = List.of(left, right, above, onLeft);
    assertThatThrownBy(() -> commit(Frontier.EMPTY, frontier(onLeft), all))
        .isInstanceOf(SimulationFailedException.class)
        .hasMessageContaining("must be");
  }

  private static IndexRow mark(SignedBlock kept) {
    return IndexRow.put("out", kept.block().cid().digest().bytes(), DOCUMENT.bytes());
  }

  private void keep(SignedBlock kept, IndexRow... rows) {
    Batch batch = new Batch(List.of(kept), List.of(), List.of(rows), List.of());
    assertThat(store.commit(batch)).isNotNull();
  }

  @Test
  void blockThatIsKept_mayLackItsAncestors_andIsNoHead() {
    keep(above, mark(above));
    commit(Frontier.EMPTY, frontier(left), List.of(left));
    assertThatThrownBy(() -> commit(frontier(left), frontier(left, above), List.of()))
        .hasMessageContaining("must be");
  }

  @Test
  void blockThatIsNotMarked_mustHaveItsAncestors() {
    assertThatThrownBy(() -> keep(above)).hasMessageContaining("without its ancestor");
  }

  @Test
  void blockThatIsKeptNoMore_mustHaveItsAncestorsThen() {
    keep(above, mark(above));
    IndexRow gone = IndexRow.delete("out", above.block().cid().digest().bytes());
    HeadMove move = new HeadMove(DOCUMENT, Frontier.EMPTY, frontier(above));
    Batch batch = new Batch(List.of(), List.of(move), List.of(gone), List.of());
    assertThatThrownBy(() -> store.commit(batch)).hasMessageContaining("without its ancestor");
  }

  @Test
  void blockBelowASignedOne_needsNoSignature() {
    SignedBlock below = new SignedBlock(right.block(), Optional.empty());
    commit(Frontier.EMPTY, frontier(above), List.of(below, above));
    assertThatCode(checker::checkWhole).doesNotThrowAnyException();
  }

  @Test
  void blockThatNoSignatureCovers_isFoundInTheEnd() {
    SignedBlock unsigned = new SignedBlock(above.block(), Optional.empty());
    SignedBlock forged = new SignedBlock(above.block(), right.signature());
    for (SignedBlock top : List.of(unsigned, forged)) {
      SimulatedDisk other = SimulatedDisk.empty();
      DiskChecker watching = new DiskChecker("host", other, new HashSet<>());
      other.watch(watching::committed);
      HeadMove move = new HeadMove(DOCUMENT, Frontier.EMPTY, frontier(above));
      Batch batch = new Batch(List.of(right, top), List.of(move), List.of(), List.of());
      assertThat(other.open().commit(batch)).isNotNull();
      assertThatThrownBy(watching::checkWhole)
          .hasMessageContaining("stores " + above.block() + " that no signature covers");
    }
  }
}
