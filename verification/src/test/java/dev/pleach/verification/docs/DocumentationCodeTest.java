package dev.pleach.verification.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.verification.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that each Java code block in the documentation is part of a compiled source file. A comment
 * above the block names that file.
 */
class DocumentationCodeTest {
  private static final Pattern CODE =
      Pattern.compile("(?:<!-- (\\S+) -->\n)?```(?:java|kotlin)\n(.*?)```", Pattern.DOTALL);

  @ParameterizedTest
  @ValueSource(
      strings = {
        "tutorial/core-only.md",
        "how-to/extend/data-type.md",
        "how-to/extend/database.md",
        "how-to/erase.md",
        "how-to/history-and-undo.md",
        "how-to/kotlin.md",
        "how-to/access-control.md",
        "how-to/messages.md",
        "how-to/open.md",
        "how-to/queries.md",
        "how-to/spring.md",
        "how-to/operate/stores.md",
        "how-to/subscriptions.md",
        "how-to/sync-folders.md",
        "how-to/testing.md",
        "how-to/texts.md",
        "how-to/transactions.md",
        "how-to/extend/transport.md",
        "how-to/classes-and-types.md"
      })
  void codeBlock_isPartOfItsSourceFile(String page) throws IOException {
    String text = Files.readString(Repository.root().resolve("docs").resolve(page));
    List<MatchResult> blocks = CODE.matcher(text).results().toList();
    assertThat(blocks).isNotEmpty();
    for (MatchResult block : blocks) {
      assertThat(block.group(1)).as("the source of %s", block.group(2)).isNotNull();
      String source = Files.readString(Repository.root().resolve(block.group(1)));
      assertThat(withoutWhitespace(source)).contains(withoutWhitespace(block.group(2)));
    }
  }

  @Test
  void firstReadmeProgram_matchesTheFirstExample() throws IOException {
    MatchResult first =
        CODE.matcher(new DocPage("README.md").text()).results().findFirst().orElseThrow();

    assertThat(withoutWhitespace(Files.readString(Repository.root().resolve(first.group(1)))))
        .contains(withoutWhitespace(first.group(2)));
  }

  /** Removes all whitespace, because formatters break lines differently. */
  private static String withoutWhitespace(String code) {
    return code.replaceAll("\\s+", "");
  }
}
