package dev.pleach.verification.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.verification.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that each Java code block in the documentation is part of a compiled source file. A comment
 * above the block names that file.
 */
class DocumentationCodeTest {
  private static final Pattern CODE =
      Pattern.compile("(?:<!-- (\\S+) -->\n)?```(?:java|kotlin)\n(.*?)```", Pattern.DOTALL);

  @ParameterizedTest
  @MethodSource("dev.pleach.verification.docs.DocPage#all")
  void codeBlock_isPartOfItsSourceFile(DocPage page) throws IOException {
    for (MatchResult block : CODE.matcher(page.text()).results().toList()) {
      assertThat(block.group(1)).as("the source of %s in %s", block.group(2), page).isNotNull();
      String source = Files.readString(Repository.root().resolve(block.group(1)));
      assertThat(withoutWhitespace(source).contains(withoutWhitespace(block.group(2))))
          .as("%s contains this example of %s: %s", block.group(1), page, block.group(2))
          .isTrue();
    }
  }

  /** Removes all whitespace, because formatters break lines differently. */
  private static String withoutWhitespace(String code) {
    return code.replaceAll("\\s+", "");
  }
}
