package dev.pleach.verification.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.verification.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Tests that each element with the annotation {@code InternalApi} has the Javadoc tag {@code
 * hidden}, and the reverse. The test relies on the formatter, which puts each block tag and each
 * annotation of a declaration on a separate line. The annotation must directly follow the comment.
 */
class InternalApiTest {
  private static final Pattern TAG = Pattern.compile("\\s*(/\\*)?\\* @hidden\\b.*");
  private static final Pattern ANNOTATION =
      Pattern.compile("\\s*@(dev\\.pleach\\.dag\\.)?InternalApi\\b.*");

  @Test
  void sources_useTheAnnotationAndTheTagTogether() throws IOException {
    List<String> mismatches = new ArrayList<>();
    for (Path source : Repository.javaSources()) {
      findMismatches(Files.readAllLines(source))
          .forEach(line -> mismatches.add(Repository.root().relativize(source) + ":" + line));
    }
    assertThat(mismatches)
        .as("@InternalApi must directly follow a Javadoc comment with @hidden, and the reverse")
        .isEmpty();
  }

  @Test
  void findMismatches_annotationWithTag_findsNothing() {
    assertThat(findMismatches(List.of("/**", " * @hidden", " */", "@InternalApi", "class A {}")))
        .isEmpty();
  }

  @Test
  void findMismatches_annotationWithoutTag_findsTheAnnotation() {
    assertThat(findMismatches(List.of("/** Text. */", "@InternalApi", "class A {}")))
        .containsExactly(2);
  }

  @Test
  void findMismatches_tagWithoutAnnotation_findsTheDeclaration() {
    assertThat(findMismatches(List.of("/**", " * @hidden", " */", "class A {}")))
        .containsExactly(4);
  }

  /** Returns the line numbers of the declarations that have only the annotation or only the tag. */
  private static List<Integer> findMismatches(List<String> lines) {
    List<Integer> mismatches = new ArrayList<>();
    boolean commentHasTag = false;
    boolean expectsAnnotation = false;
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      if (ANNOTATION.matcher(line).matches() != expectsAnnotation) {
        mismatches.add(i + 1);
      }
      commentHasTag |= TAG.matcher(line).matches();
      expectsAnnotation = commentHasTag && line.endsWith("*/");
      if (expectsAnnotation) {
        commentHasTag = false;
      }
    }
    return mismatches;
  }
}
