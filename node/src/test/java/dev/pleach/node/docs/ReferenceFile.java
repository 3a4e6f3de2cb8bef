package dev.pleach.node.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A generated file in {@code docs/reference}. A test fails if the file is out of date. With {@code
 * -Dpleach.docs.write}, the test updates the file instead.
 */
public record ReferenceFile(String name) {
  /** The root folder of the repository. */
  public static final Path ROOT = Path.of(System.getProperty("pleach.root", ".."));

  private static final String MARKER = "<!-- A test generates the rest of this page. -->\n";
  private static final String COMMAND =
      "./mvnw -pl node -am -Dtest=CliReferenceTest,HttpReferenceTest"
          + " -Dsurefire.failIfNoSpecifiedTests=false -Dpleach.docs.write package";

  /** Checks or updates the part of a page that follows the introduction. */
  public void assertOrUpdateAfterIntroduction(String expected) throws IOException {
    String page = Files.readString(path());
    assertThat(page).as(name).contains(MARKER);
    assertOrUpdate(page.substring(0, page.indexOf(MARKER)) + MARKER + expected);
  }

  /** Checks or updates the whole file. */
  public void assertOrUpdate(String expected) throws IOException {
    if (System.getProperty("pleach.docs.write") != null) {
      Files.writeString(path(), expected);
    } else if (!Files.exists(path()) || !Files.readString(path()).equals(expected)) {
      throw new AssertionError(name + " is out of date. Regenerate the file with: " + COMMAND);
    }
  }

  private Path path() {
    return ROOT.resolve("docs/reference").resolve(name);
  }
}
