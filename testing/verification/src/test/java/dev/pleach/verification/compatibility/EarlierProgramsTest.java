package dev.pleach.verification.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.verification.Repository;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs the quick tests of {@link Build#RECENT}, as they were compiled then, with today's jars on
 * JDK 17.
 */
@Tag("integration")
@Tag("long")
class EarlierProgramsTest {
  private static final Path SOURCES = Repository.root().resolve("target/earlier-build/programs");

  @TempDir private Path folder;

  /** The minimum count detects tests that no longer run, because an internal method has changed. */
  @ParameterizedTest
  @CsvSource({
    "dag-core, 420",
    "crdt, 220",
    "ports, 255",
    "adapters-inmem, 120",
    "replica, 160",
    "docdb, 555",
    "extensions/files, 45",
    "extensions/mvds, 17",
    "extensions/transport, 26",
    "storage/file, 95",
    "packaging/starter, 11",
    "testing/simulator, 40",
    "testing/pleach-test, 520"
  })
  void quickTests_todaysJars_passUnlessTheirResultWasCorrected(String module, int passedMin)
      throws Exception {
    assumeTrue(Files.isDirectory(SOURCES), "the earlier build is missing: run .ci/earlier-build");
    String jdk = System.getenv("JAVA17_HOME");
    assumeTrue(jdk != null, "JAVA17_HOME does not name a JDK");
    Path classes = folder.resolve("test-classes");
    new MovedPackages().copy(SOURCES.resolve(module).resolve("target/test-classes"), classes);
    Path results = folder.resolve("results");
    Path log = folder.resolve("log");
    Process process =
        new ProcessBuilder(
                Path.of(jdk, "bin", "java").toString(),
                "-ea",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Dpleach.root=" + SOURCES,
                "-Dpleach.listen=/ip4/127.0.0.1/tcp/0",
                "-Dpleach.test.seed=1",
                "-Dpleach.test.triesPercent=10",
                "-Dpleach.signatures.remembered=20000",
                "-cp",
                classes + File.pathSeparator + classPathOf(module),
                EarlierTestRunner.class.getName(),
                classes.toString(),
                results.toString())
            .directory(SOURCES.resolve(module).toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      assertThat(process.waitFor())
          .as("%s", Files.readString(log, StandardCharsets.ISO_8859_1))
          .isZero();
    } finally {
      process.destroyForcibly();
    }

    Path corrected =
        Repository.module("pleach-verification").resolve("src/test/resources/earlier-tests.txt");
    assertThat(Set.copyOf(linesAfter(EarlierTestRunner.FAILED, results)))
        .as("%s", Files.readString(log, StandardCharsets.ISO_8859_1))
        .containsExactlyInAnyOrderElementsOf(linesAfter(module + " ", corrected));
    assertThat(linesAfter(EarlierTestRunner.PASSED, results).size())
        .isGreaterThanOrEqualTo(passedMin);
  }

  /** Omits the service providers whose absence the tests of a module check. */
  private static String classPathOf(String module) {
    List<String> omitted =
        switch (module) {
          case "ports" ->
              List.of("adapters-", "storage", "node", "extensions", "packaging/starter");
          case "docdb" -> List.of("packaging/starter");
          default -> List.of();
        };
    return Stream.of(Build.CURRENT.classPath().split(File.pathSeparator, -1))
        .filter(
            entry ->
                omitted.stream()
                    .noneMatch(
                        prefix -> entry.startsWith(Repository.root().resolve(prefix).toString())))
        .collect(Collectors.joining(File.pathSeparator));
  }

  private static List<String> linesAfter(String prefix, Path file) throws IOException {
    return Files.readAllLines(file).stream()
        .filter(line -> line.startsWith(prefix))
        .map(line -> line.substring(prefix.length()))
        .toList();
  }
}
