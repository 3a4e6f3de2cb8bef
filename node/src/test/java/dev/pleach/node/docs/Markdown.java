package dev.pleach.node.docs;

import static java.util.stream.Collectors.joining;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Builds a Markdown text from headings, paragraphs, lists and tables. */
final class Markdown {
  /** Matches a line that fits in 120 columns together with the indentation of a list. */
  private static final Pattern LINE = Pattern.compile("(.{1,118})(?: (?!- )|$)");

  private final StringBuilder text = new StringBuilder();

  static String code(String content) {
    return "`" + content + "`";
  }

  void heading(int level, String title) {
    paragraph("#".repeat(level) + " " + title);
  }

  void paragraph(String content) {
    text.append('\n').append(LINE.matcher(content).replaceAll("$1\n"));
  }

  void list(List<String> items) {
    text.append(items.isEmpty() ? "" : "\n");
    for (String item : items) {
      text.append("- ").append(LINE.matcher(item).replaceAll("$1\n  ").strip()).append('\n');
    }
  }

  void tableHeader(String... titles) {
    text.append('\n');
    row(titles);
    text.append("|---".repeat(titles.length)).append("|\n");
  }

  void row(String... cells) {
    text.append(
        Stream.of(cells)
            .map(cell -> cell.replace("|", "\\|"))
            .collect(joining(" | ", "| ", " |\n")));
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
