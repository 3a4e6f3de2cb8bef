package dev.pleach.verification.docs;

import static org.assertj.core.api.Assertions.as;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.pleach.verification.Repository;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.jar.JarFile;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Tests the published jars: their metadata, the BOM, and the documented table of the number and
 * size of the jars that each module needs. A size may deviate by 5 %.
 */
class JarsTest {
  private static final Pattern ROW =
      Pattern.compile("(?m)^(\\| `(pleach[a-z0-9-]*)` \\|.*\\| )(\\d+), ([0-9.]+) MB \\|$");

  private record Jars(int count, double megabytes) {
    static Jars of(List<Path> files) {
      return new Jars(files.size(), files.stream().mapToLong(JarsTest::size).sum() / 1e6);
    }

    boolean isNear(Jars other) {
      return count == other.count
          && Math.abs(megabytes - other.megabytes) <= Math.max(0.05, megabytes / 20);
    }

    @Override
    public String toString() {
      return String.format(Locale.ROOT, "%d, %.1f MB", count, megabytes);
    }
  }

  @Test
  @EnabledOnOs(
      value = OS.LINUX,
      architectures = "amd64",
      disabledReason = "native libraries differ in size")
  void moduleTable_matchesJarCountsAndSizes() throws IOException {
    TreeMap<String, Jars> measured = new TreeMap<>();
    for (Path module : Repository.publishedJavaModules()) {
      measured.put(Repository.artifactId(module), Jars.of(files(module.resolve("target"))));
    }

    DocPage page = new DocPage("docs/reference/modules.md");
    assertThat(ROW.matcher(page.text()).results().map(row -> row.group(2)))
        .containsExactlyInAnyOrderElementsOf(measured.keySet());
    page.assertOrUpdate(
        ROW.matcher(page.text())
            .replaceAll(row -> Matcher.quoteReplacement(row(row, measured.get(row.group(2))))));
  }

  @Test
  void starterWithDependencies_staysWithinItsSizeLimit() throws IOException {
    assertThat(Jars.of(files(Repository.root().resolve("packaging/starter/target"))).megabytes())
        .isLessThan(28.5);
  }

  private static String row(MatchResult row, Jars measured) {
    Jars documented = new Jars(Integer.parseInt(row.group(3)), Double.parseDouble(row.group(4)));
    return documented.isNear(measured) ? row.group() : row.group(1) + measured + " |";
  }

  /**
   * Tests the BOM. Users would have to specify a version for a published module that is missing
   * from the BOM.
   */
  @Test
  void bom_listsExactlyThePublishedModules() throws IOException {
    String bom = Files.readString(Repository.root().resolve("packaging/bom/pom.xml"));

    assertThat(
            Pattern.compile("<artifactId>(pleach(?!-bom|-parent)[a-z0-9-]*)</artifactId>")
                .matcher(bom)
                .results()
                .map(artifact -> artifact.group(1)))
        .containsExactlyInAnyOrderElementsOf(
            Repository.publishedModules().stream().map(Repository::artifactId).toList());
  }

  @Test
  void everyJar_hasLicenceVersionAndModuleName() throws IOException {
    for (Path module : Repository.publishedJavaModules()) {
      Path moduleJar = files(module.resolve("target")).get(0);
      try (JarFile jar = new JarFile(moduleJar.toFile())) {
        assertThat(jar.getEntry("META-INF/LICENSE")).as("licence in " + moduleJar).isNotNull();
        assertThat(jar.getManifest().getMainAttributes().getValue("Implementation-Version"))
            .as("version in " + moduleJar)
            .isNotBlank();
      }
      assertThat(ModuleFinder.of(moduleJar).findAll())
          .as("module in " + moduleJar)
          .singleElement()
          .extracting(found -> found.descriptor().name(), as(InstanceOfAssertFactories.STRING))
          .matches("dev\\.pleach(\\..+)?");
    }
  }

  /**
   * Returns the jar of a module and the jars of its dependencies, as built by the {@code package}
   * phase.
   */
  private static List<Path> files(Path target) throws IOException {
    Path list = target.resolve("runtime-classpath");
    assumeThat(list).as("written by the package phase").isRegularFile();
    List<Path> files = new ArrayList<>();
    files.add(moduleJar(target));
    for (String name : Files.readString(list).strip().split(File.pathSeparator, -1)) {
      files.add(Path.of(name));
    }
    files.forEach(file -> assumeThat(file).as("built by the package phase").isRegularFile());
    return files;
  }

  /** Returns the jar of the module, or the newest jar if several versions were built. */
  private static Path moduleJar(Path target) throws IOException {
    try (Stream<Path> files = Files.list(target)) {
      return files
          .filter(file -> file.toString().endsWith(".jar"))
          .filter(file -> !file.toString().matches(".*-(sources|javadoc)\\.jar"))
          .max(Comparator.comparing(file -> file.toFile().lastModified()))
          .orElseThrow(() -> new AssertionError("no jar in " + target));
    }
  }

  private static long size(Path file) {
    try {
      return Files.size(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
