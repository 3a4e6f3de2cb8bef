package dev.pleach.verification.docs;

import dev.pleach.verification.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * A documentation page with generated sections. If such a section is out of date, a test fails and
 * prints the expected text. With {@code -Dpleach.docs.write}, the test updates the page instead.
 */
record DocPage(String name) {
  private static final String COMMAND =
      "./mvnw -pl testing/verification -am -Dtest='dev/pleach/verification/docs/*'"
          + " -Dsurefire.failIfNoSpecifiedTests=false -Dpleach.docs.write package";

  /**
   * Returns the pages below the folder docs, and the pages that introduce a part of the project.
   */
  static List<DocPage> all() throws IOException {
    Path root = Repository.root();
    try (Stream<Path> manual = Files.walk(root.resolve("docs"));
        Stream<Path> topLevel = Files.list(root)) {
      return Stream.of(manual, topLevel, Stream.of(root.resolve("browser/src/main/npm/README.md")))
          .flatMap(files -> files)
          .map(file -> root.relativize(file).toString().replace('\\', '/'))
          .filter(file -> file.endsWith(".md"))
          .sorted()
          .map(DocPage::new)
          .toList();
    }
  }

  String text() {
    try {
      return Files.readString(path());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Asserts that the page has the expected text, or updates the page if writing is enabled. */
  void assertOrUpdate(String expected) {
    String found = text();
    if (found.equals(expected)) {
      return;
    }
    if (System.getProperty("pleach.docs.write") == null) {
      throw new AssertionError(
          name
              + " is out of date. "
              + COMMAND
              + " regenerates it:\n\n"
              + changedLines(found, expected));
    }
    try {
      Files.writeString(path(), expected);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns the lines of the new text, without the prefix and suffix that it shares with the old
   * text.
   */
  private static String changedLines(String found, String expected) {
    String[] old = found.split("\n", -1);
    String[] fresh = expected.split("\n", -1);
    int from = 0;
    while (from < Math.min(old.length, fresh.length) && old[from].equals(fresh[from])) {
      from++;
    }
    int commonSuffix = 0;
    while (commonSuffix < Math.min(old.length, fresh.length) - from
        && old[old.length - 1 - commonSuffix].equals(fresh[fresh.length - 1 - commonSuffix])) {
      commonSuffix++;
    }
    return String.join("\n", Arrays.copyOfRange(fresh, from, fresh.length - commonSuffix));
  }

  Path path() {
    return Repository.root().resolve(name);
  }
}
