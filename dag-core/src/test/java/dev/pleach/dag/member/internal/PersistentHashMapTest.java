package dev.pleach.dag.member.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PersistentHashMapTest {
  @Test
  void removeAndForEachChange_collidingKeys_matchHashMap() {
    Random random = new Random(1);
    List<PersistentHashMap<Long, String>> maps = new ArrayList<>();
    List<Map<Long, String>> models = new ArrayList<>();
    PersistentHashMap<Long, String> map = PersistentHashMap.empty();
    Map<Long, String> model = new HashMap<>();
    for (int step = 0; step < 1_000; step++) {
      // Keys with the same hash, and keys whose hashes differ only in their highest bits.
      long key =
          (long) random.nextInt(3) << 32 | (long) random.nextInt(4) << 30 | random.nextInt(40);
      if (random.nextBoolean()) {
        String value = "value " + step;
        map = map.put(key, value);
        model.put(key, value);
      } else {
        map = map.remove(key);
        model.remove(key);
      }
      maps.add(map);
      models.add(Map.copyOf(model));

      int earlier = random.nextInt(maps.size());
      Map<Long, String> expected = new HashMap<>(model);
      expected.entrySet().removeAll(models.get(earlier).entrySet());
      Map<Long, String> changes = new HashMap<>();
      map.forEachChange(maps.get(earlier), changes::put);
      assertThat(changes).isEqualTo(expected);
      assertThat(map.get(key)).isEqualTo(model.get(key));
    }
  }
}
