package dev.pleach.verification.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.verification.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that programs written against an earlier version still compile and run. The published API
 * of each module is recorded in {@code src/test/resources/api}. The test writes the same files with
 * all later additions to {@code target/api}, from where they can be copied back. An element with
 * the annotation {@code InternalApi} is never added, but is protected if the element is already
 * recorded.
 */
class PublishedApiTest {
  private static final Path VERIFICATION = Repository.module("pleach-verification");
  private static final Path BASELINES = VERIFICATION.resolve("src/test/resources/api");

  static Set<String> modules() throws IOException {
    Set<String> modules = new TreeSet<>();
    Repository.publishedJavaModules().forEach(module -> modules.add(Repository.artifactId(module)));
    try (Stream<Path> files = Files.list(BASELINES)) {
      files.forEach(file -> modules.add(file.getFileName().toString().replace(".txt", "")));
    }
    return modules;
  }

  @ParameterizedTest
  @MethodSource("modules")
  void module_isCompatibleWithItsPublishedApi(String module) throws IOException {
    Path classes = Repository.module(module).resolve("target/classes");
    List<Class<?>> types = PublishedApi.typesBelow(classes, getClass().getClassLoader());
    // The signatures of an ApiBridge class name internal types, which any release may change.
    types.removeIf(type -> type.getName().matches(".*\\.ApiBridge(\\$.*)?"));
    ApiBaseline baseline = readBaseline(module);
    Path mergedFile = VERIFICATION.resolve("target/api").resolve(module + ".txt");
    Files.createDirectories(mergedFile.getParent());
    Files.writeString(
        mergedFile, baseline.mergedWith(PublishedApi.withoutInternalApi(types)).text());

    List<String> incompatibilities = baseline.incompatibilities(PublishedApi.of(types));
    assertThat(incompatibilities)
        .withFailMessage(() -> String.join("\n", incompatibilities))
        .isEmpty();
  }

  @Test
  void baselineOfDagCore_isLoaded() throws IOException {
    assertThat(readBaseline("pleach-dag-core").types().get("dev.pleach.dag.Cid")).contains("class");
  }

  private static ApiBaseline readBaseline(String module) throws IOException {
    Path file = BASELINES.resolve(module + ".txt");
    return ApiBaseline.parse(Files.isRegularFile(file) ? Files.readString(file) : "");
  }
}
