package dev.pleach.dag;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Loads public third-party test vectors, which are not part of this repository.
 *
 * <p>The system property {@code pleach.vectors} or the variable PLEACH_VECTORS names the folder.
 */
public final class Vectors {
  private Vectors() {}

  /**
   * Returns the path of a file or folder of the test vectors. Skips the test if the path does not
   * exist.
   */
  public static Path path(String name) {
    Path path = folder().resolve(name);
    assumeTrue(
        Files.exists(path), () -> "test vectors are absent: set pleach.vectors (no " + path + ")");
    return path;
  }

  private static Path folder() {
    String configured = System.getProperty("pleach.vectors", System.getenv("PLEACH_VECTORS"));
    if (configured != null && !configured.isEmpty()) {
      return Path.of(configured);
    }
    String root = System.getProperty("pleach.root");
    return Path.of(root == null ? ".." : root, "..", "shared", "vectors").normalize();
  }

  /** Reads a JSON file. */
  public static JsonNode json(String name) {
    return parse(text(path(name)));
  }

  /** Reads a file that has one JSON value per line. */
  public static List<JsonNode> jsonLines(String name) {
    List<JsonNode> rows = new ArrayList<>();
    text(path(name)).lines().filter(line -> !line.isBlank()).forEach(line -> rows.add(parse(line)));
    return rows;
  }

  /** Reads the lines of a text file. */
  public static List<String> lines(String name) {
    return text(path(name)).lines().toList();
  }

  /** Returns all files under a folder whose names end with the given suffix. */
  public static List<Path> files(String folder, String suffix) {
    try (Stream<Path> files = Files.walk(path(folder))) {
      return files.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Reads all bytes of a file. */
  public static byte[] bytes(Path file) {
    try {
      return Files.readAllBytes(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String text(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static JsonNode parse(String text) {
    try {
      return new ObjectMapper().readTree(text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
