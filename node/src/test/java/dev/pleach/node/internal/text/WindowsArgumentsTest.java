package dev.pleach.node.internal.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.inspector.internal.text.Failures;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests how {@link WindowsArguments} splits a Windows command line and restores replaced
 * characters.
 */
class WindowsArgumentsTest {
  private static String[] withLauncher(String commandLine, String... received) {
    return new WindowsArguments("Cp1252", Optional.of(commandLine)).restore(received);
  }

  private static String[] withoutLauncher(String codePage, String... received) {
    return new WindowsArguments(codePage, Optional.empty()).restore(received);
  }

  @Test
  void restore_charactersOutsideTheCodePage_returnsTheTypedArguments() {
    String commandLine = "insert Äpfel \"{\\\"city\\\": \\\"京都 🌳?\\\"}\"";

    assertThat(withLauncher(commandLine, "insert", "Äpfel", "{\"city\": \"?? ???\"}"))
        .containsExactly("insert", "Äpfel", "{\"city\": \"京都 🌳?\"}");
  }

  @Test
  void restore_characterReplacedBySimilarOne_returnsTheTypedCharacter() {
    assertThat(withLauncher("vioară", "vioara")).containsExactly("vioară");
  }

  @Test
  void restore_asciiCommandLine_keepsQuestionMarksAndExpandedWildcards() {
    assertThat(withLauncher("\"why??\" *.csv", "why??", "a.csv", "b.csv"))
        .containsExactly("why??", "a.csv", "b.csv");
  }

  @Test
  void restore_argumentsThatDoNotMatchTheCommandLine_throwsAndNamesTheRemedy() {
    String[][] mismatches = {
      {"get", "ab.csv", "cd.csv"}, {"put", "??.csv"}, {"get", "??.txt"}, {"get"}
    };
    for (String[] received : mismatches) {
      assertThatThrownBy(() -> withLauncher("get 京都.csv", received))
          .isInstanceOf(Failures.BadInputException.class)
          .hasMessageContaining("@FILE");
    }
  }

  @Test
  void restore_withoutLauncher_rejectsTwoQuestionMarksAndAcceptsOne() {
    assertThatThrownBy(() -> withoutLauncher("Cp1252", "insert", "{\"city\": \"??\"}"))
        .isInstanceOf(Failures.BadInputException.class)
        .hasMessageContainingAll("Cp1252", "@FILE");
    assertThat(withoutLauncher("Cp1252", "s3://a?region=b", "Äpfel"))
        .containsExactly("s3://a?region=b", "Äpfel");
  }

  @Test
  void restore_utf8CodePage_changesNothing() {
    assertThat(withoutLauncher("UTF-8", "京都??")).containsExactly("京都??");
  }

  @Test
  void split_quotes_groupWordsAndCanBeDoubled() {
    assertThat(WindowsArguments.split(" one\t\"two three\"  \"\" f\"ou r\" \"a \"\"b\"\"\" \"open"))
        .containsExactly("one", "two three", "", "fou r", "a \"b\"", "open");
  }

  @Test
  void split_backslashes_areSpecialOnlyBeforeAQuote() {
    assertThat(WindowsArguments.split("\\\\host\\share\\ \"C:\\my files\\\\\" x\\\\\\\"y"))
        .containsExactly("\\\\host\\share\\", "C:\\my files\\", "x\\\"y");
  }
}
