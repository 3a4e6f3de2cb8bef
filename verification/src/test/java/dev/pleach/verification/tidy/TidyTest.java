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
import org.junit.jupiter.api.Test;

/** Tests the size limits and the conventions of all Java sources. */
class TidyTest {

  private static final int METHOD_LINES_MAX = 70;
  private static final Pattern PROMISE = Pattern.compile("\\b(TODO|FIXME|XXX)\\b");

  private static final Map<String, SourceFile> FILES = new TreeMap<>();
  private static final Map<String, String> TEXTS = new TreeMap<>();

  @BeforeAll
  static void readTheSources() throws IOException {
    for (Path path : Repository.javaSources()) {
      String name = Repository.root().relativize(path).toString().replace('\\', '/');
      TEXTS.put(name, Files.readString(path));
    }
    FILES.putAll(SourceFile.all(TEXTS));
  }

  @Test
  void theSourcesAreFound() {
    assertThat(FILES.keySet()).anyMatch(name -> name.endsWith("/dag/Cid.java"));
    assertThat(FILES.values()).anyMatch(file -> !file.methods().isEmpty());
  }

  @Test
  void noMethodIsTooLong() {
    List<String> faults = new ArrayList<>();
    for (SourceFile file : FILES.values()) {
      for (SourceFile.Method method : file.methods()) {
        checkSize(file.name() + "#" + method.name(), method.lines(), METHOD_LINES_MAX, faults);
      }
    }
    assertThat(faults).isEmpty();
  }

  @Test
  void noLineIsTooLong() {
    assertThat(
            FILES.values().stream()
                .filter(file -> !file.longLines().isEmpty())
                .map(file -> file.name() + " lines " + file.longLines()))
        .isEmpty();
  }

  @Test
  void nothingIsPromisedForLater() {
    assertThat(
            TEXTS.entrySet().stream()
                .filter(file -> !file.getKey().endsWith("/TidyTest.java"))
                .filter(file -> PROMISE.matcher(file.getValue()).find())
                .map(Map.Entry::getKey))
        .isEmpty();
  }

  /**
   * Tests the annotations. NullAway checks only marked packages, so it would silently skip an
   * unmarked package.
   */
  @Test
  void everyPackageOfTheProductIsNullMarked() throws IOException {
    List<String> faults = new ArrayList<>();
    for (Path module : Repository.modules()) {
      Path base = module.resolve("src/main/java");
      // The benchmarks are not published, and add classes to packages of modules that are marked.
      // The RE2/J sources are third-party code.
      if (module.endsWith("benchmarks") || module.endsWith("re2j")) {
        continue;
      }
      if (Files.isDirectory(base) && !marks(base.resolve("module-info.java"))) {
        try (Stream<Path> folders = Files.walk(base)) {
          folders
              .filter(TidyTest::holdsSources)
              .filter(folder -> !standsInForOthers(folder))
              .filter(folder -> !marks(folder.resolve("package-info.java")))
              .forEach(folder -> faults.add(Repository.root().relativize(folder).toString()));
        }
      }
    }
    assertThat(faults).isEmpty();
  }

  /**
   * Returns true for the browser replacements of JDK and library classes, which must keep the
   * original signatures.
   */
  private static boolean standsInForOthers(Path folder) {
    String place = folder.toString().replace('\\', '/');
    return place.contains("/dev/pleach/browser/instead") || place.contains("/org/teavm/");
  }

  private static void checkSize(String name, int size, int max, List<String> faults) {
    if (size > max) {
      faults.add(name + " has " + size + " lines; the limit is " + max);
    }
  }

  private static boolean holdsSources(Path folder) {
    try (Stream<Path> files = Files.list(folder)) {
      return files.anyMatch(file -> file.toString().endsWith(".java"));
    } catch (IOException e) {
      return false;
    }
  }

  private static boolean marks(Path info) {
    try {
      return Files.isRegularFile(info) && Files.readString(info).contains("@NullMarked");
    } catch (IOException e) {
      return false;
    }
  }
}
