package dev.pleach.verification.build;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.verification.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Tests the table that names the test of each recipe for a third-party tool. Maven runs nothing for
 * an unknown test name, so an outdated row would let a changed recipe pass without its test.
 */
class ThirdPartyRecipesTest {
  private static final Pattern ROW = Pattern.compile("(?m)^\\| `(\\w+Test)` \\| .*?]\\((.+?)[#)]");

  @Test
  void listedPaths_exist() throws IOException {
    Path page = Repository.root().resolve("docs/contributing/tests.md");
    List<MatchResult> rows = ROW.matcher(Files.readString(page)).results().toList();
    List<Path> sources = Repository.javaSources();

    assertThat(rows).isNotEmpty();
    for (MatchResult row : rows) {
      assertThat(sources).as(row.group()).anyMatch(path -> path.endsWith(row.group(1) + ".java"));
      assertThat(page.resolveSibling(row.group(2))).exists();
    }
  }
}
