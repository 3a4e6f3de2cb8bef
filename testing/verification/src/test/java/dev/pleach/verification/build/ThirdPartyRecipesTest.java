package dev.pleach.verification.build;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.verification.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A path that no longer exists never changes, so CI would stop running the test of that path. */
class ThirdPartyRecipesTest {
  @Test
  void listedPaths_exist() throws IOException {
    List<String> paths =
        Files.readAllLines(Repository.root().resolve(".ci/third-party-recipes.txt")).stream()
            .filter(line -> !line.startsWith("#"))
            .flatMap(line -> Arrays.stream(line.split(" ")).skip(1))
            .toList();

    assertThat(paths).isNotEmpty().allMatch(path -> Files.exists(Repository.root().resolve(path)));
  }
}
