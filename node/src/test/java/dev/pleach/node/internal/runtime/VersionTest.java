package dev.pleach.node.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the build id. */
class VersionTest {
  @ParameterizedTest
  @ValueSource(strings = {"pleach-node.jar", "lib/pleach-node.jar"})
  void buildId_onlyALibraryChanges_differs(String name, @TempDir Path folder) throws IOException {
    Path library = Files.createDirectory(folder.resolve("lib")).resolve("pleach-replica.jar");
    Path jar = Files.writeString(folder.resolve(name), "node");
    Files.writeString(library, "old");
    String before = Version.buildId(jar);

    Files.writeString(library, "new");

    assertThat(Version.buildId(jar)).matches("[0-9a-f]{8}").isNotEqualTo(before);
  }
}
