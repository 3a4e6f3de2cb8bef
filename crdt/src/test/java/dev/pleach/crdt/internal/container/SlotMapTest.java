package dev.pleach.crdt.internal.container;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Tests {@link SlotMap} against a {@link TreeMap} with random changes. */
class SlotMapTest {
  private static Node.Slot slot(int number) {
    return Node.Slot.of(List.of(new Node.OfRegister(List.of(Value.of(number)), -1, Map.of())));
  }

  @Property(tries = 40)
  void randomChanges_matchATreeMapAndLeaveTheOriginalUnchanged(@ForAll Random random) {
    int keys = 1 + random.nextInt(4_000);
    TreeMap<String, Node.Slot> expected = new TreeMap<>(Value.KEY_ORDER);
    for (int i = random.nextInt(3_000); i > 0; i--) {
      expected.put("k" + random.nextInt(keys), slot(i));
    }
    SlotMap map = SlotMap.of(List.copyOf(expected.keySet()), List.copyOf(expected.values()));
    SlotMap before = map;
    TreeMap<String, Node.Slot> initialEntries = new TreeMap<>(expected);
    for (int i = 0; i < 2_000; i++) {
      String key = "k" + random.nextInt(keys);
      if (random.nextInt(3) == 0) {
        expected.remove(key);
        map = map.without(key);
      } else {
        expected.put(key, slot(i));
        map = map.with(key, expected.get(key));
      }
      assertThat(map.get(key)).isSameAs(expected.get(key));
    }
    assertThat(map).hasSameSizeAs(expected);
    assertThat(List.copyOf(map.entrySet())).isEqualTo(List.copyOf(expected.entrySet()));
    assertThat(List.copyOf(before.entrySet())).isEqualTo(List.copyOf(initialEntries.entrySet()));
  }
}
