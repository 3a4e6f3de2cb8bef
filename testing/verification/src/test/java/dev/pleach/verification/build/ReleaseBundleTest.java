package dev.pleach.verification.build;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.build.ReleaseBundle;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the check of the files in a release bundle. */
class ReleaseBundleTest {
  private static final String BOM =
      "<artifactId>pleach-bom</artifactId><artifactId>pleach</artifactId>";

  private final Set<String> files = new HashSet<>();

  @BeforeEach
  void addAllRequiredFiles() {
    add("pleach-bom", ".pom");
    add("pleach", ".pom", ".jar", "-sources.jar", "-javadoc.jar");
  }

  @Test
  void problems_completeBundle_isEmpty() {
    assertThat(ReleaseBundle.problems(files, BOM, "1.0.0")).isEmpty();
  }

  @Test
  void problems_missingJavadoc_namesTheFile() {
    files.remove("dev/pleach/pleach/1.0.0/pleach-1.0.0-javadoc.jar");

    assertThat(ReleaseBundle.problems(files, BOM, "1.0.0"))
        .containsExactly("The bundle lacks pleach-1.0.0-javadoc.jar");
  }

  @Test
  void problems_unpublishedModule_namesTheFile() {
    String jar = "dev/pleach/pleach-browser/1.0.0/pleach-browser-1.0.0.jar";
    files.add(jar);

    assertThat(ReleaseBundle.problems(files, BOM, "1.0.0"))
        .containsExactly("The bundle must not contain " + jar);
  }

  private void add(String artifact, String... suffixes) {
    for (String suffix : suffixes) {
      for (String checksum : List.of("", ".md5", ".sha1")) {
        files.add("dev/pleach/" + artifact + "/1.0.0/" + artifact + "-1.0.0" + suffix + checksum);
      }
    }
  }
}
