package dev.pleach.browser.instead;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A replacement is matched by name, so it stops applying silently if its original is moved. */
class ReplacementsTest {
  @Test
  void everyReplacementOfAPleachClass_hasAnOriginal() throws IOException, URISyntaxException {
    Path root = Path.of(JdkMethods.class.getResource("JdkMethods.class").toURI()).getParent();
    List<String> originals;
    try (Stream<Path> files = Files.walk(root.resolve("dev/pleach"))) {
      originals =
          files
              .map(file -> root.relativize(file).toString().replace('\\', '/'))
              .filter(
                  name -> name.endsWith(".class") && !name.contains("$") && !name.contains("-info"))
              .toList();
    }

    assertThat(originals)
        .isNotEmpty()
        .allSatisfy(name -> assertThat(ClassLoader.getSystemResource(name)).as(name).isNotNull());
  }
}
