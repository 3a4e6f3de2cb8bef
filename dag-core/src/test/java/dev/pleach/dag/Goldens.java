package dev.pleach.dag;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Reads and compares the golden files under {@code golden}, which contain bytes that must never
 * change. A missing golden file fails the test, and no test ever writes one.
 */
public final class Goldens {
  private Goldens() {}

  /** Returns the lines of a golden file, without comments and blank lines. */
  public static List<String> lines(String name) {
    try (InputStream in = Goldens.class.getResourceAsStream("/golden/" + name)) {
      if (in == null) {
        throw new AssertionError("golden " + name + " is absent");
      }
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("#"))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Asserts that the lines equal a golden file. The actual lines are written to {@code
   * target/golden} for inspection.
   */
  public static void assertSame(String name, List<String> actual) {
    try {
      Path out = Path.of("target", "golden", name);
      Files.createDirectories(out.getParent());
      Files.write(out, actual);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    List<String> expected = lines(name);
    for (int i = 0; i < Math.min(expected.size(), actual.size()); i++) {
      assertThat(actual.get(i)).as("%s, line %d", name, i + 1).isEqualTo(expected.get(i));
    }
    assertThat(actual.size()).as("lines of %s", name).isEqualTo(expected.size());
  }
}
