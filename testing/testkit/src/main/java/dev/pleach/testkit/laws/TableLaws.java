package dev.pleach.testkit.laws;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.crdt.Crdt;
import dev.pleach.dag.block.Block;
import dev.pleach.testkit.arbitraries.SmallHistories;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests law 7: a type matches its conflict resolution table for every history of up to three
 * replicas and four ops. The subclass implements the table independently in {@link #expected},
 * using only the ops and their causal order.
 *
 * @param <S> the state
 * @param <O> the op; each block has one op, which uses one op number
 * @param <V> the value that is compared
 */
public abstract class TableLaws<S, O, V> {
  /** Constructor for subclasses. */
  protected TableLaws() {}

  /** Returns the type under test. */
  protected abstract Crdt<S, O> crdt();

  /**
   * Returns the ops from which histories are built. The list should be the smallest that
   * distinguishes all cases.
   */
  protected abstract List<O> alphabet();

  /** Returns the visible value of the state. */
  protected abstract V shown(S state);

  /** Returns the value that the table specifies for the history. */
  protected abstract V expected(SmallHistories.Small<O> history);

  /** Checks all histories, replayed in their original order. */
  @Test
  void law7_tableHoldsForAllSmallHistories() {
    int visited =
        SmallHistories.forEach(
            alphabet(),
            small ->
                assertThat(shown(crdt().replay(small.history().graph())))
                    .as(() -> String.valueOf(small.history()))
                    .isEqualTo(expected(small)));
    assertThat(visited).isGreaterThan(1_000);
  }

  /** Checks all histories, replayed in an order in which the higher authors come first. */
  @Test
  void law7_tableHoldsInAnotherOrder() {
    SmallHistories.forEach(
        alphabet(),
        small -> {
          List<Block> order = new ArrayList<>(small.blocks());
          order.sort(
              Comparator.comparingLong(Block::height)
                  .thenComparing(Block::author, Collections.reverseOrder()));
          assertThat(shown(crdt().replay(small.history().graph(order))))
              .as(() -> String.valueOf(small.history()))
              .isEqualTo(expected(small));
        });
  }
}
