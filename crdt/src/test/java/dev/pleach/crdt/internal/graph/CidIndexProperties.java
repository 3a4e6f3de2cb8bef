package dev.pleach.crdt.internal.graph;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Ints;
import dev.pleach.dag.Cid;
import java.util.List;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

class CidIndexProperties {
  private static final List<Cid> CIDS =
      IntStream.range(0, 6_001).mapToObj(i -> Cid.ofDagCbor(Ints.toByteArray(i))).toList();

  @Property(tries = 100)
  void compact_atAnySize_changesNoResultOfTheIndexOrItsCopies(
      @ForAll @IntRange(max = 3_000) int before, @ForAll @IntRange(max = 3_000) int after) {
    CidIndex index = new CidIndex();
    CIDS.subList(0, before).forEach(index::add);
    CidIndex earlierCopy = index.copy();
    index.compact();
    CidIndex laterCopy = index.copy();
    CIDS.subList(before, before + after).forEach(index::add);
    index.compact();

    assertContainsFirst(index, before + after);
    assertContainsFirst(earlierCopy, before);
    assertContainsFirst(laterCopy, before);
  }

  private static void assertContainsFirst(CidIndex index, int count) {
    List<Cid> added = CIDS.subList(0, count);
    List<Integer> numbers = IntStream.range(0, count).boxed().toList();
    assertThat(numbers.stream().map(index::get).toList()).isEqualTo(added);
    assertThat(added.stream().map(index::findLink).toList()).isEqualTo(numbers);
    assertThat(added.stream().map(index::find).toList()).isEqualTo(numbers);
    assertThat(index.find(CIDS.get(count))).isEqualTo(-1);
  }
}
