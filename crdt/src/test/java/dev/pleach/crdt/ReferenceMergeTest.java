package dev.pleach.crdt;

import java.util.stream.LongStream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/** Compares the real merge with {@link ReferenceMerge}. */
@Tag("long")
class ReferenceMergeTest {
  @Property(tries = 5_000, shrinking = ShrinkingMode.OFF)
  void merge_randomCalls_equalsTheReference(@ForAll long seed) {
    new RandomCalls(seed).run();
  }

  @Tag("soak")
  @Example
  void merge_hundredThousandHistories_equalsTheReference() {
    LongStream.range(0, 100_000).forEach(seed -> new RandomCalls(seed).run());
  }
}
