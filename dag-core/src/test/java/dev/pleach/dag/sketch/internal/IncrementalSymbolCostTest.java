package dev.pleach.dag.sketch.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests that adding symbols one at a time needs few reallocations and few hash computations. */
class IncrementalSymbolCostTest {
  private static final SketchKind KIND = SketchKind.TIPS;

  @Test
  void append_oneByOne_growsCapacityGeometrically() {
    SymbolArray cells = SymbolArray.empty(KIND, 0, 0);
    Set<Integer> capacities = new HashSet<>();
    for (int i = 0; i < 20_000; i++) {
      cells.append(SymbolArray.empty(KIND, i, 1));
      capacities.add(cells.capacity());
    }
    assertThat(cells.count()).isEqualTo(20_000);
    assertThat(capacities).hasSizeLessThan(40);
    assertThat(cells.capacity()).isLessThan(40_000);
  }

  @Test
  void decode_oneByOne_hashesABoundedNumberOfTimesPerSymbol() {
    Random random = new Random(7);
    List<SketchItem> theirs = SketchSamples.items(KIND, random, 200);
    SymbolStream remote = new SymbolStream(KIND, SketchSamples.KEY, theirs);
    SketchSet none = SketchSamples.set(SketchSamples.KEY, List.of());
    CountingSketchSet own = new CountingSketchSet(none);
    SketchDecoder decoder = new SketchDecoder(KIND, List.of(own));
    while (decoder.state() == SketchDecoder.State.OPEN) {
      int symbolCount = decoder.held();
      decoder.add(remote.next(1), Symbols.none(KIND, symbolCount, 1));
    }
    assertThat(decoder.state()).isEqualTo(SketchDecoder.State.DONE);
    assertThat(decoder.differences()).hasSize(200);
    assertThat(own.keyRequests).isLessThan(20 * decoder.held());
  }

  /** Counts how often the key is requested to hash an item. */
  private static final class CountingSketchSet implements SketchSet {
    private final SketchSet set;
    private int keyRequests;

    CountingSketchSet(SketchSet set) {
      this.set = set;
    }

    @Override
    public SketchKey key() {
      keyRequests++;
      return set.key();
    }

    @Override
    public boolean contains(SketchItem item) {
      return set.contains(item);
    }
  }
}
