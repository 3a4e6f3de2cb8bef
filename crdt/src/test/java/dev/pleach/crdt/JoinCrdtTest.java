package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.block.Block;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Tests the bounded cache of {@link Crdt#ofJoin}. */
class JoinCrdtTest {
  private static BitSet union(BitSet one, BitSet other) {
    BitSet both = (BitSet) one.clone();
    both.or(other);
    return both;
  }

  @Property(tries = 50)
  void advance_withLateEvents_passesTheExactPastAndRetainsFewValues(@ForAll long seed) {
    Random random = new Random(seed);
    Crdt<Joined<BitSet>, String> crdt =
        Crdt.ofJoin(
            new BitSet(),
            (before, op, all, event) -> {
              BitSet past = new BitSet();
              IntStream.range(0, event)
                  .filter(other -> all.isAncestor(other, event))
                  .forEach(past::set);
              assertThat(before).isEqualTo(past);
              past.set(event);
              return past;
            },
            JoinCrdtTest::union,
            BitSet::toByteArray);
    Joined<BitSet> state = crdt.empty();
    EventGraph<String> events = new EventGraph<>();
    List<Block> blocks = new ArrayList<>();
    Block[] tips = new Block[3];
    int merged = 0;
    for (int i = 0; i < 600; i++) {
      byte[] author = new byte[32];
      author[0] = (byte) random.nextInt(tips.length);
      int seen = i - 1 - random.nextInt(i % 100 == 0 ? i + 1 : 8);
      boolean forks = i % 100 == 0;
      Block block =
          Block.append(
              AuthorId.of(author),
              Replica.DOCUMENT,
              Optional.ofNullable(forks ? null : tips[author[0]]),
              seen < 0 ? List.of() : List.of(blocks.get(seen)),
              i + 1,
              new byte[0]);
      tips[author[0]] = block;
      blocks.add(block);
      events.append(block, "");
      if (random.nextInt(3) == 0) {
        crdt.advance(state, events, merged);
        merged = events.size();
      }
    }
    assertThat(state.value().cardinality()).isEqualTo(merged);
    assertThat(IntStream.range(0, merged).filter(event -> state.cached(event) != null).count())
        .isLessThan(80);
  }
}
