package dev.pleach.verification.docs;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Pleach;
import dev.pleach.verification.Repository;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests that no page and no Javadoc example calls a deprecated method of {@link Pleach}. The
 * compiler checks the example projects.
 */
class DeprecatedCallsTest {
  private static final Set<String> PAGES_ABOUT_UPGRADES =
      Set.of("CHANGELOG.md", "docs/how-to/upgrade.md", "docs/reference/releases.md");

  /** The names that also have a current overload. */
  private static final Set<String> OVERLOADED = Set.of("database", "room");

  private static final Pattern JAVADOC_EXAMPLE = Pattern.compile("(?s)<pre>.*?</pre>");
  private static final Pattern DEPRECATED_CALL =
      Pattern.compile("\\b(" + deprecatedNames() + ")\\(|\\bdatabase\\((name\\b|[\"'])");

  private static String deprecatedNames() {
    return Stream.of(Pleach.class.getMethods())
        .filter(method -> method.isAnnotationPresent(Deprecated.class))
        .map(Method::getName)
        .filter(name -> !OVERLOADED.contains(name))
        .collect(joining("|"));
  }

  private static List<String> find(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(MatchResult::group).toList();
  }

  @Test
  void pages_callNoDeprecatedMethod() throws IOException {
    for (DocPage page : DocPage.all()) {
      if (!PAGES_ABOUT_UPGRADES.contains(page.name())) {
        assertThat(find(DEPRECATED_CALL, page.text())).as(page.name()).isEmpty();
      }
    }
  }

  @Test
  void javadocExamples_callNoDeprecatedMethod() throws IOException {
    for (Path source : Repository.javaSources()) {
      for (String example : find(JAVADOC_EXAMPLE, Files.readString(source))) {
        assertThat(find(DEPRECATED_CALL, example)).as("%s", source).isEmpty();
      }
    }
  }

  @Test
  void deprecatedCall_mixedCalls_matchesOnlyDeprecatedCalls() {
    String calls = "createDatabase() database('a') database(id) publicDatabase('a') room(secret)";

    assertThat(find(DEPRECATED_CALL, calls)).containsExactly("createDatabase(", "database('");
  }
}
