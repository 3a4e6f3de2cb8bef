package dev.pleach.verification.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.verification.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that each row of docs/reference/guarantee-tests.md refers to existing tests. */
@Tag("long")
class GuaranteesTest {
  private static final Pattern TEST_REFERENCE = Pattern.compile("`([a-z0-9-]+)/(\\w+)\\.(\\w+)`");

  @Test
  void everyGuarantee_refersToExistingTests() throws IOException {
    List<String> rows =
        Files.readAllLines(Repository.root().resolve("docs/reference/guarantee-tests.md")).stream()
            .filter(line -> line.startsWith("| ") && !line.startsWith("| guarantee "))
            .toList();
    assertThat(rows).isNotEmpty();
    for (String row : rows) {
      List<MatchResult> references = TEST_REFERENCE.matcher(row).results().toList();
      assertThat(references).as(row).isNotEmpty();
      for (MatchResult reference : references) {
        assertThat(source(reference.group(1), reference.group(2)))
            .as(reference.group())
            .containsPattern("@(Test|ParameterizedTest|Property)\\b")
            .contains(" void " + reference.group(3) + "(");
      }
    }
  }

  private static String source(String module, String test) throws IOException {
    Path folder =
        Repository.modules().stream().filter(one -> one.endsWith(module)).findFirst().orElseThrow();
    List<Path> found =
        Repository.javaSources().stream()
            .filter(path -> path.startsWith(folder) && path.endsWith(test + ".java"))
            .toList();
    assertThat(found).as(module + "/" + test).hasSize(1);
    return Files.readString(found.get(0));
  }
}
