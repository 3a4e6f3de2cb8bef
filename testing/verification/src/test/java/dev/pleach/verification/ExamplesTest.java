package dev.pleach.verification;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Tests that the examples in Javadoc match test code word for word, which proves that they compile
 * and run. A comment before each example names the test and a section of the test. That section is
 * marked with {@code // Example: NAME} and {@code // Example ends}, and may consist of several
 * pieces.
 */
class ExamplesTest {
  private static final Pattern EXAMPLE =
      Pattern.compile("<!-- (\\w+): (\\w+) -->[\\s*]*<pre>\\{@code(.*?)\\}</pre>", Pattern.DOTALL);

  private static final Pattern MARGIN = Pattern.compile("^ +\\*", Pattern.MULTILINE);

  @Test
  void documentedExamples_matchTheirTestCode() throws IOException {
    List<Path> documents = new ArrayList<>(Repository.javaSources());
    documents.removeIf(source -> !source.toString().replace('\\', '/').contains("/src/main/"));
    List<String> found = new ArrayList<>();
    for (Path document : documents) {
      String text = Files.readString(document);
      for (MatchResult example : EXAMPLE.matcher(text).results().toList()) {
        String name = example.group(1) + ": " + example.group(2);
        String code = example.group(3);
        assertThat(withoutWhitespace(MARGIN.matcher(code).replaceAll("")))
            .as(document.getFileName() + " contains the example " + name)
            .isEqualTo(withoutWhitespace(testCode(example.group(1), example.group(2))));
        found.add(name);
      }
    }
    assertThat(found)
        .containsExactlyInAnyOrder(
            "PeerSessionExampleTest: driver",
            "TypedCollectionTest: tasks",
            "LocalDocumentExampleTest: merge",
            "JavadocExamplesTest: node",
            "JavadocExamplesTest: database",
            "JavadocExamplesTest: collection",
            "JavadocExamplesTest: members");
  }

  private static String testCode(String test, String name) throws IOException {
    Path source =
        Repository.javaSources().stream()
            .filter(file -> file.endsWith(test + ".java"))
            .findFirst()
            .orElseThrow(() -> new AssertionError("no test " + test));
    return Pattern.compile("// Example: " + name + "\n(.*?)// Example ends\n", Pattern.DOTALL)
        .matcher(Files.readString(source))
        .results()
        .map(result -> result.group(1))
        .collect(Collectors.joining());
  }

  /** Removes all whitespace, because formatters break lines differently. */
  private static String withoutWhitespace(String code) {
    return code.replaceAll("\\s+", "");
  }
}
