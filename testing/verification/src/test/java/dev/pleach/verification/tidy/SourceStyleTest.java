package dev.pleach.verification.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.verification.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the size limits and the conventions of all Java sources. */
@Tag("long")
class SourceStyleTest {

  private static final int METHOD_LINES_MAX = 70;
  private static final Pattern UNFINISHED_WORK_MARKER = Pattern.compile("\\b(TODO|FIXME|XXX)\\b");

  /** Words for which CONTRIBUTING.md asks for a standard term. A quoted word is test data. */
  private static final Pattern NONSTANDARD_WORD =
      Pattern.compile("(?<= )(anew|whoever|strangers?|mend(s|ed)|for good|all the same)\\b");

  private static final Map<String, SourceFile> FILES = new TreeMap<>();
  private static final Map<String, String> TEXTS = new TreeMap<>();

  @BeforeAll
  static void readSources() throws IOException {
    for (Path path : Repository.javaSources()) {
      String name = Repository.root().relativize(path).toString().replace('\\', '/');
      TEXTS.put(name, Files.readString(path));
    }
    FILES.putAll(SourceFile.all(TEXTS));
  }

  @Test
  void sources_areFound() {
    assertThat(FILES.keySet()).anyMatch(name -> name.endsWith("/dag/Cid.java"));
    assertThat(FILES.values()).anyMatch(file -> !file.methods().isEmpty());
  }

  @Test
  void methods_areWithinTheLineLimit() {
    List<String> violations = new ArrayList<>();
    for (SourceFile file : FILES.values()) {
      for (SourceFile.Method method : file.methods()) {
        checkSize(file.name() + "#" + method.name(), method.lines(), METHOD_LINES_MAX, violations);
      }
    }
    assertThat(violations).isEmpty();
  }

  @Test
  void lines_areWithinTheColumnLimit() {
    assertThat(
            FILES.values().stream()
                .filter(file -> !file.longLines().isEmpty())
                .map(file -> file.name() + " lines " + file.longLines()))
        .isEmpty();
  }

  @Test
  void sources_containNoUnfinishedWorkMarker() {
    assertThat(
            TEXTS.entrySet().stream()
                .filter(file -> !file.getKey().endsWith("/SourceStyleTest.java"))
                .filter(file -> UNFINISHED_WORK_MARKER.matcher(file.getValue()).find())
                .map(Map.Entry::getKey))
        .isEmpty();
  }

  @Test
  void sources_useStandardTerms() {
    assertThat(
            TEXTS.entrySet().stream()
                .filter(file -> !file.getKey().endsWith("/SourceStyleTest.java"))
                .filter(file -> NONSTANDARD_WORD.matcher(file.getValue()).find())
                .map(Map.Entry::getKey))
        .isEmpty();
  }

  /**
   * Tests the annotations. NullAway checks only marked packages, so it would silently skip an
   * unmarked package.
   */
  @Test
  void everyProductionPackage_isNullMarked() throws IOException {
    List<String> violations = new ArrayList<>();
    for (Path module : Repository.modules()) {
      Path base = module.resolve("src/main/java");
      // The benchmarks are not published, and add classes to packages of modules that are marked.
      // The RE2/J sources are third-party code.
      if (module.endsWith("benchmarks") || module.endsWith("re2j")) {
        continue;
      }
      if (Files.isDirectory(base) && !isNullMarked(base.resolve("module-info.java"))) {
        try (Stream<Path> folders = Files.walk(base)) {
          folders
              .filter(SourceStyleTest::containsSources)
              .filter(folder -> !containsBrowserReplacements(folder))
              .filter(folder -> !isNullMarked(folder.resolve("package-info.java")))
              .forEach(folder -> violations.add(Repository.root().relativize(folder).toString()));
        }
      }
    }
    assertThat(violations).isEmpty();
  }

  /**
   * Returns true for the browser replacements of JDK and library classes, which must keep the
   * original signatures.
   */
  private static boolean containsBrowserReplacements(Path folder) {
    String path = folder.toString().replace('\\', '/');
    return path.contains("/dev/pleach/browser/instead") || path.contains("/org/teavm/");
  }

  private static void checkSize(String name, int size, int max, List<String> violations) {
    if (size > max) {
      violations.add(name + " has " + size + " lines; the limit is " + max);
    }
  }

  private static boolean containsSources(Path folder) {
    try (Stream<Path> files = Files.list(folder)) {
      return files.anyMatch(file -> file.toString().endsWith(".java"));
    } catch (IOException e) {
      return false;
    }
  }

  private static boolean isNullMarked(Path info) {
    try {
      return Files.isRegularFile(info) && Files.readString(info).contains("@NullMarked");
    } catch (IOException e) {
      return false;
    }
  }
}
