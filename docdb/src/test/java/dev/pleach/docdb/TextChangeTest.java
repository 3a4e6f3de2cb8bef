package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.internal.update.TextDifference;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;

/**
 * Tests computing, applying and merging text changes, and adjusting a cursor position with {@link
 * TextChange}.
 */
class TextChangeTest {
  @Provide
  Arbitrary<String> texts() {
    return Arbitraries.of("the", "cat", "cats", " ", " ", "\n", "😀", "😁", "é", "日", "本", ".", "t")
        .list()
        .ofMaxSize(12)
        .map(words -> String.join("", words));
  }

  @Property
  void between_anyTwoStrings_changesTransformFirstIntoSecond(
      @ForAll("texts") String before, @ForAll("texts") String after) {
    List<TextChange> changes = TextChange.between(before, after);
    assertThat(TextChange.apply(before, changes)).isEqualTo(after);
    int end = before.length();
    for (TextChange change : changes) {
      assertThat(change.end()).isLessThanOrEqualTo(end);
      assertThat(before.substring(change.at(), change.end())).isEqualTo(change.deleted());
      assertThat(change.deleted()).isNotEqualTo(change.inserted());
      assertThat(new String[] {change.deleted(), change.inserted()})
          .allMatch(part -> part.codePoints().noneMatch(c -> c >= 0xd800 && c < 0xe000));
      end = change.at();
    }
  }

  /** Returns distinct characters in words of three characters. */
  private static String distinctCharacters(int from, int count) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < count; i++) {
      text.append((char) (from + i)).append(i % 3 == 2 ? " " : "");
    }
    return text.toString();
  }

  /** Deletes some characters and inserts new characters at random positions. */
  private static String editRandomly(String text, int from, Random random) {
    StringBuilder changed = new StringBuilder(text);
    for (int i = 0; i < 3; i++) {
      int at = random.nextInt(changed.length() + 1);
      changed.delete(at, Math.min(changed.length(), at + random.nextInt(4)));
      changed.insert(
          Math.min(at, changed.length()), distinctCharacters(from + 8 * i, random.nextInt(4)));
    }
    return changed.toString();
  }

  @Property
  void concurrentChanges_keepAllInsertionsAndAllUndeletedCharacters(@ForAll Random random) {
    String original = distinctCharacters('a', 12);
    String aliceText = editRandomly(original, 0x400, random);
    String bobText = editRandomly(original, 0x4e0, random);
    List<TextChange> others = TextChange.between(original, aliceText);
    List<TextChange> changes = TextChange.between(original, bobText);
    List<TextChange> all = new ArrayList<>(others);
    changes.stream().filter(change -> !others.contains(change)).forEach(all::add);
    StringBuilder expectedCharacters = new StringBuilder(original);
    for (TextChange change : all) {
      expectedCharacters.append(change.inserted());
      for (int i = change.at(); i < change.end(); i++) {
        expectedCharacters.setCharAt(i, '-');
      }
    }
    String merged = TextChange.apply(aliceText, TextDifference.rebase(others, changes));
    assertThat(merged.toCharArray())
        .containsExactlyInAnyOrder(expectedCharacters.toString().replace("-", "").toCharArray());
  }

  @Test
  void between_textsWithLittleInCommon_isOneChange() {
    String before = "a b ".repeat(20_000);
    String after = "c b d ".repeat(20_000) + "x";
    assertThat(TextChange.between(before, after)).hasSize(1);
    assertThat(TextChange.apply(before, TextChange.between(before, after))).isEqualTo(after);
  }

  @Test
  void follow_cursorStaysAtItsCharacter() {
    List<TextChange> changes = TextChange.between("the cat sat", "well, the dog sat down");
    assertThat(TextChange.follow("the cat".length(), changes)).isEqualTo("well, the dog".length());
    assertThat(TextChange.follow("the cat s".length(), changes))
        .isEqualTo("well, the dog s".length());
    assertThat(TextChange.follow(0, changes)).isZero();
    assertThat(TextChange.follow("the cat sat".length(), changes))
        .isEqualTo("well, the dog sat".length());
  }
}
