package dev.pleach.build.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Reads the code blocks of the manual, so that tests can run the printed text. */
public final class CodeBlocks {
  private CodeBlocks() {}

  /**
   * Returns the code blocks between a heading and the next heading. A line that ends with a
   * backslash is joined with the next line.
   *
   * @param page a path below the folder {@code docs}
   * @throws AssertionError if the section has no code block
   */
  public static List<String> read(String page, String heading) throws IOException {
    String text = Files.readString(Path.of(System.getProperty("pleach.root", ".."), "docs", page));
    List<String> blocks = new ArrayList<>();
    StringBuilder block = new StringBuilder();
    boolean isInCode = false;
    boolean isInSection = false;
    for (String line : text.replaceAll("\\\\\\R", "").lines().toList()) {
      if (line.strip().startsWith("```")) {
        if (isInCode && isInSection) {
          blocks.add(block.toString());
        }
        block.setLength(0);
        isInCode = !isInCode;
      } else if (isInCode) {
        block.append(line).append('\n');
      } else if (line.startsWith("#")) {
        isInSection = line.replaceFirst("#+ ", "").equals(heading);
      }
    }
    assertThat(blocks).as("the code blocks under '%s' in %s", heading, page).isNotEmpty();
    return blocks;
  }

  /** Returns the lines of the first code block that {@link #read} returns. */
  public static List<String> lines(String page, String heading) throws IOException {
    return read(page, heading).get(0).lines().toList();
  }
}
