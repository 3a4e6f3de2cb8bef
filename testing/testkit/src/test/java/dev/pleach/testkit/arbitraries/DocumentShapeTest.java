package dev.pleach.testkit.arbitraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.crdt.DocumentCrdt;
import dev.pleach.crdt.DocumentState;
import dev.pleach.crdt.Path;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

/**
 * Tests that {@link DocumentShape} generates deterministic histories of the requested size and
 * shape.
 */
class DocumentShapeTest {
  private static long heads(List<Block> blocks) {
    Set<Cid> linked = new HashSet<>();
    blocks.forEach(block -> linked.addAll(block.links()));
    return blocks.stream().filter(block -> !linked.contains(block.cid())).count();
  }

  @Property(tries = 100)
  void history_hasRequestedSizeAndIsDeterministic(
      @ForAll DocumentShape shape,
      @ForAll @IntRange(min = 1, max = 60) int size,
      @ForAll @IntRange(min = 1, max = 5) int authors,
      @ForAll long seed) {
    List<Block> blocks = shape.history(size, authors, seed).blocks();
    assertThat(blocks).hasSize(size).isEqualTo(shape.history(size, authors, seed).blocks());
    assertThat(blocks.stream().map(Block::author).distinct()).hasSize(Math.min(size, authors));
  }

  @Test
  void shapes_differInConcurrency() {
    assertThat(heads(DocumentShape.MAP_IN_TURN.history(100, 4, 1).blocks())).isEqualTo(1);
    assertThat(heads(DocumentShape.MAP_APART.history(100, 4, 1).blocks())).isEqualTo(4);
    assertThat(DocumentShape.TEXT_WOVEN.history(100, 4, 1).blocks())
        .anyMatch(block -> block.links().size() > 1);
  }

  @Test
  void text_growsWithTheHistory() {
    History<Payload> history = DocumentShape.TEXT_APART.history(400, 3, 7);
    DocumentState state = DocumentCrdt.MAP.replay(history.graph());
    assertThat(state.snapshot().text(Path.of("body")).orElse("")).hasSizeGreaterThan(400);
  }

  @Test
  void history_invalidSize_throwsWithTheValues() {
    assertThatThrownBy(() -> DocumentShape.MAP_APART.history(10, 101, 1))
        .hasMessageContainingAll("101 authors", "100");
    assertThatThrownBy(() -> DocumentShape.MAP_APART.history(0, 1, 1))
        .hasMessageContaining("0 blocks");
  }
}
