package dev.pleach.dag.block;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Cid;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Tests how {@link BlockStructure} validates a block against its parents. */
class BlockStructureTest {
  private final Map<Cid, Block> known = new HashMap<>();

  @Property(tries = 100)
  void check_blocksCreatedByAppend_areValid(@ForAll Random random) {
    for (Block block : TestBlocks.randomGraph(random, 20, 3)) {
      assertThat(check(block)).isEmpty();
      known.put(block.cid(), block);
    }
  }

  @Example
  void check_firstBlockWithHeightAndLamportOne_isValid() {
    assertThat(check(new FieldsBuilder().build())).isEmpty();
  }

  @Example
  void check_firstBlockWithOtherHeightOrLamport_isRejected() {
    assertInvalid(new FieldsBuilder().height(2).build(), "height is 2, must be 1");
    assertInvalid(new FieldsBuilder().lamport(2).build(), "lamport is 2, must be 1");
  }

  @Example
  void check_heightAndLamport_mustFollowBackAndParents() {
    Block back = add(new FieldsBuilder().second().seq(4).height(9).lamport(20).opCount(3).build());
    Block parent = add(TestBlocks.first(2));
    Block valid = next(back, parent).height(10).lamport(23).build();
    assertThat(check(valid)).isEmpty();
    assertInvalid(next(back, parent).height(9).lamport(23).build(), "height");
    assertInvalid(next(back, parent).height(11).lamport(23).build(), "height");
    assertInvalid(next(back, parent).height(10).lamport(22).build(), "lamport");
    assertInvalid(next(back, parent).height(10).lamport(24).build(), "lamport");
  }

  @Example
  void check_blockWithoutBack_mustFollowItsParents() {
    Block parent = add(new FieldsBuilder().height(5).lamport(7).opCount(0).build());
    FieldsBuilder valid = new FieldsBuilder().parents(List.of(parent.cid()));
    assertThat(check(valid.height(6).lamport(7).build())).isEmpty();
    assertInvalid(valid.height(5).lamport(7).build(), "height");
    assertInvalid(valid.height(6).lamport(8).build(), "lamport");
  }

  @Example
  void seq_mustFollowBack() {
    Block back = add(new FieldsBuilder().second().seq(4).height(9).lamport(20).build());
    Block parent = add(TestBlocks.first(2));
    for (long seq : new long[] {2, 4, 6}) {
      assertInvalid(next(back, parent).seq(seq).height(10).lamport(21).build(), "seq");
    }
  }

  @Example
  void check_backOfAnotherAuthor_isRejected() {
    Block other = add(TestBlocks.first(2));
    Block block = new FieldsBuilder().back(other.cid()).seq(2).height(2).lamport(2).build();
    assertInvalid(block, "another author");
  }

  @Example
  void check_linkToAnotherDocument_isRejected() {
    Block other =
        add(
            Block.append(
                TestBlocks.author(1),
                TestBlocks.document("other"),
                Optional.empty(),
                List.of(),
                1,
                new byte[0]));
    assertInvalid(
        new FieldsBuilder().parents(List.of(other.cid())).height(2).lamport(2).build(),
        "another document");
    assertInvalid(
        new FieldsBuilder().back(other.cid()).seq(2).height(2).lamport(2).build(),
        "another document");
  }

  @Example
  void check_maximumHeightAndLamport_doNotOverflow() {
    Block back =
        add(
            new FieldsBuilder()
                .lamport(Block.COUNT_MAX)
                .height(Block.COUNT_MAX)
                .opCount(65_535)
                .build());
    Block block =
        new FieldsBuilder().back(back.cid()).seq(2).height(Block.COUNT_MAX).lamport(1).build();
    assertInvalid(block, "must be 9007199254740992");
  }

  @Example
  void rejection_isPermanentAndNamesTheBlock() {
    Rejection rejection = check(new FieldsBuilder().height(2).build()).orElseThrow();
    assertThat(rejection.isLasting()).isTrue();
    assertThat(rejection.reason()).contains(new FieldsBuilder().height(2).build().cid().toString());
  }

  private static FieldsBuilder next(Block back, Block parent) {
    return new FieldsBuilder().back(back.cid()).seq(back.seq() + 1).parents(List.of(parent.cid()));
  }

  private Block add(Block block) {
    known.put(block.cid(), block);
    return block;
  }

  private Optional<Rejection> check(Block block) {
    return BlockStructure.check(block, known::get);
  }

  private void assertInvalid(Block block, String reason) {
    assertThat(check(block))
        .get()
        .isInstanceOf(Rejection.BrokenStructure.class)
        .extracting(Rejection::reason)
        .asString()
        .contains(reason);
  }
}
