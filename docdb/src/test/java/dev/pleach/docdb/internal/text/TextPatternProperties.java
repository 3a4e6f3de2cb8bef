package dev.pleach.docdb.internal.text;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.re2j.Pattern;
import dev.pleach.re2j.PatternSyntaxException;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Assume;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/**
 * Tests that any pattern from an untrusted source is either compiled or rejected, and that its size
 * is never underestimated.
 */
class TextPatternProperties {
  @Provide
  Arbitrary<String> patterns() {
    return Arbitraries.of(
            "a",
            "b",
            "(",
            ")",
            "(?:",
            "[",
            "]",
            "[^]",
            "[[:alpha:]]",
            "{2}",
            "{9,}",
            "{3,99}",
            "{",
            "}",
            "|",
            "*",
            "+",
            "?",
            "\\",
            "\\Q",
            "\\E",
            "\\pL",
            "^",
            "$",
            ".",
            " ",
            "#",
            "\n",
            "-")
        .list()
        .ofMaxSize(14)
        .map(parts -> String.join("", parts));
  }

  @Property(tries = 5_000, edgeCases = EdgeCasesMode.NONE)
  void anyPattern_isCompiledOrRejected(
      @ForAll("patterns") String pattern, @ForAll boolean allowsWhiteSpace) {
    try {
      boolean _ = TextPattern.of("a", pattern, allowsWhiteSpace ? "x" : "").test(Value.of("aab b"));
    } catch (InvalidQueryException e) {
      assertThat(e).hasMessageContaining("'a'");
    }
  }

  @Property(tries = 5_000, edgeCases = EdgeCasesMode.NONE)
  void estimateStates_anyPattern_boundsRe2ProgramSize(@ForAll("patterns") String pattern) {
    Assume.that(PatternTokens.estimateStates(pattern) <= TextPattern.STATES_MAX);
    try {
      assertThat(Pattern.compile(pattern).programSize())
          .isLessThanOrEqualTo((int) (4 * PatternTokens.estimateStates(pattern) + 4));
    } catch (PatternSyntaxException e) {
      // A rejected pattern uses no memory.
    }
  }

  /** Checks that option x does not change a pattern that has no white space and no comments. */
  @Property(tries = 2_000, edgeCases = EdgeCasesMode.NONE)
  void withoutSpace_noSpaceOrComments_returnsSamePattern(@ForAll("patterns") String pattern) {
    Assume.that(pattern.chars().noneMatch(c -> c == ' ' || c == '#' || c == '\n'));
    assertThat(PatternTokens.withoutSpace(pattern)).isEqualTo(pattern);
  }
}
