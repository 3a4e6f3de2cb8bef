package dev.pleach.crdt.internal.sequence;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Tests the lookups of {@link RecordIndex} against a sorted map. */
class RecordIndexTest {
  @Property(tries = 20)
  void findRecord_afterRandomAdditions_matchesTheFloorEntry(@ForAll long seed) {
    Random random = new Random(seed);
    TreeMap<Integer, Integer> expected = new TreeMap<>(Map.of(0, 1));
    RecordIndex index = new RecordIndex();
    index.add(0, 1);
    for (int record = 2; record < 1_500; record++) {
      int id = random.nextInt(5 * record);
      assertThat(index.findRecord(id)).isEqualTo(expected.floorEntry(id).getValue());
      if (expected.putIfAbsent(id, record) == null) {
        index.copy().add(id, 0);
        index.add(id, record);
      }
    }
  }
}
