package dev.pleach.crdt.internal.sequence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.crdt.internal.sequence.PersistentList.Measure;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Compares the persistent list and the rope with the JDK's mutable classes. */
class PersistentListTest {
  private record Weighted(int id, int weight) implements PersistentList.Item {
    @Override
    public int weight(Measure measure) {
      return weight;
    }
  }

  @Property(tries = 100)
  void splice_matchesAnArrayListAndKeepsTheOriginal(@ForAll long seed) {
    Random random = new Random(seed);
    List<Weighted> expected = new ArrayList<>();
    PersistentList<Weighted> list = PersistentList.empty();
    for (int i = 0; i < 200; i++) {
      List<Weighted> former = List.copyOf(expected);
      int from = random.nextInt(expected.size() + 1);
      int to = Math.min(expected.size(), from + random.nextInt(i % 20 == 0 ? 100 : 3));
      List<Weighted> added =
          random
              .ints(random.nextInt(i % 9 == 0 ? 60 : 3))
              .mapToObj(id -> new Weighted(id, id & 3))
              .toList();
      expected.subList(from, to).clear();
      expected.addAll(from, added);
      PersistentList<Weighted> changed = list.splice(from, to, added);
      assertThat(changed).isEqualTo(expected);
      assertThat(list).isEqualTo(former);
      assertThat(changed.commonEnds(list).middleOf(changed)).isEqualTo(added);
      int offset = expected.stream().limit(from).mapToInt(item -> item.weight).sum();
      assertThat(changed.weightBefore(Measure.FIRST, from)).isEqualTo(offset);
      assertThat(changed.indexAt(Measure.FIRST, offset))
          .isEqualTo(
              from + expected.stream().skip(from).takeWhile(item -> item.weight == 0).count());
      list = changed;
    }
  }

  @Property(tries = 300)
  void differences_ofTwoEditedCopies_areCompleteAndSmall(@ForAll long seed) {
    Random random = new Random(seed);
    PersistentList<Weighted> base =
        PersistentList.from(items(random, random.nextInt(1 << random.nextInt(13))));
    int changes = random.nextInt(12);
    PersistentList<Weighted> earlier = edit(base, random, changes / 4);
    PersistentList<Weighted> later = edit(base, random, changes);
    assertThat(checkDifferences(earlier, later)).isLessThanOrEqualTo(16 * changes);
    checkDifferences(PersistentList.from(new ArrayList<>(earlier)), later);
  }

  /** Applies the differences, and returns the number of items in them. */
  private static int checkDifferences(
      PersistentList<Weighted> earlier, PersistentList<Weighted> later) {
    List<Weighted> patched = new ArrayList<>();
    int copied = 0;
    int size = 0;
    for (PersistentList.Difference range : later.differences(earlier)) {
      patched.addAll(earlier.subList(copied, range.earlierFrom()));
      assertThat(patched).hasSize(range.from());
      patched.addAll(later.subList(range.from(), range.to()));
      copied = range.earlierTo();
      size += range.earlierTo() - range.earlierFrom() + range.to() - range.from();
    }
    patched.addAll(earlier.subList(copied, earlier.size()));
    assertThat(patched).isEqualTo(later);
    return size;
  }

  /** Inserts, deletes, replaces and moves up to two items at a time. */
  private static PersistentList<Weighted> edit(
      PersistentList<Weighted> base, Random random, int changes) {
    PersistentList<Weighted> list = base;
    for (int i = 0; i < changes; i++) {
      int from = random.nextInt(list.size() + 1);
      int to = Math.min(list.size(), from + random.nextInt(3));
      List<Weighted> moved = random.nextBoolean() ? list.subList(from, to) : List.of();
      list = list.splice(from, to, items(random, random.nextInt(3)));
      int target = random.nextInt(list.size() + 1);
      list = list.splice(target, target, moved);
    }
    return list;
  }

  private static List<Weighted> items(Random random, int count) {
    return random.ints(count).mapToObj(id -> new Weighted(id, 0)).toList();
  }

  @Property(tries = 100)
  void ropeSplice_matchesAStringBuilder(@ForAll long seed) {
    Random random = new Random(seed);
    StringBuilder expected = new StringBuilder("é🌳".repeat(random.nextInt(600)));
    Rope rope = Rope.of(expected.toString());
    for (int i = 0; i < 100; i++) {
      int index = random.nextInt(rope.length() + 1);
      int deleted = Math.min(rope.length() - index, random.nextInt(i % 7 == 0 ? 2_000 : 3));
      String inserted = (i % 3 == 0 ? "🌲" : "x" + i).repeat(random.nextInt(i % 5 == 0 ? 500 : 2));
      int offset = expected.offsetByCodePoints(0, index);
      assertThat(rope.toUtf16(index)).isEqualTo(offset);
      assertThat(rope.fromUtf16(offset)).isEqualTo(index);
      expected.replace(offset, expected.offsetByCodePoints(offset, deleted), inserted);
      rope = rope.splice(index, deleted, inserted);
      assertThat(rope).hasToString(expected.toString());
    }
  }

  @Property(tries = 300)
  void ropeBuilder_matchesSingleSplices(@ForAll long seed) {
    Random random = new Random(seed);
    Rope expected = Rope.of("0123456789".repeat(random.nextInt(6)));
    RopeBuilder builder = new RopeBuilder(expected);
    for (int i = 0; i < 60; i++) {
      int index = random.nextInt(expected.length() + 1);
      int deleted = Math.min(expected.length() - index, random.nextInt(2) * random.nextInt(6));
      String inserted = deleted > 0 ? "" : "🌲" + (char) ('A' + i);
      if (deleted > 0) {
        builder.delete(index, deleted);
      } else {
        builder.insert(index, inserted, 2);
      }
      expected = expected.splice(index, deleted, inserted);
    }
    assertThat(builder.length()).isEqualTo(expected.length());
    assertThat(builder.build()).hasToString(expected.toString());
  }
}
