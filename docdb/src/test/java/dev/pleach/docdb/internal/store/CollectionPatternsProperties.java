package dev.pleach.docdb.internal.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.value.OrderedKey;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/**
 * Tests the matching and the key ranges of {@link CollectionPatterns} with random patterns and
 * names.
 */
class CollectionPatternsProperties {
  /**
   * Provides prefixes whose lengths are close to the lengths at which keys and ranges are
   * truncated.
   */
  @Provide
  Arbitrary<String> beginnings() {
    return Arbitraries.of("", "\u20ac".repeat(80), "x" + "\ud83d\ude00".repeat(60), "x".repeat(63));
  }

  @Provide
  Arbitrary<String> ends() {
    return Arbitraries.strings().withChars("ab*").ofMinLength(1).ofMaxLength(6);
  }

  @Property(tries = 2_000)
  void matches_anyPattern_agreesWithRegexAndKeyRanges(
      @ForAll("beginnings") String prefix,
      @ForAll("ends") String pattern,
      @ForAll("ends") String suffix) {
    CollectionPatterns patterns = new CollectionPatterns(List.of(prefix + pattern));
    boolean isMatch = suffix.matches(pattern.replace("*", ".*"));
    assertThat(patterns.matches(prefix + suffix)).isEqualTo(isMatch);
    byte[] key = OrderedKey.of(Value.of(prefix + suffix));
    if (isMatch) {
      assertThat(patterns.ranges())
          .anyMatch(
              range -> Arrays.compareUnsigned(key, range.from()) >= 0 && !range.endsBefore(key));
    }
  }

  @Example
  void constructor_tooManyPatternsOrEmptyPattern_throws() {
    List<String> many =
        IntStream.rangeClosed(0, CollectionPatterns.PATTERNS_MAX).mapToObj(i -> "c" + i).toList();
    assertThatThrownBy(() -> new CollectionPatterns(many)).hasMessageContaining("at most 256");
    assertThatThrownBy(() -> new CollectionPatterns(List.of("")))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
