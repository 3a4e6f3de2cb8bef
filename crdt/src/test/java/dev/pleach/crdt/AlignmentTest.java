package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Tests the sequence matching and word splitting of {@link Alignment}. */
class AlignmentTest {
  @Property(tries = 100)
  void partners_randomSequences_matchesEqualItemsInAscendingOrder(@ForAll long seed) {
    Random random = new Random(seed);
    int distinctCount = 1 + random.nextInt(1 << random.nextInt(12));
    List<Integer> before = random.ints(random.nextInt(900), 0, distinctCount).boxed().toList();
    List<Integer> after = random.ints(random.nextInt(900), 0, distinctCount).boxed().toList();
    int[] matches = Alignment.partners(before, after);
    int last = -1;
    for (int i = 0; i < matches.length; i++) {
      if (matches[i] >= 0) {
        assertThat(matches[i]).isGreaterThan(last);
        assertThat(after.get(matches[i])).isEqualTo(before.get(i));
        last = matches[i];
      }
    }
  }

  @Property(tries = 100)
  void partners_onlyInsertions_matchesEveryItem(@ForAll long seed) {
    Random random = new Random(seed);
    List<Integer> before = random.ints(random.nextInt(50), 0, 4).boxed().toList();
    List<Integer> after = new ArrayList<>(before);
    for (int i = random.nextInt(50); i > 0; i--) {
      after.add(random.nextInt(after.size() + 1), random.nextInt(4));
    }
    assertThat(Alignment.partners(before, after)).doesNotContain(-1);
  }

  @Property(tries = 100)
  void words_concatenated_equalTheInput(@ForAll String text) {
    assertThat(String.join("", Alignment.words(text))).isEqualTo(text);
  }

  @Property(tries = 1_000)
  void stringDifference_withCommonEnds_changesWholeCharactersIntoTheNewString(@ForAll long seed) {
    Random random = new Random(seed);
    List<String> parts = List.of("a", "b", " ", "\n", "木", "🌳", "🌲");
    Supplier<String> text =
        () ->
            random
                .ints(random.nextInt(8), 0, parts.size())
                .mapToObj(parts::get)
                .collect(Collectors.joining());
    String start = text.get();
    String end = text.get();
    StringBuilder edited = new StringBuilder(start + text.get() + end);
    String after = start + text.get() + end;
    for (Patch.SpliceText change : StringDifference.between(edited.toString(), after)) {
      assertThat(StandardCharsets.UTF_8.newEncoder().canEncode(change.inserted())).isTrue();
      edited.replace(change.index(), change.end(), change.inserted());
    }
    assertThat(edited).hasToString(after);
  }
}
