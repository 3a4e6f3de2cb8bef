package dev.pleach.verification.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.verification.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that no test source in any module sleeps. {@link ArchitectureTest} is more precise, but
 * sees only the modules whose tests Maven has compiled before this module runs.
 */
@Tag("long")
class SleepsInSourcesTest {
  private static final String TEST_SOURCES = "/src/test/java/";
  private static final Pattern SLEEP =
      Pattern.compile(
          "(\\.|::)sleep\\b|\\bLockSupport\\s*(\\.|::)park|\\binternal\\.process\\.Pause\\b"
              + "|\\bPause\\s*(\\.|::)(millis|until)\\b");

  @Test
  void testSources_ofAllModules_sleepOnlyInTheAllowedClasses() throws IOException {
    Set<String> sleeping = new TreeSet<>();
    for (Path source : Repository.javaSources()) {
      String path = Repository.root().relativize(source).toString().replace('\\', '/');
      // The package of this class contains the rule itself and fixtures that violate the rule.
      if (path.contains(TEST_SOURCES)
          && !path.contains("/verification/architecture/")
          && SLEEP.matcher(Files.readString(source)).find()) {
        sleeping.add(className(path));
      }
    }

    List<String> allowed =
        Sleeps.ALLOWED_CALLERS.stream().map(method -> method.replaceAll("#.*", "")).toList();
    assertThat(sleeping)
        .as("test classes that sleep; wait for a condition with Awaitility instead")
        .hasSameElementsAs(allowed);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Thread.sleep(1);",
        "SECONDS.sleep(1);",
        "import static java.lang.Thread.sleep;",
        "LockSupport.parkNanos(1);",
        "LockSupport::parkNanos",
        "Pause.millis(1);",
        "import dev.pleach.node.internal.process.Pause;"
      })
  void pattern_codeThatSleeps_matches(String code) {
    assertThat(code).containsPattern(SLEEP);
  }

  private static String className(String path) {
    int start = path.indexOf(TEST_SOURCES) + TEST_SOURCES.length();
    return path.substring(start, path.length() - ".java".length()).replace('/', '.');
  }
}
