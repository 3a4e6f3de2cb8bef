package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests concurrently replaced arrays in blocks from earlier releases, which concatenated such
 * arrays.
 */
class LegacyArrayMergeTest {
  private static final Path LIST = Path.of("l");
  private static final ContainerRef REF = ContainerRef.ROOT.child("l", ContainerType.LIST);
  private static final Value A = Value.of(Map.of("x", Value.of("a")));
  private static final Value B = Value.of(Map.of("x", Value.of("b")));

  private final Replica alice = Replica.map(1);
  private final Replica bob = Replica.map(2);

  @BeforeEach
  void replaceConcurrently() {
    alice.edit(e -> e.set(LIST, Value.of(List.of())));
    sync();
    replace(alice, "a");
    replace(bob, "b");
    sync();
  }

  private static void replace(Replica replica, String x) {
    ContainerRef element = REF.child(OpRef.own(2), ContainerType.MAP.number());
    replica.commit(
        Op.value(OpKind.REMOVE, ContainerRef.ROOT, Value.of("l")),
        Op.plain(OpKind.MAKE, REF),
        Op.insert(REF, 0, List.of(Value.NULL)),
        Op.value(OpKind.SET, element.child("x", ContainerType.REGISTER), Value.of(x)));
  }

  private void sync() {
    alice.pull(bob);
    bob.pull(alice);
    assertThat(alice.snapshot().canonicalBytes()).isEqualTo(bob.snapshot().canonicalBytes());
    assertThat(alice.replayed().canonicalBytes()).isEqualTo(bob.snapshot().canonicalBytes());
  }

  @Test
  void concurrentReplacements_oneArrayWins() {
    assertThat(alice.get("l")).isEqualTo(Value.of(List.of(B)));
    assertThat(alice.snapshot().conflicts(LIST))
        .containsExactly(Value.of(List.of(B)), Value.of(List.of(A)));
  }

  @Test
  void insert_intoConcatenatedArrays_keepsThemConcatenated() {
    alice.commit(Op.insert(REF, 2, List.of(Value.of("c"))));
    sync();
    assertThat(alice.get("l")).isEqualTo(Value.of(List.of(A, B, Value.of("c"))));
    assertThat(alice.snapshot().conflicts(LIST)).hasSize(1);
  }

  @Test
  void editOfElement_inConcatenatedArrays_keepsThemConcatenated() {
    OpRef first =
        OpRef.of(
            alice.blocks.values().stream()
                .filter(block -> block.author().equals(alice.author) && block.seq() == 2)
                .findFirst()
                .orElseThrow()
                .cid()
                .digest(),
            2);
    ContainerRef x =
        REF.child(first, ContainerType.MAP.number()).child("x", ContainerType.REGISTER);
    bob.commit(Op.value(OpKind.SET, x, Value.of("b")));
    sync();
    assertThat(alice.get("l")).isEqualTo(Value.of(List.of(B, B)));
  }
}
